//! Formats durations and progress.

use std::time::Duration;

use paramcheck_base::limits::{Phase, Progress};
use paramcheck_text::counts::plural;

/// Formats a duration with about two significant digits: `0.3 ms`, `12 ms`, `1.2 s`, `3 min 20 s`.
pub fn time(duration: Duration) -> String {
    let seconds = duration.as_secs_f64();
    match seconds {
        ..0.009_95 => format!("{:.1} ms", seconds * 1e3),
        ..0.999_5 => format!("{:.0} ms", seconds * 1e3),
        ..9.95 => format!("{seconds:.1} s"),
        ..119.5 => format!("{seconds:.0} s"),
        _ => format!("{} min {} s", seconds.round() as u64 / 60, seconds.round() as u64 % 60),
    }
}

/// Describes the current activity for the progress line: `exploring, 12,345 states`.
pub fn progress(progress: &Progress) -> String {
    let (phase, count) = progress.get();
    let (activity, noun) = match phase {
        Phase::Starting => ("starting", None),
        Phase::Proving => ("proving", Some("configuration")),
        Phase::Certifying => ("checking the proof", None),
        Phase::Exploring => ("exploring", Some("state")),
        Phase::Listing => ("listing", Some("instance")),
        Phase::Solving => ("searching symbolically", Some("operation")),
        Phase::RunningVerifiers => ("running other verifiers", Some("result")),
    };

    let activity = match progress.turn() {
        Some((method, round)) => format!("round {}, {method}", round + 1),
        None => activity.to_owned(),
    };
    match (usize::try_from(count), noun) {
        (Ok(count @ 1..), Some(noun)) => format!("{activity}, {}", plural(count, noun)),
        _ => activity,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_names_the_method_and_the_round() {
        let shared = &Progress::default();
        shared.enter(Phase::Exploring);
        shared.set(12);
        assert_eq!(shared.during_turn("z3", 2, || progress(shared)), "round 3, z3");

        let searching = shared.during_turn("search", 0, || {
            shared.set(5);
            progress(shared)
        });
        assert_eq!(searching, "round 1, search, 5 states");
        assert_eq!(progress(shared), "exploring, 5 states");
    }

    #[test]
    fn numbers_and_durations_are_readable() {
        assert_eq!([plural(1, "rule"), plural(1_234_567, "rule")], ["1 rule", "1,234,567 rules"]);
        let times =
            [300, 12_000, 999_900, 1_200_000, 200_000_000].map(|micros| time(Duration::from_micros(micros)));
        assert_eq!(times, ["0.3 ms", "12 ms", "1.0 s", "1.2 s", "3 min 20 s"]);
    }
}

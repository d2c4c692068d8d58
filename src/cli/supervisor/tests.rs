use paramcheck_base::limits::Phase;

use super::*;

const MIB: u64 = 1 << 20;

fn after(milliseconds: u64) -> Option<Duration> {
    Some(Duration::from_millis(milliseconds))
}

#[test]
fn the_time_limit_escalates_within_a_second() {
    let action = |since_limit| Usage { since_limit, ..Usage::default() }.action();
    assert_eq!(action(None), Action::Continue);
    assert_eq!(action(after(100)), Action::Continue);
    assert_eq!(action(after(550)), Action::StopEvidence(Stop::Time));
    assert_eq!(action(Some(Duration::from_secs(1) - PRINTING - MAX_POLL)), Action::End(Stop::Time));
}

#[test]
fn a_backlog_of_results_shortens_the_grace_period() {
    let usage = |backlog| Usage { since_limit: after(100), backlog, ..Usage::default() };
    assert_eq!([usage(100).action(), usage(50_000).action()], [Action::Continue, Action::End(Stop::Time)]);
    assert_eq!(usage(usize::MAX).backlog_time(), GRACE);
}

#[test]
fn a_large_process_is_terminated_earlier() {
    let action = |resident| Usage { since_limit: after(100), resident, ..Usage::default() }.action();
    assert_eq!([action(MIB), action(16 << 30)], [Action::Continue, Action::End(Stop::Time)]);
}

#[test]
fn a_signal_has_a_grace_period_unless_it_is_urgent() {
    let action = |since_signal, is_urgent| Usage { since_signal, is_urgent, ..Usage::default() }.action();
    assert_eq!(action(None, true), Action::Continue);
    assert_eq!(action(after(0), false), Action::Continue);
    assert_eq!(action(after(0), true), Action::End(Stop::Interrupted));
    assert_eq!(action(after(700), false), Action::End(Stop::Interrupted));
}

#[test]
fn memory_escalates_below_the_promised_peak() {
    for limit in [MIB, 40 * MIB, 1000 * MIB, 20_000 * MIB] {
        let usage = |resident| Usage { resident, memory_limit: Some(limit), ..Usage::default() };
        assert_eq!(usage(limit - 1).action(), Action::Continue);
        assert_eq!(usage(limit).action(), Action::StopSearch(Stop::Memory));
        assert_eq!(usage(memory_ceiling(limit) - 1).action(), Action::StopEvidence(Stop::Memory));
        let promised = limit + limit / 4 + 30 * MIB;
        assert_eq!(usage(promised - MAX_GROWTH).action(), Action::End(Stop::Memory));
        assert_eq!(usage(limit).poll_interval(), MIN_POLL);
    }
}

#[test]
fn limited_virtual_memory_counts_even_if_it_is_not_resident() {
    let usage = |allocated| Usage {
        virtual_memory: Some(Virtual { allocated, capacity: 1000 * MIB }),
        ..Usage::default()
    };
    assert_eq!(usage(399 * MIB).action(), Action::Continue);
    assert_eq!(usage(399 * MIB).poll_interval(), MIN_POLL);
    assert_eq!(usage(400 * MIB).action(), Action::StopSearch(Stop::Memory));
    assert_eq!(usage(500 * MIB).action(), Action::End(Stop::Memory));
}

#[test]
fn mapped_code_alone_does_not_terminate_the_process() {
    let usage =
        |mapped| Usage { resident: 40 * MIB, mapped, memory_limit: Some(10 * MIB), ..Usage::default() };
    assert_eq!(usage(35 * MIB).action(), Action::StopEvidence(Stop::Memory));
    assert_eq!(usage(30 * MIB).action(), Action::End(Stop::Memory));
}

#[test]
fn there_is_a_default_memory_limit() {
    assert!(memory::default_limit().unwrap() > memory::resident());
}

#[test]
fn a_long_list_is_truncated_after_the_deadline() {
    assert_eq!(until_late(0..20_000, || true).count(), 40);
    assert_eq!(until_late(0..20_000, || false).count(), 20_000);
}

#[test]
fn a_lost_process_stops_the_searches_that_follow() {
    assert_eq!(budget().check(), Ok(()));
    budget().switch.stop(Stop::Lost);
    assert_eq!(budget().check(), Err(Stop::Lost));
}

#[test]
fn the_progress_line_fits_a_terminal() {
    let counts = Progress::default();
    counts.enter(Phase::Exploring);
    counts.set(12345);
    let text = progress::line("ring.rs: exclusion", &counts, Duration::from_millis(3200));
    assert_eq!(text, "ring.rs: exclusion: exploring, 12,345 states, 3.2 s");
}

#[test]
fn diagnoses_neither_wrap_nor_scroll() {
    let screen = progress::Screen { columns: 40, rows: 5 };
    let text = format!("{}\n{}\nthird\n", "ü".repeat(200), "語".repeat(200));
    assert_eq!(progress::fitted(&text, screen), ["ü".repeat(39), "語".repeat(19), "third".to_owned()]);

    let cut = progress::fitted(&format!("{text}fourth\n"), screen);
    assert_eq!(cut.len(), 3);
    assert!(cut[2].contains("Ctrl-C"), "{cut:?}");
    assert_eq!(progress::fitted(&text, progress::Screen { columns: 40, rows: 1 }), [""; 0]);
}

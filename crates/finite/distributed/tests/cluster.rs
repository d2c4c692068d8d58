//! Tests of rounds and checkpoints, without a search. Threads simulate the processes.
#![cfg(all(test, target_os = "linux"))]
// Always true here; it lets clippy know that helpers may unwrap.
#![cfg(test)]
#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

use std::fs;
use std::net::Ipv4Addr;
use std::path::Path;
use std::time::Duration;

use paramcheck_base::cluster::{Checkpoints, Cluster, Shape, Stamp};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_distributed::{Dataflow, Folder, Hosts, Identity, Meeting, Problem};

/// Runs `work` in three processes with two workers each, on consecutive ports from `port`.
fn in_three(port: u16, work: impl Fn(usize, Dataflow) + Sync) {
    let host = Ipv4Addr::from(0x7f40_0000 + std::process::id());
    let hosts =
        Hosts::parse(&[0, 1, 2].map(|process| format!("{host}:{}\n", port + process)).concat()).unwrap();
    let work = &work;
    let patience = Duration::from_secs(600);
    std::thread::scope(|scope| {
        for process in 0..3 {
            let meeting = Meeting {
                hosts: hosts.clone(),
                process,
                workers: 2,
                identity: Identity::default(),
                patience,
            };
            scope.spawn(move || work(process, meeting.join(Ok(None), |_| {}).unwrap()));
        }
    });
}

/// Runs a round, and checks that every worker receives exactly the parcels addressed to it.
fn round(cluster: &Dataflow, job: u64, level: Option<usize>, length: usize) -> Result<(), Stop> {
    let shape = cluster.shape();
    let parcel = |from: usize, to: usize| (job + (from * 100 + to) as u64..).take(length).collect();
    let table = |parcel: &dyn Fn(usize, usize) -> Vec<u64>| -> Vec<Vec<_>> {
        let own = (shape.process * shape.workers..).take(shape.workers);
        own.map(|own| (0..shape.peers()).map(|peer| parcel(own, peer)).collect()).collect()
    };
    let got = cluster.exchange(Stamp { job, level }, table(&parcel), &Budget::unlimited())?;
    assert!(got == table(&|own, peer| parcel(peer, own)));
    Ok(())
}

#[test]
fn parcels_of_any_size_reach_their_peers() {
    let work = |_, cluster: Dataflow| {
        for number in 0..200 {
            round(&cluster, number as u64, (number % 7usize).checked_sub(1), number % 5).unwrap();
        }
        round(&cluster, 0, Some(9), 200_000).unwrap();
        let summary = cluster.summary();
        let remote = 2 * (cluster.shape().processes as u64 - 1);
        assert_eq!((summary.rounds, summary.level, summary.abort_reason), (201, 9, None));
        assert!(summary.bytes_sent >= 2 * remote * 200_000 * 8);
    };
    work(0, Dataflow::local(1));
    work(0, Dataflow::local(3));
    in_three(20_000, work);
}

#[test]
fn a_departure_fails_only_the_next_round() {
    for attempt in 0..15 {
        in_three(20_100 + 3 * attempt, |process, cluster| {
            round(&cluster, 0, None, 1000).unwrap();
            if process != 1 {
                assert_eq!(round(&cluster, 0, None, 1), Err(Stop::Lost));
                assert_eq!(cluster.summary().abort_reason.unwrap(), "process 1 has ended");
            }
        });
    }
}

#[test]
fn parcels_with_different_stamps_never_meet() {
    for (port, odd) in [(20_200, (1, Some(0))), (20_210, (0, Some(1))), (20_220, (0, None))] {
        in_three(port, |process, cluster| {
            let (job, level) = if process == 2 { odd } else { (0, Some(0)) };
            assert_eq!(round(&cluster, job, level, 1), Err(Stop::Lost));
            assert_eq!(round(&cluster, 5, Some(5), 1), Err(Stop::Lost));
        });
    }
}

fn open(path: &Path) -> Result<Folder, Problem> {
    Folder::open(path, Identity::default(), Shape { process: 0, processes: 1, workers: 2 }, true)
}

#[test]
fn levels_count_up_to_the_first_gap() {
    let place = tempfile::tempdir().unwrap();
    let folder = open(place.path()).unwrap();
    let words = Vec::from_iter(0..20_000);
    for (level, worker) in [(0, 0), (0, 1), (1, 0), (2, 0), (2, 1)] {
        folder.save(7, level, worker, &mut words.chunks(3)).unwrap();
    }
    assert_eq!((folder.levels(7), folder.levels(8)), (1, 0));
    assert_eq!(folder.load(7, 1, 0), Ok(words));
    assert!(open(place.path()).unwrap_err().message.starts_with("another process"));
}

#[test]
fn every_change_to_a_checkpoint_is_noticed() {
    let place = tempfile::tempdir().unwrap();
    let folder = open(place.path()).unwrap();
    let file = |level: usize| place.path().join(format!("process-0/0000000000000007-{level}-0.level"));
    folder.save(7, 0, 0, &mut [1, 2, 3].chunks(1)).unwrap();
    let sound = fs::read(file(0)).unwrap();
    for at in 0..sound.len() {
        let mut flipped = sound.clone();
        flipped[at] ^= 1;
        for damaged in [&flipped, &sound[..at], &[&sound, &sound[at..]].concat()] {
            fs::write(file(0), damaged).unwrap();
            assert_eq!(folder.load(7, 0, 0), Err(Stop::Lost));
        }
    }
    fs::write(file(1), sound).unwrap();
    assert_eq!(folder.load(7, 1, 0), Err(Stop::Lost));
}

#[test]
fn a_failed_write_ends_the_run_and_leaves_no_file() {
    let place = tempfile::tempdir().unwrap();
    let cluster = Dataflow::alone(2, open(place.path()).ok()).unwrap();
    let own = place.path().join("process-0");
    fs::create_dir(own.join("0000000000000007-0-0.level")).unwrap();
    let before = fs::read_dir(&own).unwrap().count();
    assert_eq!(cluster.checkpoints().unwrap().save(7, 0, 0, &mut [1].chunks(1)), Err(Stop::Lost));
    assert!(cluster.problem().unwrap().message.starts_with("cannot write"));
    assert_eq!(fs::read_dir(&own).unwrap().count(), before);
    assert_eq!(round(&cluster, 0, None, 1), Err(Stop::Lost));
}

#[test]
fn a_checkpoint_damages_no_file_that_its_folder_links_to() {
    let place = tempfile::tempdir().unwrap();
    let own = place.path().join("process-0");
    let victim = place.path().join("victim");
    fs::create_dir(&own).unwrap();
    fs::write(&victim, "old").unwrap();
    for name in ["lock", "manifest.json"] {
        std::os::unix::fs::symlink(&victim, own.join(name)).unwrap();
    }
    let folder = open(place.path()).unwrap();
    std::os::unix::fs::symlink(&victim, own.join("0000000000000007-0-0.level")).unwrap();
    folder.save(7, 0, 0, &mut [1].chunks(1)).unwrap();
    assert_eq!(fs::read_to_string(victim).unwrap(), "old");
}

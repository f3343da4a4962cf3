//! Tests that a seed fully determines a run.

use libprocess_test::{Simulation, Trace, find, sweep};

use crate::chatter::{chat, verify_no_duplicates};

fn trace(seed: u64) -> Trace {
    let mut sim = Simulation::new(seed);
    chat(&mut sim, false);
    sim.trace()
}

#[test]
fn same_seed_produces_the_same_trace() {
    for seed in 0..10 {
        let (one, other) = (trace(seed), trace(seed));
        assert_eq!(one.difference(&other), None);
        assert_eq!(one.as_str(), other.as_str());
        assert_eq!(one.digest(), other.digest());
        assert!(one.lines() > 1000);
    }
}

#[test]
fn different_seeds_produce_different_traces() {
    let mut digests: Vec<u64> = (0..10).map(|seed| trace(seed).digest()).collect();
    digests.sort_unstable();
    digests.dedup();
    assert_eq!(digests.len(), 10);
}

#[test]
fn same_seed_produces_the_same_trace_in_another_runtime_or_thread() {
    let here = trace(3);
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    let there = runtime.block_on(async { trace(3) });
    assert_eq!(here, there);
    assert_eq!(std::thread::spawn(|| trace(3)).join().unwrap(), here);
}

/// The bug is `chatter::Common::resends`, triggered by an exit after a message that was delivered.
#[test]
fn deliberate_bug_is_found_and_replayed_from_the_printed_seed() {
    let test = |sim: &mut Simulation| verify_no_duplicates(&chat(sim, true).lock());
    let found = find(0..200, test).expect("some seed triggers the bug");
    assert!(found.message().contains("arrived twice"), "{}", found.message());

    let printed = found.to_string();
    let command = printed.lines().last().unwrap();
    let seed = command.split("LIBPROCESS_TEST_SEED=").nth(1).unwrap().split(' ').next().unwrap();
    assert!(
        command.ends_with("cargo test replay::deliberate_bug_is_found_and_replayed_from_the_printed_seed")
    );
    assert!(!printed.contains("nondeterministic"), "{printed}");

    let again = find([seed.parse().unwrap()], test).expect("the same seed fails again");
    assert_eq!(again.message(), found.message());
    assert_eq!(again.trace().as_str(), found.trace().as_str());
    assert!(find([found.seed()], |sim| verify_no_duplicates(&chat(sim, false).lock())).is_none());
}

#[test]
fn nondeterminism_is_reported() {
    let runs = std::sync::atomic::AtomicU32::new(0);
    let found = find([1], |sim| {
        let count = runs.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
        sim.note(&format!("run {count}"));
        panic!("on purpose");
    });
    let printed = found.unwrap().to_string();
    assert!(printed.contains("the test is nondeterministic"), "{printed}");
    assert!(printed.contains("note run 0") && printed.contains("note run 1"), "{printed}");
}

#[test]
fn sweep_reports_all_failing_seeds() {
    let test = |sim: &mut Simulation| assert!(sim.seed() % 4 != 1, "bad luck");
    sweep(2..5, test);
    let panic = std::panic::catch_unwind(|| sweep(0..8, test)).unwrap_err();
    let text = panic.downcast_ref::<String>().unwrap();
    assert!(text.starts_with("2 of 8 seeds fail:\nseed 1: bad luck\nseed 5: bad luck\n"), "{text}");
    assert!(text.contains("SEED=1 cargo test replay::sweep_reports_all_failing_seeds"), "{text}");
}

#[test]
fn untraced_sweep_run_matches_its_traced_replay() {
    sweep(0..4, |sim| {
        let replay = &mut Simulation::new(sim.seed());
        chat(sim, false);
        chat(replay, false);
        assert_eq!(sim.random_range(0..u64::MAX), replay.random_range(0..u64::MAX));
    });
}

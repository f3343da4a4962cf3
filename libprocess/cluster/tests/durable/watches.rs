//! Subscriptions.

use futures::{FutureExt, StreamExt};
use libprocess::remote::AskError;
use libprocess_cluster::Watch;
use libprocess_test::check;

use super::*;

/// Returns the number of items and of missed revisions in the next update.
fn next(sim: &mut Simulation, watch: &mut Watch<Journal>) -> (usize, u64) {
    let update = wait(sim, watch.next()).unwrap().unwrap();
    (update.state.items.len(), update.missed)
}

#[test]
fn watcher_gets_each_change_once_through_idle_stops_moves_and_crashes() {
    check(0..4, |sim| {
        let stores = Stores::new(sim);
        let mut owner = stores.member(sim);
        let client = stores.client(sim);
        let journal = client.journals.get("a");
        let mut watch = journal.watch();
        assert_eq!(next(sim, &mut watch), (0, 0));
        for count in 1..=6 {
            wait(sim, journal.ask(&Append(0))).unwrap();
            assert_eq!(next(sim, &mut watch), (count, 0));
            let successor = stores.member(sim);
            match count % 2 {
                0 => sim.crash(owner.id),
                _ => sim.wait(TTL, owner.cluster.leave()).expect("the watcher delays the leave").unwrap(),
            }
            owner = successor;
            sim.run_for(3 * IDLE);
        }
        assert_eq!(next(sim, &mut journal.watch()), (6, 0));
        wait(sim, client.cluster.leave()).unwrap();
        assert_eq!(wait(sim, watch.next()), None);
        assert_eq!(wait(sim, journal.watch().next()), None);
    });
}

#[test]
fn slow_watcher_is_told_how_much_it_has_missed_and_delays_no_other() {
    let sim = &mut Simulation::new(0);
    let journal = Stores::new(sim).member(sim).journals.get("a");
    let [mut slow, mut quick] = [(); 2].map(|()| journal.watch());
    assert_eq!([next(sim, &mut slow), next(sim, &mut quick)], [(0, 0); 2]);
    for count in 1..=400 {
        journal.tell(&Append(u64::MAX));
        assert_eq!(next(sim, &mut quick), (count, 0));
    }
    let (first, missed) = next(sim, &mut slow);
    assert!(missed > 0 && missed == first as u64 - 1, "{first} {missed}");
    assert!((first + 1..=400).all(|count| next(sim, &mut slow) == (count, 0)));
}

#[test]
fn watcher_that_is_cut_off_gets_an_error_and_then_the_latest_state() {
    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let [owner, client] = [stores.member(sim), stores.client(sim)];
    let mut watch = client.journals.get("a").watch();
    assert_eq!(next(sim, &mut watch), (0, 0));
    sim.partition(owner.id, client.id);
    (0..5).for_each(|_| _ = wait(sim, owner.journals.get("a").ask(&Append(0))).unwrap());
    assert!(wait(sim, watch.next()).unwrap().is_err());
    sim.heal();
    assert_eq!(next(sim, &mut watch), (5, 4));
}

#[test]
fn watcher_sees_only_what_is_saved_and_sees_a_deletion() {
    let sim = &mut Simulation::new(0);
    let journal = Stores::new(sim).member(sim).journals.get("a");
    let mut watch = journal.watch();
    assert_eq!(next(sim, &mut watch), (0, 0));
    assert!(journal.tell(&Spoil(1)) && journal.tell(&Append(2)) && journal.tell(&Delete));
    assert_eq!(wait(sim, watch.next()).unwrap().unwrap().state.items, [2]);
    assert_eq!(
        wait(sim, watch.next()).unwrap().map(|update| (update.revision, update.state)),
        Ok(Default::default())
    );
}

#[test]
fn watchers_keep_no_actor_running_and_do_not_delay_a_shutdown() {
    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let members = [stores.member(sim), stores.member(sim)];
    let watch = |key: usize| members[key % 2].journals.get((key / 2).to_string()).watch();
    let mut watches: Vec<_> = (0..200).map(watch).collect();
    assert!(watches.iter_mut().all(|watch| next(sim, watch) == (0, 0)));
    sim.run_for(LIMIT);
    assert_eq!(stores.states.rows(), 0, "an active key has a row");
    for member in &members {
        let stop = sim.get(member.id).unwrap().shutdown_gracefully(LIMIT);
        assert_eq!(sim.wait(TTL, stop), Some(true));
    }
    assert!(watches.iter_mut().all(|watch| watch.next().now_or_never() == Some(None)));
}

#[test]
fn invalid_key_is_reported_at_once() {
    let sim = &mut Simulation::new(0);
    let mut watch = Stores::new(sim).member(sim).journals.get("k".repeat(1025)).watch();
    assert!(matches!(sim.wait(TTL, watch.next()), Some(Some(Err(AskError::InvalidRequest(_))))));
}

//! Reminders.

use futures::future::join_all;
use libprocess::remote::AskError;

use super::*;

fn rung(sim: &mut Simulation, journal: &TypedPid<Journal>) -> Vec<u64> {
    read(sim, journal).rung.into_iter().map(|(item, _)| item).collect()
}

#[test]
fn reminder_starts_its_key_once_and_on_time() {
    let sim = &mut Simulation::new(0);
    let member = Stores::new(sim).member(sim);
    for delay in [0, 5, 1999, 2001, 3500, 60_000].map(Duration::from_millis) {
        let journal = member.journals.get(format!("{delay:?}"));
        read(sim, &journal);
        let due = sim.get(member.id).unwrap().now() + delay;
        wait(sim, journal.ask(&Remind { item: 1, delay })).unwrap();
        sim.run_for(delay + 2 * IDLE);
        let [(_, at)] = read(sim, &journal).rung[..] else { panic!("{delay:?}") };
        assert!((0..100_000_000).contains(&(at - due.as_nanos())), "{delay:?}: {}", at - due.as_nanos());
    }
}

#[test]
fn reminders_fire_in_order_after_a_restart_of_everything() {
    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let member = stores.member(sim);
    for (item, seconds) in [(1, 30), (2, 10), (3, 20), (4, 20)] {
        wait(sim, member.journals.get("a").ask(&Remind { item, delay: seconds * SECOND })).unwrap();
    }
    wait(sim, member.journals.get("a").ask(&Cancel(4))).unwrap();
    [member.id, stores.lease_node, stores.state_node].into_iter().for_each(|id| sim.crash(id));
    sim.run_for(LIMIT);
    [stores.lease_node, stores.state_node].into_iter().for_each(|id| sim.start(id));
    let journal = stores.member(sim).journals.get("a");
    sim.run_for(3 * TTL);
    assert_eq!(rung(sim, &journal), [2, 3, 1]);
}

#[test]
fn periodic_reminder_goes_on_through_a_move_until_it_is_canceled() {
    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let first = stores.member(sim);
    let journal = stores.client(sim).journals.get("a");
    wait(sim, journal.ask(&Repeat { item: 1, period: SECOND / 10 })).unwrap();
    sim.run_for(SECOND + SECOND / 20);
    assert_eq!(rung(sim, &journal).len(), 10);
    stores.member(sim);
    wait(sim, first.cluster.leave()).unwrap();
    sim.run_for(2 * SECOND);
    let before = rung(sim, &journal).len();
    sim.run_for(SECOND);
    wait(sim, journal.ask(&Cancel(1))).unwrap();
    sim.run_for(10 * SECOND);
    assert!((10..=11).contains(&(rung(sim, &journal).len() - before)));
}

#[test]
fn reminder_that_fails_is_kept_and_holds_up_no_other() {
    let sim = &mut Simulation::new(0);
    sim.tolerate_panics();
    let stores = Stores::new(sim);
    let journals = stores.member(sim).journals;
    for key in ["panicking", "spoiling", "deleting"] {
        let journal = journals.get(key);
        wait(sim, journal.ask(&Remind { item: 13, delay: SECOND })).unwrap();
        wait(sim, journal.ask(&Remind { item: 14, delay: SECOND })).unwrap();
        sim.run_for(15 * SECOND);
        assert_eq!(rung(sim, &journal), [14], "{key}");
        let record = stores.states.record("journals", key).unwrap();
        assert!(String::from_utf8_lossy(&record).contains(r#""request":"Ring","payload":"13""#));
    }
}

#[test]
fn request_comes_between_the_reminders_of_a_backlog() {
    let sim = &mut Simulation::new(0);
    let journal = Stores::new(sim).member(sim).journals.get("slow");
    (0..10).for_each(|item| assert!(journal.tell(&Remind { item, delay: SECOND })));
    sim.run_for(2 * SECOND);
    assert!((1..=2).contains(&rung(sim, &journal).len()));
    sim.run_for(10 * SECOND);
    assert_eq!(rung(sim, &journal), Vec::from_iter(0..10));
}

#[test]
fn key_that_cannot_be_loaded_is_woken_rarely_delays_no_leave_and_keeps_its_reminder() {
    #[derive(Default, Serialize, Deserialize)]
    struct Older {}
    kind!(durable Older as "journals" {});

    impl Durable for Older {
        type State = Self;

        fn state(&mut self) -> &mut Self {
            self
        }
    }

    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let newer = stores.member(sim);
    wait(sim, newer.journals.get("a").ask(&Remind { item: 1, delay: 5 * SECOND })).unwrap();
    wait(sim, newer.cluster.leave()).unwrap();
    let commits = stores.states.commits();
    let (_, older, _) = Stores::join(sim, stores.builder(), |it| it.register(IDLE, |_| Older {}).unwrap());
    sim.run_for(30 * SECOND);
    assert!(stores.states.commits() - commits <= 6, "{}", stores.states.commits() - commits);
    assert_eq!(sim.wait(TTL, older.leave()), Some(Ok(())));
    let journal = stores.member(sim).journals.get("a");
    sim.run_for(30 * SECOND);
    assert_eq!(rung(sim, &journal), [1]);
}

#[test]
fn more_reminders_than_a_page_are_due_at_once() {
    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let member = stores.member(sim);
    let set = |key: u32| member.journals.get(key.to_string()).ask(&Remind { item: 1, delay: 20 * SECOND });
    assert!(wait(sim, join_all((0..1100).map(set))).iter().all(Result::is_ok));
    sim.run_for(20 * SECOND + SECOND / 2);
    let has_rung = |key: u32| {
        stores.states.record("journals", &key.to_string()).unwrap().ends_with(b"]],\"level\":0.0}")
    };
    assert!((0..1100).all(has_rung));
}

#[test]
fn period_of_zero_fails_the_request_and_an_endless_delay_never_fires() {
    let sim = &mut Simulation::new(0);
    let journal = Stores::new(sim).member(sim).journals.get("a");
    let error = wait(sim, journal.ask(&Repeat { item: 1, period: Duration::ZERO })).unwrap_err();
    assert!(matches!(&error, AskError::Failed(cause) if cause.contains("its period is zero")), "{error}");
    wait(sim, journal.ask(&Remind { item: 2, delay: Duration::MAX })).unwrap();
    sim.run_for(LIMIT);
    assert_eq!(rung(sim, &journal), [0; 0]);
}

//! The rate, the order and the limits of tells, and what becomes of them in a rolling upgrade.

use std::sync::Arc;
use std::time::Duration;

use libprocess::prelude::*;
use libprocess::remote::{AskError, Json, Request};
use libprocess_cluster::{Cluster, ClusterPid};
use libprocess_test::{Conditions, NodeId, Simulation, check};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::fixture::{Fixture, LIMIT, TTL, Unknown, keys};
use crate::metrics::metric;

const MILLISECOND: Duration = Duration::from_millis(1);
const MINUTE: Duration = Duration::from_secs(60);

#[derive(Serialize, Deserialize)]
enum Note {
    Number(u32),
    Nothing,
    Fail,
    Hang,
}

impl Request for Note {
    const NAME: &'static str = "test.Note";
    type Reply = ();
    type Codec = Json;
}

/// What only an upgraded member can decode.
#[derive(Serialize, Deserialize)]
enum NewNote {
    Number(u32),
    Twice(u32),
    Nothing,
}

impl Request for NewNote {
    const NAME: &'static str = Note::NAME;
    type Reply = ();
    type Codec = Json;
}

#[derive(Clone, Copy)]
enum Program {
    /// Takes this long for each number.
    Old(Duration),
    /// Also has a handler for [`Unknown`], which writes 0.
    Upgraded,
}

const FAST: Program = Program::Old(Duration::ZERO);

/// The numbers that the actors of all members have handled.
type Journal = Arc<Mutex<Vec<u32>>>;

struct Writer(Program, Journal);

impl Process for Writer {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        let Program::Old(time) = self.0 else {
            cx.install_request(|writer, _, Unknown| writer.1.lock().push(0));
            return cx.install_request(|writer, _, note: NewNote| match note {
                NewNote::Number(number) => writer.1.lock().push(number),
                NewNote::Twice(number) => writer.1.lock().extend([number; 2]),
                NewNote::Nothing => {}
            });
        };
        cx.install_request_async(
            async move |writer: &mut Self, cx: &mut Context<Self>, note: Note| match note {
                Note::Number(number) => {
                    writer.1.lock().push(number);
                    if !time.is_zero() {
                        cx.node().clock().sleep(time).await.unwrap();
                    }
                }
                Note::Nothing => {}
                Note::Fail => {
                    cx.pid().terminate();
                    std::future::pending().await
                }
                Note::Hang => std::future::pending().await,
            },
        );
    }
}

fn member(fixture: &mut Fixture<'_>, program: Program, journal: &Journal) -> (NodeId, Cluster) {
    let (id, cluster) = fixture.prepare(fixture.builder());
    let journal = Arc::clone(journal);
    cluster.keyed("writers", LIMIT, move |_| Writer(program, Arc::clone(&journal))).unwrap();
    fixture.wait(cluster.join()).unwrap();
    fixture.sim.run_for(TTL);
    (id, cluster)
}

fn tell_numbers(to: &ClusterPid, numbers: std::ops::Range<u32>) {
    numbers.for_each(|number| to.try_tell(&Note::Number(number)).unwrap());
}

#[test]
fn tells_to_one_key_share_their_round_trips() {
    let (mut sim, journal) = (Simulation::new(0), Journal::default());
    sim.set_conditions(Conditions { latency: MILLISECOND..MILLISECOND * 101 / 100, ..Conditions::default() });
    let mut fixture = Fixture::new(&mut sim);
    member(&mut fixture, FAST, &journal);
    let writer = fixture.client().1.keys("writers").get("key");
    fixture.wait(writer.ask(&Note::Nothing)).unwrap();
    let began = fixture.sim.elapsed();
    tell_numbers(&writer, 0..5000);
    fixture.wait(writer.ask(&Note::Nothing)).unwrap();
    let rate = 5000.0 / (fixture.sim.elapsed() - began).as_secs_f64();
    assert!(rate > 100_000.0, "{rate} a second");
    assert_eq!(*journal.lock(), Vec::from_iter(0..5000));
}

#[test]
fn tells_run_once_and_in_order_through_handovers_and_lapses() {
    check(0..6, |sim| {
        let (mut fixture, journal, program) =
            (Fixture::new(sim), Journal::default(), Program::Old(20 * MILLISECOND));
        let (_, first) = member(&mut fixture, program, &journal);
        let (client_id, client) = fixture.client();
        let writer = client.keys("writers").get("key");
        tell_numbers(&writer, 0..800);
        let (second, _) = member(&mut fixture, program, &journal);
        fixture.wait(first.leave()).unwrap();
        fixture.sim.run_for(TTL / 4);
        fixture.sim.partition(second, fixture.store_node);
        fixture.sim.run_for(TTL * 4 / 5);
        assert!(journal.lock().len() < 800, "the load has ended too early");
        fixture.sim.heal();
        fixture.wait(writer.with_timeout(LIMIT).ask(&Note::Number(800))).unwrap();
        assert_eq!(*journal.lock(), Vec::from_iter(0..=800));
        assert_eq!(metric(&mut fixture, client_id, "tells_failed"), Some(0));
    });
}

#[test]
fn broken_connections_lose_no_tell_and_keep_the_order() {
    check(0..12, |sim| {
        let time = MILLISECOND * (sim.seed() % 3) as u32;
        let (mut fixture, journal) = (Fixture::new(sim), Journal::default());
        let (owner, _) = member(&mut fixture, Program::Old(time), &journal);
        let (client_id, client) = fixture.client();
        let writer = client.keys("writers").get("key");
        for first in (0..300).step_by(20) {
            tell_numbers(&writer, first..first + 20);
            let wait = fixture.sim.random_duration(Duration::ZERO..40 * MILLISECOND);
            fixture.sim.run_for(wait);
            fixture.sim.break_connection(client_id, owner);
        }
        fixture.wait(writer.ask(&Note::Nothing)).unwrap();
        assert_eq!(*journal.lock(), Vec::from_iter(0..300));
        assert_eq!(metric(&mut fixture, client_id, "tells_failed"), Some(0));
    });
}

#[test]
fn crash_of_the_owner_costs_at_most_one_batch() {
    check(0..4, |sim| {
        let (mut fixture, journal) = (Fixture::new(sim), Journal::default());
        let (crashing, _) = member(&mut fixture, Program::Old(MILLISECOND / 10), &journal);
        let (id, cluster) = member(&mut fixture, FAST, &journal);
        let writer = cluster.keys("writers").get(fixture.key_on(&cluster, crashing));
        tell_numbers(&writer, 0..1000);
        assert!(fixture.sim.run_until(TTL, || journal.lock().len() >= 300));
        fixture.crash(crashing);
        fixture.wait(writer.ask(&Note::Nothing)).unwrap();
        assert_eq!(metric(&mut fixture, id, "tells_failed"), Some(256));
        let journal = journal.lock();
        assert!(journal.is_sorted_by(|earlier, later| earlier < later));
        assert!(journal.ends_with(&Vec::from_iter(512..1000)));
    });
}

#[test]
fn tell_that_fails_is_not_repeated_and_the_rest_of_its_batch_runs() {
    let (mut sim, journal) = (Simulation::new(0), Journal::default());
    let mut fixture = Fixture::new(&mut sim);
    let (id, cluster) = member(&mut fixture, FAST, &journal);
    let writer = cluster.keys("writers").get("key");
    assert!(writer.tell(&Note::Number(1)) && writer.tell(&Note::Fail) && writer.tell(&Note::Number(2)));
    fixture.wait(writer.ask(&Note::Nothing)).unwrap();
    assert_eq!(*journal.lock(), [1, 2]);
    assert_eq!(metric(&mut fixture, id, "tells_failed"), Some(1));
}

#[test]
fn stuck_key_fills_only_its_own_queue() {
    let (mut sim, journal) = (Simulation::new(0), Journal::default());
    let mut fixture = Fixture::new(&mut sim);
    let writers = member(&mut fixture, FAST, &journal).1.keys("writers");
    let (stuck, other) = (writers.get("stuck"), writers.get("other"));
    let queued = (0..).take_while(|_| stuck.try_tell(&Note::Hang).is_ok()).count();
    assert_eq!(queued, 16_384);
    assert!(matches!(fixture.wait(stuck.ask(&Note::Nothing)), Err(AskError::NotSent(_))));
    tell_numbers(&other, 0..100);
    fixture.wait(other.ask(&Note::Nothing)).unwrap();
    assert_eq!(journal.lock().len(), 100);
}

#[test]
#[ignore = "takes minutes"]
fn owner_answers_asks_although_more_keys_have_slow_tells_than_it_takes_requests() {
    let (mut sim, journal) = (Simulation::new(0), Journal::default());
    let mut fixture = Fixture::new(&mut sim);
    member(&mut fixture, Program::Old(LIMIT), &journal);
    let writers = fixture.client().1.keys("writers");
    keys(66_000).for_each(|key| writers.get(key).try_tell(&Note::Number(0)).unwrap());
    fixture.sim.run_for(20 * MILLISECOND);
    assert_eq!(journal.lock().len(), 8192);
    assert_eq!(fixture.wait(writers.get("other").ask(&Note::Nothing)), Ok(()));
}

#[test]
fn tell_that_its_owner_cannot_handle_keeps_its_place_until_the_upgrade() {
    let (mut sim, journal) = (Simulation::new(0), Journal::default());
    let mut fixture = Fixture::new(&mut sim);
    let (_, old) = member(&mut fixture, FAST, &journal);
    let writers = fixture.client().1.keys("writers");
    let (unknown, changed) = (writers.get("unknown"), writers.get("changed"));
    assert!(unknown.tell(&Unknown));
    assert!(changed.tell(&NewNote::Number(1)) && changed.tell(&NewNote::Twice(2)));
    assert!(changed.tell(&NewNote::Number(3)));
    for (writer, cause) in
        [(&unknown, "no handler for 'test.Unknown'"), (&changed, "unknown variant `Twice`")]
    {
        let error = fixture.wait(writer.ask(&Note::Nothing)).unwrap_err();
        assert!(!error.handler_may_have_run() && error.to_string().contains(cause), "{error}");
    }
    assert_eq!(*journal.lock(), [1]);

    member(&mut fixture, Program::Upgraded, &journal);
    fixture.wait(old.leave()).unwrap();
    for writer in [unknown, changed] {
        fixture.wait(writer.ask(&NewNote::Nothing)).unwrap();
    }
    assert_eq!(journal.lock().extract_if(.., |number| *number == 0).count(), 1);
    assert_eq!(*journal.lock(), [1, 2, 2, 3]);
}

#[test]
fn tells_that_nobody_can_handle_are_given_up_together_once_the_members_stay_the_same() {
    let (mut sim, journal) = (Simulation::new(0), Journal::default());
    let mut fixture = Fixture::new(&mut sim);
    // A long lease makes the simulation of the wait cheap.
    let join = |fixture: &mut Fixture<'_>| {
        let (_, cluster) = fixture.prepare(fixture.builder().lease_ttl(MINUTE));
        let journal = Arc::clone(&journal);
        cluster.keyed("writers", LIMIT, move |_| Writer(FAST, Arc::clone(&journal))).unwrap();
        fixture.wait(cluster.join()).unwrap();
    };
    join(&mut fixture);
    let (id, client) = fixture.prepare(fixture.builder().lease_ttl(MINUTE).client_only());
    fixture.wait(client.join()).unwrap();
    let writer = client.keys("writers").get("key");
    assert!(writer.tell(&Unknown) && writer.tell(&Unknown) && writer.tell(&Note::Number(1)));
    fixture.sim.run_for(10 * MINUTE);
    join(&mut fixture);
    fixture.sim.run_for(14 * MINUTE);
    assert_eq!(metric(&mut fixture, id, "tells_queued"), Some(3));
    fixture.sim.run_for(2 * MINUTE);
    assert_eq!(metric(&mut fixture, id, "tells_failed"), Some(2));
    assert_eq!(*journal.lock(), [1]);
}

#[test]
fn tell_that_the_sending_node_itself_cannot_handle_is_given_up_at_once() {
    let (mut sim, journal) = (Simulation::new(0), Journal::default());
    let mut fixture = Fixture::new(&mut sim);
    let (id, cluster) = member(&mut fixture, FAST, &journal);
    let writer = cluster.keys("writers").get("key");
    assert!(writer.tell(&Unknown));
    assert_eq!(fixture.wait(writer.with_timeout(TTL).ask(&Note::Nothing)), Ok(()));
    assert_eq!(metric(&mut fixture, id, "tells_failed"), Some(1));
}

#[test]
fn requests_wait_for_a_member_that_has_their_kind() {
    let (mut sim, journal) = (Simulation::new(0), Journal::default());
    let mut fixture = Fixture::new(&mut sim);
    let [(_, old)] = fixture.members();
    let writer = old.keys("writers").get("key");
    for _ in 0..2 {
        let error = fixture.wait(writer.with_timeout(TTL).ask(&Note::Nothing)).unwrap_err();
        assert!(error.to_string().contains("no actors of the kind 'writers'"), "{error}");
        assert!(writer.tell(&Note::Number(1)));
    }
    member(&mut fixture, FAST, &journal);
    assert_eq!(*journal.lock(), [1, 1]);
}

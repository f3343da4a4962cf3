//! Loading, saving and migrating.

use futures::StreamExt;
use futures::future::join_all;
use libprocess::prelude::*;
use libprocess::remote::AskError;
use libprocess_cluster::Error;
use libprocess_cluster::state::SqliteStore;
use serde_json::Value;

use super::*;

#[test]
fn state_is_stored_before_the_reply_and_survives_an_idle_stop_a_move_and_a_crash() {
    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let first = stores.member(sim);
    let journal = stores.client(sim).journals.get("a");
    wait(sim, journal.ask(&Append(1))).unwrap();
    assert!(
        stores.states.record("journals", "a").unwrap().ends_with(br#"{"items":[1],"rung":[],"level":0.0}"#)
    );
    sim.run_for(2 * IDLE);
    wait(sim, journal.ask(&Append(2))).unwrap();
    let second = stores.member(sim);
    wait(sim, first.cluster.leave()).unwrap();
    wait(sim, journal.ask(&Append(3))).unwrap();
    sim.crash(second.id);
    stores.member(sim);
    assert_eq!(read(sim, &journal).items, [1, 2, 3]);
}

#[test]
fn saves_of_different_keys_share_commits_and_reads_write_nothing() {
    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let journals = stores.member(sim).journals;
    let keys = || (0..500).map(|key| journals.get(key.to_string()));
    assert!(wait(sim, join_all(keys().map(|it| it.ask(&Append(1))))).iter().all(Result::is_ok));
    let commits = stores.states.commits();
    assert!(commits < 20, "{commits}");
    assert!(wait(sim, join_all(keys().map(|it| it.ask(&Read)))).iter().all(Result::is_ok));
    assert_eq!(stores.states.commits(), commits);
}

#[test]
fn keys_that_were_only_read_or_are_deleted_leave_no_row() {
    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let journals = stores.member(sim).journals;
    read(sim, &journals.get("unknown"));
    let deleted = journals.get("deleted");
    wait(sim, deleted.ask(&Remind { item: 1, delay: SECOND })).unwrap();
    assert!(deleted.tell(&Delete));
    assert_eq!(read(sim, &deleted), Entries::default());
    sim.run_for(2 * IDLE);
    assert_eq!(stores.states.rows(), 0);
}

#[test]
fn short_outage_of_the_store_fails_nothing() {
    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let journals = stores.member(sim).journals;
    let [active, inactive] = ["active", "inactive"].map(|key| journals.get(key));
    wait(sim, active.ask(&Append(0))).unwrap();
    sim.crash(stores.state_node);
    sim.after(10 * SECOND, move |sim| sim.start(stores.state_node));
    assert!(active.tell(&Append(1)) && inactive.tell(&Append(1)));
    assert_eq!(wait(sim, join_all([&active, &inactive].map(|it| it.ask(&Append(2))))), [Ok(3), Ok(2)]);
}

#[test]
fn failed_save_fails_the_ask_and_its_change_is_undone() {
    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let journal = stores.member(sim).journals.get("a");
    wait(sim, journal.ask(&Append(1))).unwrap();
    let error = wait(sim, journal.ask(&Spoil(2))).unwrap_err();
    assert!(
        matches!(&error, AskError::Failed(cause) if cause.contains("cannot be written as JSON")),
        "{error}"
    );
    assert_eq!(read(sim, &journal).items, [1]);

    stores.states.refuse_writes(true);
    let error = wait(sim, journal.ask(&Append(3))).unwrap_err();
    assert!(matches!(&error, AskError::Failed(cause) if cause.contains("cannot save journals")), "{error}");
    stores.states.refuse_writes(false);
    assert_eq!(read(sim, &journal).items, [1]);
}

#[test]
fn caller_that_cancels_does_not_interrupt_a_save() {
    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let journal = stores.member(sim).journals.get("a");
    read(sim, &journal);
    sim.pause(stores.state_node);
    let impatient = journal.untyped().cancel_on_drop().with_timeout(SECOND);
    assert_eq!(wait(sim, impatient.ask(&Append(1))), Err(AskError::Timeout));
    sim.resume(stores.state_node);
    sim.run_for(2 * IDLE);
    assert_eq!(read(sim, &journal).items, [1]);
}

#[test]
fn keys_work_again_after_the_lease_store_is_replaced_and_the_clock_is_set_back() {
    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let register = |cluster: &Cluster| cluster.register(IDLE, |_| Journal::default()).unwrap().get("a");
    let (_, cluster, journal) = Stores::join(sim, stores.builder().token_generation(u32::MAX - 9), register);
    wait(sim, journal.ask(&Append(1))).unwrap();
    wait(sim, cluster.leave()).unwrap();
    let replaced = Stores { states: stores.states, ..Stores::new(sim) };
    let journal = replaced.member(sim).journals.get("a");
    assert_eq!(wait(sim, journal.ask(&Append(2))), Ok(2));
}

request!(struct Count -> u64);

/// A later release of [`Journal`], which keeps only the number of its items.
#[derive(Default, Serialize, Deserialize)]
struct Counter<const VERSION: u32> {
    #[serde(default)]
    count: u64,
}

kind!(durable Counter<1> as "journals" { Count => count });
kind!(durable Counter<3> as "journals" { Count => count });

impl<const VERSION: u32> Durable for Counter<VERSION>
where
    Self: libprocess_cluster::Kind<Context = Turn<Self>>,
{
    type State = Self;
    const VERSION: u32 = VERSION;

    fn state(&mut self) -> &mut Self {
        self
    }

    fn migrate(version: u32, state: &mut Value) -> Result<(), Failure> {
        *state = match version {
            1 => state["items"].take(),
            _ => serde_json::json!({ "count": state.as_array().ok_or("no items")?.len() }),
        };
        Ok(())
    }
}

impl<const VERSION: u32> Counter<VERSION> {
    async fn count(&mut self, _cx: &mut Turn<Self>, _: Count) -> u64 {
        self.count += 1;
        self.count
    }
}

#[test]
fn state_is_migrated_and_no_program_drops_what_it_does_not_know() {
    fn refusal<T: std::fmt::Debug>(outcome: Result<T, AskError>) -> String {
        let Err(AskError::StartFailed(cause)) = outcome else { panic!("{outcome:?}") };
        cause
    }

    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    let first = stores.member(sim);
    wait(sim, first.journals.get("a").ask(&Append(7))).unwrap();
    wait(sim, first.cluster.leave()).unwrap();

    let unversioned = |cluster: &Cluster| cluster.register(IDLE, |_| Counter::<1>::default()).unwrap();
    let (_, cluster, counters) = Stores::join(sim, stores.builder(), unversioned);
    assert!(refusal(wait(sim, counters.get("a").ask(&Count))).contains("lacks the stored field"));
    wait(sim, cluster.leave()).unwrap();

    let versioned = |cluster: &Cluster| cluster.register(IDLE, |_| Counter::<3>::default()).unwrap();
    let (_, cluster, counters) = Stores::join(sim, stores.builder(), versioned);
    assert_eq!(wait(sim, counters.get("a").ask(&Count)), Ok(2));
    sim.run_for(2 * IDLE);
    assert_eq!(wait(sim, counters.get("a").ask(&Count)), Ok(3));
    wait(sim, cluster.leave()).unwrap();

    let (_, cluster, _) = Stores::join(sim, stores.builder(), versioned);
    let mut watch = stores.client(sim).journals.get("a").watch();
    assert!(matches!(wait(sim, watch.next()), Some(Err(AskError::InvalidReply(_)))));
    wait(sim, cluster.leave()).unwrap();

    let older = stores.member(sim).journals.get("a");
    assert!(refusal(wait(sim, older.ask(&Read))).contains("stored in version 3"));
}

#[test]
fn members_must_share_one_state_store() {
    let sim = &mut Simulation::new(0);
    let stores = Stores::new(sim);
    stores.member(sim);
    let other = Stores::new(sim).states;
    let builders = [
        Cluster::builder(),
        Cluster::builder().store(stores.leases.clone()),
        stores.builder().state_store(other),
    ];
    for (builder, expected) in builders.into_iter().zip(["a simulation", "share one database", "state store"])
    {
        let id = sim.node("node", |_| ());
        let cluster = builder.spawn(sim.get(id).unwrap()).unwrap();
        let registered = cluster.register(IDLE, |_| Journal::default());
        let error = registered.and_then(|_| wait(sim, cluster.join())).unwrap_err();
        assert!(error.to_string().contains(expected), "{error}");
    }
}

#[tokio::test]
async fn node_without_a_lease_store_has_its_database_to_itself_until_it_leaves() {
    let directory = tempfile::tempdir().unwrap();
    let start = async || {
        let node = Node::builder().local_only().start().await.unwrap();
        let store = SqliteStore::new(directory.path().join("state"));
        let cluster = Cluster::builder().state_store(store).spawn(&node).unwrap();
        let journal = cluster.register(IDLE, |_| Journal::default()).unwrap().get("a\0ü");
        cluster.join().await.map(|()| (cluster, journal))
    };
    for count in 1..=2 {
        let (cluster, journal) = start().await.unwrap();
        assert_eq!(journal.ask(&Append(0)).await, Ok(count));
        assert!(matches!(start().await, Err(Error::State(_))));
        cluster.leave().await.unwrap();
    }
}

#[test]
fn plain_typed_kind_handles_its_requests_and_two_with_one_name_are_refused() {
    request!(struct Other -> u64 as "Count");
    struct Page(u64);
    struct Twins;
    impl Process for Page {}
    impl Process for Twins {}
    kind!(Page as "pages" { Count => count });
    kind!(Twins as "twins" { Count => answer, Other => answer });

    impl Page {
        async fn count(&mut self, _cx: &mut Context<Self>, _: Count) -> u64 {
            self.0 += 1;
            self.0
        }
    }

    impl Twins {
        async fn answer<Q>(&mut self, _cx: &mut Context<Self>, _: Q) -> u64 {
            0
        }
    }

    let sim = &mut Simulation::new(0);
    let (_, cluster, pages) = Stores::join(sim, Cluster::builder(), |cluster| {
        let error = cluster.register(IDLE, |_| Twins).unwrap_err();
        assert!(error.to_string().contains("have the name 'Count'"), "{error}");
        cluster.register_with(LIMIT, |_| Page(0), |builder| builder.max_active(1)).unwrap()
    });
    assert_eq!(wait(sim, pages.get("a").ask(&Count)), Ok(1));
    assert_eq!(wait(sim, cluster.keys("pages").get("a").ask(&Count)), Ok(2));
    assert_eq!(["b", "a"].map(|key| wait(sim, pages.get(key).ask(&Count))), [Ok(1), Ok(1)]);
}

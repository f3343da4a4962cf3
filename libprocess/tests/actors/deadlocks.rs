//! Plain asks that wait for each other, and asks that only seem to.

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use libprocess::bounded::Bound;
use libprocess::keyed::Keyed;
use libprocess::pool::Pool;
use libprocess::supervision::{ChildSpec, Strategy, Supervisor};
use libprocess::{Address, Deadlock, Future, FutureError, Pid, Promise, Recipient};

use super::*;

const MINUTE: Duration = Duration::from_secs(60);

/// Returns the ids of the actors in the cycle that an ask has failed with.
fn cycle_of<T: std::fmt::Debug>(outcome: Result<T, FutureError>) -> Vec<String> {
    let error = outcome.unwrap_err();
    let deadlock = error.downcast_ref::<Deadlock>().unwrap_or_else(|| panic!("{error}"));
    deadlock.actors().iter().map(|actor| actor.split('@').next().unwrap().to_owned()).collect()
}

fn tables<const N: usize>(node: &Node, ids: [&str; N]) -> [Pid<Table>; N] {
    ids.map(|id| node.spawn_as(id, Table::default()).unwrap())
}

/// Has each actor ask the next one at the same time, and the last ask the first. Returns the cycle.
async fn check_ring<A: Address<Table> + Clone + Send + Sync + 'static>(
    node: &Node,
    ring: &[A],
) -> Vec<String> {
    let mut asked = Vec::new();
    for (from, to) in ring.iter().zip(ring.iter().cycle().skip(1).cloned()) {
        asked.push(from.ask_async(async move |table, cx| {
            table.insert(cx, 1).await;
            to.ask_async(async |table, _| table.0.push(2)).await
        }));
    }
    node.clock().advance(2 * SECOND).await;
    let mut failed: Vec<_> = futures::future::try_join_all(asked).await.unwrap();
    failed.retain(Result::is_err);
    assert_eq!(failed.len(), 1);
    let mut rows = 0;
    for table in ring {
        rows += table.ask(|table, _| std::mem::take(&mut table.0).len()).await.unwrap();
    }
    assert_eq!(rows, 2 * ring.len() - 1, "the handler of the failed ask never runs");
    let cycle = cycle_of(failed.remove(0));
    assert_eq!(cycle.len(), ring.len());
    cycle
}

#[tokio::test]
async fn one_ask_of_a_cycle_fails_through_every_handle() {
    let (clock, node) = paused().await;
    let pids = tables(&node, ["a", "b", "c", "d"]);
    for length in 1..=pids.len() {
        let mut cycle = check_ring(&node, &pids[..length]).await;
        let first = cycle.iter().position(|id| id == "a").unwrap();
        cycle.rotate_left(first);
        assert_eq!(cycle, ["a", "b", "c", "d"][..length]);
    }
    assert_eq!(clock.next_timer(), None);
    for bound in [Bound::wait(1), Bound::refuse(2), Bound::drop_oldest(2)] {
        check_ring(&node, &[(); 2].map(|()| node.spawn_bounded(Table::default(), bound))).await;
    }
    let specs = [ChildSpec::new("x", Table::default), ChildSpec::new("y", Table::default).keep_mailbox()];
    let children = specs.each_ref().map(ChildSpec::handle);
    let [x, y] = specs;
    node.spawn(Supervisor::new(Strategy::OneForOne).child(x).child(y)).started().await.unwrap();
    assert!(check_ring(&node, &children).await.contains(&"y".to_owned()));
    let groups = ["x", "y"].map(|name| node.group(name));
    groups.iter().for_each(|group| assert!(group.join(&node.spawn(Table::default()))));
    check_ring(&node, &groups).await;
    check_ring(&node, &[(); 2].map(|()| Pool::builder(1, Table::default).spawn(&node))).await;
    let keyed = Keyed::builder(MINUTE, |_| Table::default()).spawn(&node);
    assert!(check_ring(&node, &[1, 2, 3].map(|key| keyed.get(key))).await.contains(&"process 3".to_owned()));
}

#[tokio::test]
async fn ask_that_waits_for_room_in_a_mailbox_is_part_of_a_cycle() {
    let (clock, node) = paused().await;
    let table = node.spawn_bounded_as("table", Table::default(), Bound::wait(1)).unwrap();
    let push = Recipient::new(&table, |table, _, row| table.0.push(row));
    let asked = table.ask_async(async move |_, _| {
        push.tell(1);
        push.ask(2).await
    });
    clock.advance(SECOND).await;
    assert_eq!(cycle_of(asked.await.unwrap()), ["table"]);
    assert_eq!(table.ask(Table::rows).await, Ok(vec![1]));
}

#[tokio::test]
async fn cycle_is_found_through_combinators_and_the_ask_that_has_not_started_fails() {
    let (clock, node) = paused().await;
    let [a, b] = tables(&node, ["a", "b"]);
    let (to_a, to_b) = (a.clone(), b.clone());
    let asked = a.ask_async(async move |_, _| {
        let back = async move |_: &mut Table, _: &mut Context<Table>| to_a.ask(Table::rows).then(drop).await;
        FuturesUnordered::from_iter([to_b.ask_async(back)]).next().await.unwrap()
    });
    clock.advance(SECOND).await;
    assert_eq!(cycle_of(asked.await.unwrap().unwrap()), ["b", "a"]);

    // The deferred reply depends on an ask to the caller.
    let to_a = a.clone();
    let asked = a.ask_async(async move |_, _| b.ask_future(move |_, _| to_a.ask(Table::rows)).await);
    clock.advance(SECOND).await;
    assert_eq!(cycle_of(asked.await.unwrap()), ["a"]);

    let asked = a.ask_async(async |_, cx| cx.continue_async(async |table, _| table.0.push(1)).await);
    clock.advance(SECOND).await;
    assert_eq!(cycle_of(asked.await.unwrap()), ["a"]);
    assert_eq!(a.ask(Table::rows).await, Ok(vec![]));
}

/// Asks a table in each of its hooks, which asks it back.
struct Tenant(Pid<Table>, Events);

impl Tenant {
    async fn check_in(&self, own: Pid<Self>) -> Result<(), Failure> {
        cycle_of(self.0.ask_async(async move |_, _| own.ask(|_, _| ()).await).await?);
        self.1.push("checked in");
        Ok(())
    }
}

impl Process for Tenant {
    async fn on_start(&mut self, cx: &mut Context<Self>) -> Result<(), Failure> {
        self.check_in(cx.pid()).await
    }

    async fn on_stop(&mut self, cx: &mut Context<Self>) -> Result<(), Failure> {
        self.check_in(cx.pid()).await
    }
}

#[tokio::test]
async fn cycle_is_found_in_start_and_stop_hooks() {
    let (clock, node) = paused().await;
    let events = Events::default();
    node.spawn(Tenant(node.spawn(Table::default()), events.clone())).shutdown();
    clock.advance(SECOND).await;
    assert_eq!(events.take(), ["checked in"; 2]);
}

#[tokio::test]
async fn pool_is_part_of_a_cycle_only_if_no_worker_can_answer() {
    let (clock, node) = paused().await;
    let pool = Pool::builder(2, Table::default).spawn(&node);
    let ask_own_pool = || {
        let own = pool.clone();
        pool.ask_async(async move |table, cx| {
            table.insert(cx, 1).await;
            own.ask(|_, _| ()).await
        })
    };
    // The other worker waits for an ask too, but that one ends.
    let slow = node.spawn(Table::default());
    pool.tell_async(async move |_, _| slow.ask_async(async |_, cx| pause(cx).await).await.unwrap());
    let asked = ask_own_pool();
    clock.advance(2 * MINUTE).await;
    assert_eq!(asked.await, Ok(Ok(())));

    let (first, second) = (ask_own_pool(), ask_own_pool());
    clock.advance(MINUTE).await;
    assert_ne!(first.await.unwrap().is_ok(), second.await.unwrap().is_ok());

    // An idle worker cannot finish the handler that the other has started.
    let [caller] = tables(&node, ["caller"]);
    let asked = caller.ask_async(async move |_, cx| {
        let back = cx.pid();
        pool.ask_async(async move |_, _| back.ask(Table::rows).await).await
    });
    clock.advance(SECOND).await;
    assert_eq!(cycle_of(asked.await.unwrap().unwrap()), ["process pool", "caller"]);
}

async fn pause(cx: &mut Context<Table>) {
    cx.node().clock().sleep(MINUTE).await.unwrap();
}

/// Runs `handler` on one actor, with an ask to another that is awaiting an ask to the first. Neither may fail.
async fn check_no_alarm<F>(handler: impl FnOnce(Node, Future<()>) -> F + Send + 'static)
where
    F: std::future::Future<Output = Future<()>> + Send,
{
    let (clock, node) = paused().await;
    let [a, b] = tables(&node, ["a", "b"]);
    let to_a = a.clone();
    let back = b.ask_async(async move |table, cx| {
        table.insert(cx, 1).await;
        to_a.ask(|_, _| ()).await
    });
    let forth = a.ask_async(async move |_, cx| {
        let kept = handler(cx.node().clone(), b.ask(|_, _| ())).await;
        pause(cx).await;
        [kept]
    });
    clock.advance(2 * MINUTE).await;
    assert_eq!(back.await, Ok(Ok(())));
    let [kept] = forth.await.unwrap();
    assert_eq!(kept.await, Ok(()));
}

#[tokio::test]
#[expect(clippy::async_yields_async, reason = "the handlers keep their asks for later")]
async fn ask_that_the_handler_does_not_await_is_no_deadlock() {
    check_no_alarm(async |_, ask| ask).await;
    check_no_alarm(async |node, ask| node.run(async { ask.await.unwrap() })).await;
    check_no_alarm(async |_, mut ask| {
        assert!(futures::poll!(&mut ask).is_pending());
        ask
    })
    .await;
    check_no_alarm(async |node, mut ask| {
        assert!(futures::poll!(&mut ask).is_pending());
        node.run(async { ask.await.unwrap() })
    })
    .await;
    check_no_alarm(async |node, mut ask| {
        assert_eq!(node.clock().timeout(SECOND / 2, &mut ask).await, None);
        ask
    })
    .await;
    check_no_alarm(async |node, ask| {
        assert_eq!(node.clock().timeout(SECOND / 2, ask).await, None);
        Future::ready(())
    })
    .await;
}

#[tokio::test]
async fn deferred_reply_of_a_free_actor_is_no_deadlock() {
    let (clock, node) = paused().await;
    let [a, b] = tables(&node, ["a", "b"]);
    let (release, released) = Promise::pair();
    let to_b = b.clone();
    let forth = a.ask_async(async move |_, _| to_b.ask_future(|_, _| released).await);
    clock.settle().await;
    let back = b.ask_async(async move |_, _| a.ask(|_, _| ()).await);
    clock.advance(MINUTE).await;
    release.set(());
    assert_eq!((forth.await, back.await), (Ok(Ok(())), Ok(Ok(()))));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn queued_opposite_transfers_all_end_on_real_threads() {
    let node = Node::builder().local_only().start().await.unwrap();
    let accounts = tables(&node, ["one", "other"]);
    let transfers = (0..40).map(|number| {
        let to = accounts[(number + 1) % 2].clone();
        accounts[number % 2].ask_async(async move |_, _| {
            tokio::time::sleep(Duration::from_millis(1)).await;
            to.ask(|table, _| table.0.push(1)).await
        })
    });
    let outcomes = libprocess::collect(transfers).await.unwrap();
    let booked =
        libprocess::collect(accounts.iter().map(|it| it.ask(|table, _| table.0.len()))).await.unwrap();
    assert_eq!(booked.iter().sum::<usize>(), outcomes.iter().filter(|outcome| outcome.is_ok()).count());
    outcomes.into_iter().filter(Result::is_err).for_each(|outcome| assert_eq!(cycle_of(outcome).len(), 2));
}

#[tokio::test]
async fn further_cycles_end_sooner_than_the_first() {
    let (clock, node) = paused().await;
    let failures = node
        .spawn(Table::default())
        .ask_async(async |_, cx| futures::future::join_all((0..100).map(|_| cx.pid().ask(|_, _| ()))).await);
    clock.advance(SECOND).await;
    assert!(!failures.is_pending());
    assert!(failures.await.unwrap().iter().all(Result::is_err));
}

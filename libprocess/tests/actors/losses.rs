//! Each kind of shutdown reports each kind of loss.

use libprocess::keyed::Keyed;
use libprocess::pool::Pool;
use libprocess::supervision::{ChildSpec, Shutdown, Strategy, Supervisor};
use libprocess::{Address, Promise};
use tokio::time::sleep;

use super::*;

const MINUTE: Duration = Duration::from_secs(60);

#[derive(Debug, Clone, Copy, PartialEq)]
enum Loss {
    Nothing,
    HookFails,
    HookHangs,
    HandlerFails,
    HandlerHangs,
    Terminated,
    Message,
    Reply,
}

use Loss::*;

const LOSSES: [Loss; 8] =
    [Nothing, HookFails, HookHangs, HandlerFails, HandlerHangs, Terminated, Message, Reply];

struct Saver(Loss);

impl Process for Saver {
    async fn on_stop(&mut self, cx: &mut Context<Self>) -> Result<(), Failure> {
        match self.0 {
            HookFails => return Err("cannot save".into()),
            HookHangs => std::future::pending().await,
            Message => cx.pid().tell(|_, _| ()),
            _ => {}
        }
        Ok(())
    }
}

/// Gives the actor a handler that takes a second. Returns the future of a reply, for which the caller waits.
async fn occupy(actor: &impl Address<Saver>, loss: Loss) -> Box<dyn Send> {
    let reply = actor.ask_future_timeout(60 * MINUTE, move |_, cx| {
        let (promise, reply) = Promise::pair();
        cx.spawn_timer(if loss == Reply { 30 * MINUTE } else { Duration::ZERO }, |_, _| promise.set(()));
        reply
    });
    sleep(SECOND).await;
    actor.tell_async(async move |_, cx| {
        sleep(SECOND).await;
        match loss {
            HandlerFails => cx.fail("on purpose"),
            HandlerHangs => std::future::pending().await,
            Terminated => cx.pid().terminate(),
            _ => {}
        }
    });
    Box::new(reply)
}

#[tokio::test(start_paused = true)]
async fn shutdown_succeeds_only_if_nothing_is_lost() {
    for loss in LOSSES {
        for (owner, is_whole_node) in ["keyed", "pool", "supervisor"].into_iter().flat_map(both) {
            let node = Node::builder().local_only().tokio_time().start().await.unwrap();
            let (_reply, shut_down): (_, Box<dyn FnOnce() -> _>) = match owner {
                "keyed" => {
                    let keyed = Keyed::builder(MINUTE, move |_: &u32| Saver(loss)).spawn(&node);
                    (occupy(&keyed.get(1), loss).await, Box::new(move || keyed.shutdown()))
                }
                "pool" => {
                    let pool = Pool::builder(1, move || Saver(loss)).spawn(&node);
                    (occupy(&pool, loss).await, Box::new(move || pool.shutdown()))
                }
                _ => {
                    let spec = ChildSpec::new("saver", move || Saver(loss));
                    let child = spec.handle();
                    let inner = move || Supervisor::new(Strategy::OneForOne).child(spec.clone());
                    let top =
                        Supervisor::new(Strategy::OneForOne).child(ChildSpec::supervisor("inner", inner));
                    let top = node.spawn(top).started().await.unwrap();
                    let shut_down = move || {
                        top.shutdown();
                        top.exit().and_then(|exit| match exit.is_normal() {
                            true => libprocess::Future::ready(()),
                            false => libprocess::Future::failed(exit),
                        })
                    };
                    (occupy(&child, loss).await, Box::new(shut_down))
                }
            };
            let is_clean = if is_whole_node {
                node.shutdown_gracefully(MINUTE).await
            } else {
                shut_down().await.is_ok()
            };
            assert_eq!(is_clean, loss == Nothing, "{loss:?} {owner} {is_whole_node}");
        }
    }
}

fn both(owner: &str) -> [(&str, bool); 2] {
    [(owner, false), (owner, true)]
}

#[tokio::test(start_paused = true)]
async fn node_reports_the_losses_of_an_actor_without_a_supervisor() {
    for loss in LOSSES {
        let node = Node::builder().local_only().tokio_time().start().await.unwrap();
        let saver = node.spawn(Saver(loss));
        let _reply = occupy(&saver, loss).await;
        assert_eq!(node.shutdown_gracefully(MINUTE).await, loss == Nothing, "{loss:?}");
    }
}

#[tokio::test]
async fn terminating_a_child_at_once_is_a_loss_only_if_it_has_a_stop_hook() {
    async fn is_clean(spec: ChildSpec<impl Process>) -> bool {
        let (_, node) = paused().await;
        let supervisor = Supervisor::new(Strategy::OneForOne).child(spec.shutdown(Shutdown::AtOnce));
        let supervisor = node.spawn(supervisor).started().await.unwrap();
        supervisor.shutdown();
        supervisor.exit().await.unwrap().is_normal()
    }
    assert!(is_clean(ChildSpec::new("table", Table::default)).await);
    assert!(!is_clean(ChildSpec::new("saver", || Saver(Nothing))).await);
}

#[tokio::test(start_paused = true)]
async fn message_from_a_handler_to_an_actor_that_the_shutdown_has_stopped_is_lost() {
    for (is_keyed, has_stopped_before) in [(false, false), (true, false), (false, true)] {
        let node = Node::builder().local_only().start().await.unwrap();
        let (store, keys) =
            (node.spawn(Table::default()), Keyed::builder(MINUTE, |(): &()| Table::default()).spawn(&node));
        if has_stopped_before {
            store.terminate();
        }
        node.spawn(Table::default()).tell_async(async move |_, _| {
            sleep(40 * SECOND).await;
            if is_keyed { _ = keys.get(()).tell(|_, _| ()) } else { store.tell(|_, _| ()) }
        });
        assert_eq!(node.shutdown_gracefully(MINUTE).await, has_stopped_before);
    }
}

/// Never answers its long polls, and takes a second to save.
struct Feed(Vec<Promise<()>>, Events);

impl Feed {
    fn park(&mut self, _: &mut Context<Self>) -> libprocess::Future<()> {
        let (promise, future) = Promise::pair();
        self.0.push(promise);
        future
    }

    fn keys(node: &Node, events: &Events) -> Keyed<(), Self> {
        let events = events.clone();
        Keyed::builder(MINUTE, move |(): &()| Self(Vec::new(), events.clone())).spawn(node)
    }
}

impl Process for Feed {
    async fn on_stop(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        sleep(SECOND).await;
        self.1.push("saved");
        Ok(())
    }
}

#[tokio::test(start_paused = true)]
async fn key_becomes_idle_when_the_caller_of_its_long_poll_has_gone() {
    let (node, events) = (Node::builder().local_only().start().await.unwrap(), Events::default());
    let keys = Feed::keys(&node, &events);
    let poll = keys.get(()).ask_future_timeout(10 * MINUTE, Feed::park);
    assert!(poll.await.is_err());
    assert!(events.take().is_empty());
    sleep(2 * MINUTE).await;
    assert_eq!(events.take(), ["saved"]);
}

#[tokio::test(start_paused = true)]
async fn long_poll_leaves_its_key_the_time_to_save() {
    let (node, events) = (Node::builder().local_only().start().await.unwrap(), Events::default());
    let keys = Feed::keys(&node, &events);
    let _poll = keys.get(()).ask_future(Feed::park);
    assert!(!node.shutdown_gracefully(2 * SECOND).await, "the reply is lost");
    assert_eq!(events.take(), ["saved"]);
}

#[tokio::test(start_paused = true)]
async fn key_is_not_idle_while_it_works_on_a_reply_whose_caller_has_gone() {
    let (node, events) = (Node::builder().local_only().start().await.unwrap(), Events::default());
    let keys = Feed::keys(&node, &events);
    let write = |_: &mut Feed, cx: &mut Context<Feed>| {
        let (promise, written) = Promise::pair();
        cx.spawn(sleep(10 * MINUTE), |feed, _, ()| {
            feed.1.push("written");
            promise.set(());
        });
        written
    };
    assert!(keys.get(()).ask_future_timeout(SECOND, write).await.is_err());
    sleep(20 * MINUTE).await;
    drop(keys.get(()).ask_future(write));
    sleep(20 * MINUTE).await;
    assert_eq!(events.take(), ["written", "saved", "written", "saved"]);
}

#[tokio::test(start_paused = true)]
async fn late_message_from_finalize_is_lost() {
    struct Cart(Pid<Table>);
    impl Process for Cart {
        async fn on_stop(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
            Ok(self.0.wait().await?)
        }

        fn finalize(&mut self, _: &mut Context<Self>) {
            self.0.tell(|_, _| ());
        }
    }

    let node = Node::builder().local_only().start().await.unwrap();
    node.spawn(Cart(node.spawn(Table::default())));
    assert!(!node.shutdown_gracefully(MINUTE).await);
}

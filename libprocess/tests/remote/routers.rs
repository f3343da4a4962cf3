//! Requests that a router forwards.

use std::time::Duration;

use libprocess::http::{Client, Method, Reply, Response};
use libprocess::keyed::Keyed;
use libprocess::remote::{Admission, AskError, Json, RemotePid, Request};
use libprocess::{Address, Clock, Context, Failure, Node, Process, Promise, SpawnError, Time, Upid};
use serde::{Deserialize, Serialize};
use tokio::sync::mpsc;

use super::support::node;

#[derive(Serialize, Deserialize)]
struct Hang;

impl Request for Hang {
    const NAME: &'static str = "test.Hang";
    type Reply = ();
    type Codec = Json;
}

struct Worker {
    starts: bool,
    events: mpsc::UnboundedSender<&'static str>,
}

impl Process for Worker {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request_async(async |worker: &mut Self, _cx: &mut Context<Self>, Hang| {
            worker.events.send("handling").unwrap();
            std::future::pending().await
        });
    }

    async fn on_start(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
        if self.starts { Ok(()) } else { Err("no database".into()) }
    }
}

struct Gate {
    is_open: bool,
    events: mpsc::UnboundedSender<&'static str>,
}

impl Admission for Gate {
    fn check(&self) -> Result<(), AskError> {
        if self.is_open { Ok(()) } else { Err(AskError::Overloaded) }
    }
}

impl Drop for Gate {
    fn drop(&mut self) {
        let _ = self.events.send("finished");
    }
}

/// Routes each request to the key in its payload.
async fn start() -> (RemotePid, Keyed<String, Worker>, mpsc::UnboundedReceiver<&'static str>, Node) {
    let (caller, server) = (node().await, node().await);
    let (events, received) = mpsc::unbounded_channel();
    let of_workers = events.clone();
    let create = move |key: &String| Worker { starts: key != "broken", events: of_workers.clone() };
    let workers = Keyed::builder(Duration::MAX, create).start_attempts(1).spawn(&server);
    let keyed = workers.clone();
    let routed = server.install_router("router", move |request| {
        let key = String::from_utf8_lossy(request.payload()).into_owned();
        let gate = Gate { is_open: key != "closed", events: events.clone() };
        request.with_content(Hang::NAME.into(), "null".into()).forward(&keyed.get(key), gate);
    });
    routed.unwrap();
    (RemotePid::new(&caller, Upid::new("router", server.address())), workers, received, server)
}

#[tokio::test]
async fn admission_lasts_until_the_caller_cancels_the_handler() {
    let (router, _workers, mut events, _server) = start().await;
    let asking = tokio::spawn(router.cancel_on_drop().ask_raw("any", "key".into()));
    assert_eq!(events.recv().await, Some("handling"));
    assert!(events.is_empty());
    asking.abort();
    assert_eq!(events.recv().await, Some("finished"));
}

#[tokio::test]
async fn caller_learns_why_its_request_was_not_handled() {
    let (router, workers, mut events, server) = start().await;
    assert_eq!(router.ask_raw("any", "closed".into()).await, Err(AskError::Overloaded));
    let error = router.ask_raw("any", "broken".into()).await.unwrap_err();
    assert!(matches!(&error, AskError::StartFailed(cause) if cause.contains("no database")), "{error}");

    let running = tokio::spawn(router.ask_raw("any", "key".into()));
    while events.recv().await != Some("handling") {}
    let queued = tokio::spawn(router.ask_raw("any", "key".into()));
    workers.terminate();
    assert_eq!(running.await.unwrap(), Err(AskError::Abandoned));
    assert_eq!(queued.await.unwrap(), Err(AskError::ShuttingDown));
    assert!(!workers.get("other".to_owned()).tell(|_, _| ()));

    assert_eq!(server.install_router("router", drop), Err(SpawnError::IdInUse("router".into())));
    server.remove_router("router");
    assert_eq!(router.ask_raw("any", "key".into()).await, Err(AskError::NoSuchProcess));
}

#[tokio::test]
async fn canceled_request_leaves_the_queue_behind_a_stuck_handler() {
    let (router, workers, mut events, _server) = start().await;
    workers.get("key".to_owned()).tell_async(async |_, _| std::future::pending().await);
    let expiring = router.with_timeout(Duration::from_millis(200)).ask_raw("any", "key".into());
    assert!(expiring.await.is_err());
    assert_eq!(events.recv().await, Some("finished"));
}

#[tokio::test]
async fn key_is_not_idle_while_it_owes_a_remote_or_an_http_reply() {
    struct Poller(mpsc::UnboundedSender<Promise<()>>);

    impl Poller {
        fn park(&self) -> libprocess::Future<()> {
            let (promise, reply) = Promise::pair();
            self.0.send(promise).unwrap();
            reply
        }
    }

    impl Process for Poller {
        fn initialize(&mut self, cx: &mut Context<Self>) {
            cx.install_request_future(|poller, _, Hang| poller.park());
            cx.route("poll", "", |poller, _, _| {
                let parked = poller.park();
                Reply::later(async move { Response::text(format!("{:?}", parked.await)) })
            });
        }
    }

    const IDLE_TIMEOUT: Duration = Duration::from_secs(1);
    for is_http in [false, true] {
        let clock = Clock::paused(Time::EPOCH);
        let node = Node::builder().clock(clock.clone()).start().await.unwrap();
        let (sender, mut parked) = mpsc::unbounded_channel();
        let pollers = Keyed::builder(IDLE_TIMEOUT, move |_: &u32| Poller(sender.clone())).spawn(&node);
        let poller = pollers.get(1).ask(|_, cx| cx.pid()).await.unwrap();
        let url = format!("http://{}/{}/poll", node.address(), poller.upid().id());
        let remote = RemotePid::new(&node, poller.upid().clone());
        let asking = tokio::spawn(async move {
            if is_http {
                Client::new().request(Method::GET, &url, Default::default(), "").await.is_ok()
            } else {
                remote.ask(&Hang).await.is_ok()
            }
        });
        let promise = parked.recv().await.unwrap();
        clock.advance(3 * IDLE_TIMEOUT).await;
        assert!(poller.is_alive());
        promise.set(());
        assert!(asking.await.unwrap());
        clock.advance(2 * IDLE_TIMEOUT).await;
        assert!(!poller.is_alive());
    }
}

//! Adapter for libprocess, where a message is a closure that runs on the actor.

use std::future::Future;

use libprocess::remote::{Json, RemotePid, Request};
use libprocess::{Context, Node, Pid, Process};
use tokio::runtime::Handle;

use crate::library::{Actor, Library, Tell, Worker, timers};
use crate::measure::{Sample, Stopwatch};

/// A node with the default settings.
#[derive(Clone)]
pub(crate) struct Libprocess(pub(crate) Node);

pub(crate) struct Player(Worker<Pid<Player>>);

impl Process for Player {}

#[derive(serde::Serialize, serde::Deserialize)]
struct Bump;

impl Request for Bump {
    const NAME: &'static str = "bench.Bump";
    type Reply = u64;
    type Codec = Json;
}

impl Library for Libprocess {
    type Actor = Pid<Player>;

    fn start(runtime: &Handle) -> Self {
        let node = runtime.block_on(Node::builder().start());
        Self(node.expect("failed to start a node on loopback"))
    }

    async fn spawn(&self, _place: usize, worker: Worker<Pid<Player>>) -> Pid<Player> {
        self.0.spawn(Player(worker))
    }

    fn client(&self, _place: usize, work: impl Future<Output = ()> + Send + 'static) {
        drop(self.0.run(work));
    }

    async fn remote_asks(actor: Pid<Player>, count: u64) -> Sample {
        actor.tell(|_player, cx| cx.install_request(|player, _cx, Bump| player.0.bump()));
        let node = Node::builder().start().await.expect("failed to start a node on loopback");
        let remote = RemotePid::new(&node, actor.upid().clone());
        let watch = Stopwatch::start();
        for expected in 1..=count {
            assert_eq!(remote.ask(&Bump).await, Ok(expected));
        }
        let sample = watch.stop(count);
        node.shutdown().await;
        sample
    }

    fn stop(self, runtime: &Handle) {
        runtime.block_on(self.0.shutdown());
    }
}

impl Actor for Pid<Player> {
    async fn tell(&self, message: Tell<Self>) {
        match message {
            Tell::Add(count) => self.tell(move |player, _cx| player.0.add(count)),
            Tell::Touch => self.tell(|player, _cx| player.0.touch()),
            Tell::Ball(hops) => hit(self, hops),
            Tell::Meet(neighbor) => self.tell(move |player, _cx| player.0.meet(neighbor)),
            Tell::Arm(first) => self.tell(move |_player, cx| {
                for delay in timers(first) {
                    let _ = cx.delay(delay, |player, _cx| player.0.touch());
                }
            }),
            Tell::Finish => self.tell(|player, cx: &mut Context<Player>| {
                player.0.finish();
                cx.terminate();
            }),
        }
    }

    async fn bump(&self) -> u64 {
        self.ask(|player, _cx| player.0.bump()).await.expect("the actor did not reply")
    }

    async fn bump_async(&self) -> u64 {
        self.ask_async(async |player, _cx| player.0.bump_async().await)
            .await
            .expect("the actor did not reply")
    }
}

fn hit(pid: &Pid<Player>, hops: u64) {
    pid.tell(move |player, _cx| {
        if let Some((neighbor, hops)) = player.0.ball(hops) {
            hit(neighbor, hops);
        }
    });
}

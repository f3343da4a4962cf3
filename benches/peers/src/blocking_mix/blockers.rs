//! An actor whose handler blocks, for each library. None of them is told that it does.

use std::sync::atomic::{AtomicU64, Ordering};

use actix::Actor as _;
use kameo::actor::Spawn as _;
use ractor::{ActorProcessingErr, RpcReplyPort};
use tokio::sync::{mpsc, oneshot};

use crate::bare::Tokio;
use crate::library::Library;
use crate::ours::Libprocess;
use crate::peers::actix::Actix;
use crate::peers::kameo::Kameo;
use crate::peers::ractor::Ractor;
use crate::peers::xtra::Xtra;

/// A library with a second actor type, which blocks.
pub(super) trait WithBlockers: Library {
    type Blocker: Send + Sync + 'static;

    /// Runs within the tokio runtime.
    async fn spawn_blocker(&self, place: usize) -> Self::Blocker;

    fn ask_blocker(blocker: &Self::Blocker) -> impl Future<Output = ()> + Send;
}

#[derive(kameo::Actor)]
pub(super) struct Blocker;

struct Block;

static BLOCKS: AtomicU64 = AtomicU64::new(0);

/// Returns how many blocking handlers have finished.
pub(super) fn blocks() -> u64 {
    BLOCKS.load(Ordering::Relaxed)
}

/// Stands in for a synchronous database call.
fn block() {
    std::thread::sleep(super::BLOCK);
    BLOCKS.fetch_add(1, Ordering::Relaxed);
}

impl WithBlockers for Tokio {
    type Blocker = mpsc::UnboundedSender<oneshot::Sender<()>>;

    async fn spawn_blocker(&self, _place: usize) -> Self::Blocker {
        let (sender, mut receiver) = mpsc::unbounded_channel::<oneshot::Sender<()>>();
        tokio::spawn(async move {
            while let Some(reply) = receiver.recv().await {
                block();
                let _ = reply.send(());
            }
        });
        sender
    }

    async fn ask_blocker(blocker: &Self::Blocker) {
        let (reply, response) = oneshot::channel();
        let _ = blocker.send(reply);
        response.await.expect("the task did not reply");
    }
}

impl libprocess::Process for Blocker {}

impl WithBlockers for Libprocess {
    type Blocker = libprocess::Pid<Blocker>;

    async fn spawn_blocker(&self, _place: usize) -> Self::Blocker {
        self.0.spawn(Blocker)
    }

    async fn ask_blocker(blocker: &Self::Blocker) {
        blocker.ask(|_blocker, _cx| block()).await.expect("the actor did not reply");
    }
}

impl actix::Actor for Blocker {
    type Context = actix::Context<Self>;
}

impl actix::Message for Block {
    type Result = ();
}

impl actix::Handler<Block> for Blocker {
    type Result = ();

    fn handle(&mut self, _block: Block, _context: &mut actix::Context<Self>) {
        block();
    }
}

impl WithBlockers for Actix<2> {
    type Blocker = actix::Addr<Blocker>;

    async fn spawn_blocker(&self, place: usize) -> Self::Blocker {
        Blocker::start_in_arbiter(self.arbiter(place), |_context| Blocker)
    }

    async fn ask_blocker(blocker: &Self::Blocker) {
        blocker.send(Block).await.expect("the actor did not reply");
    }
}

pub(super) struct BlockAndReply(RpcReplyPort<()>);

impl ractor::Actor for Blocker {
    type Msg = BlockAndReply;
    type State = ();
    type Arguments = ();

    async fn pre_start(
        &self,
        _myself: ractor::ActorRef<Self::Msg>,
        (): (),
    ) -> Result<(), ActorProcessingErr> {
        Ok(())
    }

    async fn handle(
        &self,
        _myself: ractor::ActorRef<Self::Msg>,
        BlockAndReply(reply): BlockAndReply,
        _state: &mut (),
    ) -> Result<(), ActorProcessingErr> {
        block();
        Ok(reply.send(())?)
    }
}

impl WithBlockers for Ractor {
    type Blocker = ractor::ActorRef<BlockAndReply>;

    async fn spawn_blocker(&self, _place: usize) -> Self::Blocker {
        let (actor, _join) =
            ractor::Actor::spawn(None, Blocker, ()).await.expect("failed to spawn the actor");
        actor
    }

    async fn ask_blocker(blocker: &Self::Blocker) {
        ractor::call!(blocker, BlockAndReply).expect("the actor did not reply");
    }
}

impl kameo::message::Message<Block> for Blocker {
    type Reply = ();

    async fn handle(&mut self, _block: Block, _context: &mut kameo::message::Context<Self, ()>) {
        block();
    }
}

impl WithBlockers for Kameo {
    type Blocker = kameo::actor::ActorRef<Blocker>;

    async fn spawn_blocker(&self, _place: usize) -> Self::Blocker {
        Blocker::spawn(Blocker)
    }

    async fn ask_blocker(blocker: &Self::Blocker) {
        blocker.ask(Block).await.expect("the actor did not reply");
    }
}

impl xtra::Actor for Blocker {
    type Stop = ();

    async fn stopped(self) {}
}

impl xtra::Handler<Block> for Blocker {
    type Return = ();

    async fn handle(&mut self, _block: Block, _context: &mut xtra::Context<Self>) {
        block();
    }
}

impl WithBlockers for Xtra {
    type Blocker = xtra::Address<Blocker>;

    async fn spawn_blocker(&self, _place: usize) -> Self::Blocker {
        xtra::spawn_tokio(Blocker, xtra::Mailbox::unbounded())
    }

    async fn ask_blocker(blocker: &Self::Blocker) {
        blocker.send(Block).await.expect("the actor did not reply");
    }
}

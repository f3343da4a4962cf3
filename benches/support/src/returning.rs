//! Agents that tell a master that they are back, and what runs on them.

use std::sync::Arc;
use std::time::{Duration, Instant};

use libprocess::{Context, Node, Pid, Process, Upid};
use mesos_api::internal::{
    PingSlaveMessage, PongSlaveMessage, ReregisterSlaveMessage, SlaveReregisteredMessage,
};
use stout::WireMessage;
use tokio::sync::Semaphore;

/// How long the master may take to take all of them in.
const PATIENCE: Duration = Duration::from_secs(600);

/// So many speak at once. What they say is to be much less than may wait for a connection.
const AT_ONCE: usize = 500;

/// All of them, on one node.
#[derive(Debug)]
pub struct Agents {
    node: Node,
    master: Upid,
    pids: Vec<Pid<Agent>>,
    /// One permit for each that the master has taken in.
    reregistered: Arc<Semaphore>,
}

impl Agents {
    /// Starts them. Each knows what it will say: a `ReregisterSlaveMessage`, encoded.
    pub fn start(node: &Node, master: &Upid, messages: impl Iterator<Item = Vec<u8>>) -> Self {
        let reregistered = Arc::new(Semaphore::new(0));
        let agent =
            |message| Agent { master: master.clone(), message, reregistered: Arc::clone(&reregistered) };
        let pids = messages.map(|message| node.spawn(agent(message))).collect();
        Self { node: node.clone(), master: master.clone(), pids, reregistered }
    }

    /// How long it takes from their first word until the master has taken in the last one.
    ///
    /// # Panics
    ///
    /// The master does not take them in within ten minutes.
    pub async fn reregister(&self) -> Duration {
        let begun = Instant::now();
        for some in self.pids.chunks(AT_ONCE) {
            let said = some.iter().map(|pid| {
                pid.ask(|agent, cx| {
                    let message = std::mem::take(&mut agent.message);
                    cx.send_raw(&agent.master, ReregisterSlaveMessage::wire_name(), message);
                })
            });
            for said in said.collect::<Vec<_>>() {
                said.await.expect("an agent lives as long as its node");
            }
            // Agents elsewhere have a connection each. These share one, which is cut off when too much waits for it, and
            // what was said is lost then.
            self.node.room(&self.master).await;
        }
        let count = u32::try_from(self.pids.len()).expect("there are not so many");
        let all = tokio::time::timeout(PATIENCE, self.reregistered.acquire_many(count)).await;
        all.expect("the master takes in all agents").expect("nobody closes it").forget();
        begun.elapsed()
    }

    /// Has one of them, the last ones followed by the first again, tell the master something.
    pub fn say<M: WireMessage>(&self, agent: usize, message: &M) {
        let message = message.encode_wire();
        self.pids[agent % self.pids.len()].tell(|agent, cx| {
            cx.send_raw(&agent.master, M::wire_name(), message);
        });
    }
}

struct Agent {
    master: Upid,
    message: Vec<u8>,
    reregistered: Arc<Semaphore>,
}

impl Process for Agent {
    const ID_PREFIX: &'static str = "slave";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install(|agent, _cx, _from, _: SlaveReregisteredMessage| agent.reregistered.add_permits(1));
        cx.install(|_agent, cx, from, _: PingSlaveMessage| cx.send(from, &PongSlaveMessage {}));
    }
}

//! Simulated agents that reregister with a master and report their tasks.

use std::sync::Arc;
use std::time::{Duration, Instant};

use libprocess::{Context, Node, Pid, Process, Upid};
use mesos_api::internal::{
    PingSlaveMessage, PongSlaveMessage, ReregisterSlaveMessage, SlaveReregisteredMessage,
};
use stout::WireMessage;
use tokio::sync::Semaphore;

/// Timeout for all agents to reregister.
const TIMEOUT: Duration = Duration::from_secs(600);

/// Number of agents that send at once. Their messages must stay well below a connection's send queue limit.
const CONCURRENCY: usize = 500;

/// A set of simulated agents on one node.
#[derive(Debug)]
pub struct Agents {
    node: Node,
    master: Upid,
    pids: Vec<Pid<Agent>>,
    /// Holds one permit per reregistered agent.
    reregistered: Arc<Semaphore>,
}

impl Agents {
    /// Starts one agent for each encoded `ReregisterSlaveMessage` in `messages`.
    pub fn start(node: &Node, master: &Upid, messages: impl Iterator<Item = Vec<u8>>) -> Self {
        let reregistered = Arc::new(Semaphore::new(0));
        let agent =
            |message| Agent { master: master.clone(), message, reregistered: Arc::clone(&reregistered) };
        let pids = messages.map(|message| node.spawn(agent(message))).collect();
        Self { node: node.clone(), master: master.clone(), pids, reregistered }
    }

    /// Reregisters all agents and returns the time from the first message until the last agent is admitted.
    ///
    /// # Panics
    ///
    /// Panics if that takes more than ten minutes.
    pub async fn reregister(&self) -> Duration {
        let started = Instant::now();
        for some in self.pids.chunks(CONCURRENCY) {
            let sent = some.iter().map(|pid| {
                pid.ask(|agent, cx| {
                    let message = std::mem::take(&mut agent.message);
                    cx.send_raw(&agent.master, ReregisterSlaveMessage::wire_name(), message);
                })
            });
            for sent in sent.collect::<Vec<_>>() {
                sent.await.expect("the agents' node has shut down");
            }
            // Real agents have one connection each. These share one, which is dropped with its messages if
            // the send queue overflows.
            self.node.wait_for_capacity(&self.master).await;
        }
        let count = u32::try_from(self.pids.len()).expect("too many agents");
        let all = tokio::time::timeout(TIMEOUT, self.reregistered.acquire_many(count)).await;
        all.expect("timed out waiting for the agents to reregister")
            .expect("the semaphore is never closed")
            .forget();
        started.elapsed()
    }

    /// Sends a message to the master from the agent at index `agent`, modulo the number of agents.
    pub fn send<M: WireMessage>(&self, agent: usize, message: &M) {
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

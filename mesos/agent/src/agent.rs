//! The handle of a running agent.

use libprocess::{Future, Node, NodeBuilder, Pid, Upid};
use mesos_workload::{Executor, Workload};
use tokio::sync::watch;

use crate::error::StartError;
use crate::flags::AgentFlags;
use crate::process::AgentProcess;
use crate::start::{self, Parts};

/// Why a running agent could not go on.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the agent ended: {0}")]
pub struct AgentFailed(pub String);

/// A running agent. Dropping the handle does not end it.
#[derive(Clone, Debug)]
pub struct Agent {
    pid: Pid<AgentProcess>,
    finished: watch::Receiver<Option<Result<(), String>>>,
}

impl Agent {
    /// A node that is to have an agent: the agent answers paths that name no process, and who must show who he is to read
    /// of the agent, or to change something, must do so for the node's own pages, too.
    pub fn prepare(node: NodeBuilder) -> NodeBuilder {
        crate::access::prepare(node)
    }

    /// Starts an agent on a [prepared](Agent::prepare) node: takes up what an earlier one with the same work directory left, then
    /// looks for its master.
    ///
    /// # Errors
    ///
    /// When a flag makes no sense, or what was left cannot be taken up with this configuration.
    pub async fn start(node: &Node, flags: AgentFlags, parts: Parts) -> Result<Agent, StartError> {
        let (pid, finished) = start::spawn(node, flags, parts).await?;
        Ok(Agent { pid, finished })
    }

    /// The agent's address as a process.
    pub fn upid(&self) -> &Upid {
        self.pid.upid()
    }

    /// What the agent knows at this moment.
    ///
    /// The future fails if the agent has ended.
    #[must_use]
    pub fn workload(&self) -> Future<Workload> {
        self.pid.ask(|agent, _cx| agent.workload.clone())
    }

    /// Ready when the agent has ended: after a clean-up, because its master told it to, or it was stopped.
    ///
    /// # Errors
    ///
    /// Why the agent could not go on.
    ///
    /// # Cancel safety
    ///
    /// Dropping the future changes nothing.
    pub async fn finished(&self) -> Result<(), AgentFailed> {
        let mut finished = self.finished.clone();
        match finished.wait_for(Option::is_some).await.as_deref() {
            Ok(Some(Err(reason))) => Err(AgentFailed(reason.clone())),
            // Without a word it was ended together with its node.
            _ => Ok(()),
        }
    }

    /// Ends the agent's process. Executors that survive a restart go on; all others are ended with it.
    pub async fn stop(&self) {
        self.end_executors(|executor| !executor.checkpoint).await;
    }

    /// Ends the agent's process and, without a grace period, all executors.
    pub async fn kill(&self) {
        self.end_executors(|_| true).await;
    }

    async fn end_executors(&self, which: fn(&Executor) -> bool) {
        let ended = self.pid.ask_future(move |agent, _cx| agent.destroy_executors(which)).await;
        // The agent may have ended by itself.
        drop(ended);
        self.pid.terminate_after_queued();
        let _ = self.pid.wait().await;
    }

    /// Leaves the cluster: tells the master, ends everything that runs, and then the agent.
    pub async fn leave(&self) {
        self.pid.tell(|agent, cx| agent.leave(cx));
        let _ = self.pid.wait().await;
    }
}

impl AgentProcess {
    /// Destroys the containers of some executors.
    fn destroy_executors(&mut self, which: fn(&Executor) -> bool) -> Future<()> {
        let executors =
            self.workload.frameworks().values().flat_map(|framework| framework.executors.values());
        let ends: Vec<_> = executors
            .filter(|executor| which(executor))
            .map(|executor| self.containerizer.destroy(&executor.container_id))
            .collect();
        ends.into_iter().fold(Future::ready(()), |all, end| {
            all.and_then(move |()| end.then(|_| ()).recover(|_| Future::ready(())))
        })
    }
}

//! The handle to a running agent.

use libprocess::{Future, Node, NodeBuilder, Pid, Upid};
use mesos_workload::{Executor, Workload};
use tokio::sync::watch;

use crate::error::StartError;
use crate::flags::AgentFlags;
use crate::process::AgentProcess;
use crate::start::{self, Parts};

/// The fatal error that stopped a running agent.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the agent exited: {0}")]
pub struct AgentFailed(pub String);

/// A running agent. Dropping the handle does not stop it.
#[derive(Clone, Debug)]
pub struct Agent {
    pid: Pid<AgentProcess>,
    finished: watch::Receiver<Option<Result<(), String>>>,
}

impl Agent {
    /// Configures a node to host an agent. The agent handles paths without a process ID prefix, and its
    /// read-only and read-write authentication realms also cover the node's own endpoints.
    /// The node is [simplex](NodeBuilder::simplex), so that no missed heartbeat breaks a link and ends tasks.
    pub fn prepare(node: NodeBuilder) -> NodeBuilder {
        crate::access::prepare(node.simplex().dedicated_workers())
    }

    /// Starts an agent on a [prepared](Agent::prepare) node. The agent recovers the state checkpointed in its
    /// work directory, then starts master detection.
    ///
    /// # Errors
    ///
    /// Fails if a flag is invalid, or if the checkpointed state cannot be recovered with this configuration.
    pub async fn start(node: &Node, flags: AgentFlags, parts: Parts) -> Result<Agent, StartError> {
        let (pid, finished) = start::spawn(node, flags, parts).await?;
        Ok(Agent { pid, finished })
    }

    /// Returns the UPID of the agent's process.
    pub fn upid(&self) -> &Upid {
        self.pid.upid()
    }

    /// Returns a snapshot of the agent's state.
    ///
    /// The future fails if the agent has exited.
    #[must_use]
    pub fn workload(&self) -> Future<Workload> {
        self.pid.ask(|agent, _cx| agent.workload.clone())
    }

    /// Returns the agent's flags, with the defaults of this host.
    ///
    /// The future fails if the agent has exited.
    #[must_use]
    pub fn flags(&self) -> Future<AgentFlags> {
        self.pid.ask(|agent, _cx| agent.setup.flags.clone())
    }

    /// Returns the default isolation that this host cannot enforce, such as "no memory limits, because …".
    ///
    /// The future fails if the agent has exited.
    #[must_use]
    pub fn unenforced(&self) -> Future<Option<String>> {
        self.pid.ask(|agent, _cx| agent.setup.unenforced.clone())
    }

    /// Returns a function whose future completes once the agent's actor has handled its queued messages.
    pub fn pinger(&self) -> impl Fn() -> Future<()> + Send + use<> {
        let pid = self.pid.clone();
        move || pid.ask(|_agent, _cx| ())
    }

    /// Prepares for a shutdown of the machine: kills all tasks with their grace periods and reports that to
    /// the master. The agent then [exits](Agent::finished), and keeps its ID.
    pub fn evacuate(&self) {
        self.pid.tell(|agent, cx| {
            tracing::info!("killing all tasks before exiting");
            agent.step(cx, mesos_workload::Input::Evacuate);
        });
    }

    /// Waits until the agent exits: after cleanup, at the master's request, or because it was stopped.
    ///
    /// # Errors
    ///
    /// Returns the fatal error that stopped the agent, if any.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe.
    pub async fn finished(&self) -> Result<(), AgentFailed> {
        let mut finished = self.finished.clone();
        match finished.wait_for(Option::is_some).await.as_deref() {
            Ok(Some(Err(reason))) => Err(AgentFailed(reason.clone())),
            // If no outcome was sent, the agent was stopped together with its node.
            _ => Ok(()),
        }
    }

    /// Stops the agent. Checkpointed executors keep running; all others are destroyed.
    pub async fn stop(&self) {
        self.stop_with_executors(|executor| !executor.checkpoint).await;
    }

    /// Stops the agent and destroys all executors without a grace period.
    pub async fn kill(&self) {
        self.stop_with_executors(|_| true).await;
    }

    async fn stop_with_executors(&self, which: fn(&Executor) -> bool) {
        let ended = self.pid.ask_future(move |agent, _cx| agent.destroy_executors(which)).await;
        // The agent may have exited already.
        drop(ended);
        self.pid.terminate_after_queued();
        let _ = self.pid.wait().await;
    }

    /// Leaves the cluster: unregisters from the master, shuts down all executors, and then stops the agent.
    pub async fn leave(&self) {
        self.pid.tell(|agent, cx| agent.leave(cx));
        let _ = self.pid.wait().await;
    }
}

impl AgentProcess {
    /// Destroys the containers of the executors that match `which`.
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

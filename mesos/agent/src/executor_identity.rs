//! Recognizes the executors that show no token to a closed agent, by the process at the other end of a connection.
//!
//! Such an executor gets the claims of its token. A v0 message has no claims, and its handler sees only the sender that
//! it names. So the agent leases that address to the container of each connection that names it, and checks the leases.

use std::collections::{BTreeMap, HashMap};
use std::net::SocketAddr;
use std::sync::{Arc, MutexGuard, PoisonError};

use futures::future::BoxFuture;
use libprocess::http::Principal;
use libprocess::{Context, Pid, Upid};
use mesos_api::v1::ContainerId;
use mesos_containerizer_api::Containerizer;
use mesos_daemon::security::gate::{Caller, Executors, Gate, SenderLease};
use mesos_workload::{Executor, Link};
use tokio::sync::Mutex;
use tracing::warn;

use crate::os;
use crate::process::AgentProcess;

/// The container of each connection that names a sender's address, by that address.
#[derive(Default)]
pub(crate) struct Senders(std::sync::Mutex<HashMap<SocketAddr, Vec<String>>>);

/// Returns the claims that identify an executor.
pub(crate) fn claims(framework: &str, executor: &str, container: &ContainerId) -> BTreeMap<String, String> {
    let all = [("fid", framework), ("eid", executor), ("cid", &container.value)];
    all.into_iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
}

impl AgentProcess {
    /// Lets the agent's gate recognize its executors, and reach those that it has recovered.
    pub(crate) fn introduce_executors(&self, cx: &Context<Self>) {
        let Some(gate) = Gate::of(cx.node()) else { return };
        let containerizer = Arc::clone(&self.containerizer);
        gate.accept_executors(Arc::new(Finder { agent: cx.pid(), containerizer, search: Arc::default() }));
        for executor in self.workload.frameworks().values().flat_map(|it| it.executors.values()) {
            if let Link::Pid(pid) = &executor.link
                && let Ok(pid) = pid.parse::<Upid>()
            {
                gate.expect_plain(pid.address());
            }
        }
    }
}

impl Senders {
    /// Returns whether a message from `sender` cannot have come from another container than the executor's.
    pub(crate) fn may_act_as(&self, sender: &Upid, executor: &Executor) -> bool {
        let is_own = |container: &String| *container == executor.container_id.value;
        let may = self.leases().get(&sender.address()).into_iter().flatten().all(is_own);
        if !may {
            warn!(%sender, executor = executor.id(), "ignoring a message from another executor's container");
        }
        may
    }

    fn leases(&self) -> MutexGuard<'_, HashMap<SocketAddr, Vec<String>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn release(&self, sender: SocketAddr, container: &str) {
        let mut leases = self.leases();
        let Some(containers) = leases.get_mut(&sender) else { return };
        if let Some(position) = containers.iter().position(|it| it == container) {
            containers.swap_remove(position);
        }
        if containers.is_empty() {
            leases.remove(&sender);
        }
    }
}

/// An entry of [`Senders`]. Its release reaches the agent after the messages of its connection.
struct Lease {
    agent: Pid<AgentProcess>,
    sender: SocketAddr,
    container: String,
}

impl Drop for Lease {
    fn drop(&mut self) {
        let (sender, container) = (self.sender, std::mem::take(&mut self.container));
        self.agent.tell(move |agent, _cx| agent.setup.identity.senders.release(sender, &container));
    }
}

#[derive(Clone)]
struct Finder {
    agent: Pid<AgentProcess>,
    containerizer: Arc<dyn Containerizer>,
    /// Held while other network namespaces are searched, which any stranger can cause.
    search: Arc<Mutex<()>>,
}

impl Finder {
    async fn process_of(&self, caller: &Arc<Caller>) -> Option<u32> {
        let turn = match caller.socket {
            Some(_) => None,
            None => Some(Arc::clone(&self.search).lock_owned().await),
        };
        let caller = Arc::clone(caller);
        let found = self.agent.node().run_blocking(move || {
            let _turn = turn;
            os::process_of(&caller)
        });
        found.await.ok()?
    }

    /// The tasks of a group run in nested containers, and are not their executor.
    async fn root_container_of(&self, process: u32) -> Option<ContainerId> {
        self.containerizer.container_of_process(process).await.ok()?.filter(|it| it.parent.is_none())
    }

    async fn principal(self, caller: Arc<Caller>) -> Option<Principal> {
        let container = self.root_container_of(self.process_of(&caller).await?).await?;
        let found = self.agent.ask(move |agent, _cx| {
            let (_, executor) = agent.workload.executor_in(&container.value)?;
            Some(Principal {
                value: None,
                claims: claims(&executor.framework_id.value, executor.id(), &container),
            })
        });
        found.await.ok()?
    }

    async fn lease(self, caller: Arc<Caller>, sender: SocketAddr) -> Option<SenderLease> {
        let process = self.process_of(&caller).await?;
        let container = self.root_container_of(process).await?;
        let listener = self.agent.node().run_blocking(move || os::listener_of(&caller, process, sender));
        if self.root_container_of(listener.await.ok()??).await? != container {
            return None;
        }
        // It exists first, so that it is released even if this future is dropped.
        let lease = Lease { agent: self.agent.clone(), sender, container: container.value.clone() };
        let recorded = self.agent.ask(move |agent, _cx| {
            let is_executor = agent.workload.executor_in(&container.value).is_some();
            agent.setup.identity.senders.leases().entry(sender).or_default().push(container.value);
            is_executor
        });
        recorded.await.ok()?.then(|| Arc::new(lease) as SenderLease)
    }
}

impl Executors for Finder {
    fn identify(&self, caller: Arc<Caller>) -> BoxFuture<'static, Option<Principal>> {
        // The gate may poll this only once in a while.
        let found = self.agent.node().run(self.clone().principal(caller));
        Box::pin(async move { found.await.ok()? })
    }

    fn admit(&self, caller: Arc<Caller>, sender: SocketAddr) -> BoxFuture<'static, Option<SenderLease>> {
        Box::pin(self.clone().lease(caller, sender))
    }
}

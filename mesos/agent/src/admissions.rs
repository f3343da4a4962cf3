//! Asks the master before a volume is created or grown, because only it knows all names and quotas.

use std::collections::BTreeMap;
use std::time::Duration;

use libprocess::{Context, Future, Pid, Promise, Upid};
use mesos_api::ext::v1::admit_volume_message::Volume;
use mesos_api::ext::v1::{AdmitVolumeMessage, StorageResponse, VolumeAdmittedMessage};
use mesos_resource_provider::storage::RequestError;
use mesos_storage::disks::{size, volume_id};
use mesos_workload::Phase;
use rand::RngExt;

use crate::claims::PROBE;
use crate::process::AgentProcess;

/// How long to wait for the master's response, and for a provider to report a new volume.
const TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// The changes in progress, by request. They are sent again to each new master.
#[derive(Default)]
pub(crate) struct Admissions {
    /// Whether the current master has responded to the probe.
    pub(crate) is_supported: bool,
    requests: BTreeMap<u64, Admission>,
}

struct Admission {
    volume: Volume,
    /// The master's rejection, if any.
    response: Option<Promise<Option<String>>>,
}

/// Makes a provider's `call` if the master admits the volume. It continues if the returned future is dropped.
pub(crate) fn admitted(
    agent: &Pid<AgentProcess>,
    volume: Volume,
    call: impl std::future::Future<Output = Result<StorageResponse, RequestError>> + Send + 'static,
) -> Future<Result<StorageResponse, RequestError>> {
    let (node, agent) = (agent.node().clone(), agent.clone());
    node.run(async move {
        let unavailable = || {
            let text = "the master, which checks the volume's name and quota, did not respond";
            RequestError::Unavailable(text.to_owned())
        };
        let (request, rejection) =
            agent.ask(|agent, cx| agent.admit(cx, volume)).await.map_err(|_| unavailable())?;
        let response = match agent.node().clock().timeout(TIMEOUT, rejection).await {
            Some(Ok(None)) => call.await,
            Some(Ok(Some(reason))) => Err(RequestError::Conflict(reason)),
            _ => Err(unavailable()),
        };
        if let Ok(response) = &response {
            agent.node().clock().timeout(TIMEOUT, until_reported(&agent, response)).await;
        }
        agent.tell(move |agent, cx| agent.release(cx, request));
        response
    })
}

/// Waits until the agent has the changed volume, and has thus reported it to the master.
async fn until_reported(agent: &Pid<AgentProcess>, response: &StorageResponse) {
    let Some(volume) = &response.volume else { return };
    loop {
        let (id, bytes) = (volume.id.clone(), volume.bytes());
        let is_reported = agent.ask(move |agent, _cx| {
            let total = agent.workload.total_with_providers();
            total.iter().any(|disk| volume_id(disk) == id.as_deref() && size(disk) >= bytes)
        });
        if is_reported.await.unwrap_or(true) || agent.node().clock().sleep(POLL_INTERVAL).await.is_err() {
            return;
        }
    }
}

impl AgentProcess {
    fn admit(&mut self, cx: &Context<Self>, volume: Volume) -> (u64, Future<Option<String>>) {
        // A random number cannot match the response to a request from before a restart.
        let request = self.rng.random_range(PROBE + 1..=u64::MAX);
        let (promise, rejection) = Promise::pair();
        self.admissions.requests.insert(request, Admission { volume, response: Some(promise) });
        self.send_admission(cx, request);
        (request, rejection)
    }

    pub(crate) fn send_admissions(&mut self, cx: &Context<Self>) {
        for request in self.admissions.requests.keys().copied().collect::<Vec<_>>() {
            self.send_admission(cx, request);
        }
    }

    fn send_admission(&mut self, cx: &Context<Self>, request: u64) {
        let is_registered = self.workload.phase() == Phase::Running;
        let Some(admission) = self.admissions.requests.get_mut(&request).filter(|_| is_registered) else {
            return;
        };
        if !self.admissions.is_supported {
            return admission.response.take().into_iter().for_each(|promise| promise.set(None));
        }
        let message = AdmitVolumeMessage { request, volume: Some(admission.volume.clone()) };
        self.send_to_master(cx, &message);
    }

    fn release(&mut self, cx: &Context<Self>, request: u64) {
        self.admissions.requests.remove(&request);
        if self.admissions.is_supported {
            self.send_to_master(cx, &AdmitVolumeMessage { request, volume: None });
        }
    }

    pub(crate) fn volume_admitted(&mut self, from: &Upid, message: VolumeAdmittedMessage) {
        if !self.is_leader(from) {
            return;
        }
        self.admissions.is_supported = true;
        let admission = self.admissions.requests.get_mut(&message.request);
        if let Some(promise) = admission.and_then(|admission| admission.response.take()) {
            promise.set(message.rejection);
        }
    }
}

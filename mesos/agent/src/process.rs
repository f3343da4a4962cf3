//! The agent's actor, which drives the model.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use libprocess::Logging;
use libprocess::{Context, Process, TaskHandle, Time, Upid};
use mesos_auth::Authorizer;
use mesos_containerizer_api::Containerizer;
use mesos_coordination::{Leader, MasterDetector};
use mesos_daemon::files::Files;
use mesos_daemon::stream::EventStream;
use mesos_modules::Extensions;
use mesos_resource_provider::{DiskProfiles, ExternalVolumes, LocalProviders, Manager};
use mesos_workload::registration::{self, Registration};
use mesos_workload::{Effect, Input, Phase, Workload};
use rand::rngs::Xoshiro256PlusPlus;
use stout::error::chain;
use tokio::sync::watch;
use tracing::{error, info};

use crate::access::Identity;
use crate::checkpoints::Checkpoints;
use crate::claims::Claims;
use crate::connectivity::Connectivity;
use crate::executor_environment::HostFiles;
use crate::flags::AgentFlags;
use crate::gc::GarbageCollector;
use crate::job_queues::JobQueues;
use crate::metrics::Metrics;
use crate::os::LocalVolumes;
use crate::os::Provisioner;
use crate::runs::RunJob;
use crate::secret_store::SecretStore;
use crate::task_status::Annotation;
use crate::updates::{UpdateEvent, Updates};
use crate::volumes::StorageLayouts;

/// The prefix of an agent's process ID.
pub(crate) const AGENT_ID_PREFIX: &str = "slave";

/// The rate limit of `/monitor/statistics`: this many responses per `STATISTICS_PERIOD`.
const STATISTICS_MAX: usize = 2;
const STATISTICS_PERIOD: Duration = Duration::from_secs(1);

/// Configuration and components that do not change while the agent runs.
pub(crate) struct Setup {
    /// The flags, with the defaults of this host.
    pub(crate) flags: AgentFlags,
    /// The default isolation that this host cannot enforce, and why.
    pub(crate) unenforced: Option<String>,
    pub(crate) authorizer: Arc<dyn Authorizer>,
    pub(crate) identity: Identity,
    pub(crate) detector: Arc<dyn MasterDetector>,
    pub(crate) files: Files,
    pub(crate) logging: Logging,
    /// The image provisioner, if image support is enabled.
    pub(crate) provisioner: Option<Provisioner>,
    pub(crate) version: String,
    pub(crate) started: Time,
    pub(crate) is_simulated: bool,
    /// The local resource providers, if `--resource_provider_config_dir` or `--local_volumes` is set.
    pub(crate) local_providers: Option<LocalProviders>,
    /// The plugins for external volumes, if `--csi_plugin_config_dir` is set.
    pub(crate) external_volumes: Option<ExternalVolumes>,
    /// The disk profiles for storage providers.
    pub(crate) profiles: DiskProfiles,
    /// Modules such as hooks, the secret resolver and the resource estimator.
    pub(crate) extensions: Extensions,
    /// The resolver of secrets under the secure profile, unless a module is one.
    pub(crate) secret_store: Option<Arc<SecretStore>>,
    pub(crate) host_files: HostFiles,
    /// Held while containers are frozen. Two volumes can share a container, which one snapshot must not thaw for both.
    pub(crate) freezing: Arc<tokio::sync::Mutex<()>>,
}

/// The agent's actor. It owns the model, feeds it inputs and executes the resulting effects.
pub(crate) struct AgentProcess {
    pub(crate) setup: Arc<Setup>,
    pub(crate) workload: Workload,
    /// Randomizes delays so that agents do not all contact the master at once.
    pub(crate) rng: Xoshiro256PlusPlus,
    pub(crate) containerizer: Arc<dyn Containerizer>,
    pub(crate) checkpoints: Checkpoints,
    pub(crate) updates: Updates,
    pub(crate) gc: GarbageCollector,
    pub(crate) disks: crate::disk_watch::DiskWatch,
    /// The sandboxes that `/files` has in memory, oldest first.
    pub(crate) attached: VecDeque<crate::sandbox::Attached>,
    pub(crate) metrics: Option<Metrics>,
    pub(crate) leader: Option<Leader>,
    pub(crate) registration: Registration,
    /// The timer or authentication that the registration waits for.
    pub(crate) registration_task: Option<TaskHandle>,
    pub(crate) connectivity: Connectivity,
    /// Event streams of executors.
    pub(crate) connections: HashMap<u64, EventStream>,
    pub(crate) next_connection: u64,
    /// Per-run queues of jobs: checkpointing, launching and updating resources.
    pub(crate) runs: JobQueues<String, RunJob>,
    /// Per-executor queues of status updates that are waiting for their container status.
    pub(crate) annotations: JobQueues<(String, String), Annotation>,
    /// Effects from recovery, executed when the actor starts.
    pub(crate) initial_effects: Vec<Effect>,
    pub(crate) pending_inputs: VecDeque<Input>,
    pub(crate) stepping: bool,
    /// The times at which `/monitor/statistics` responses were or will be sent.
    pub(crate) statistics: VecDeque<Time>,
    /// Whether recovery, including the wait for executors, has finished.
    pub(crate) recovered: bool,
    /// The resource provider manager. Set when the actor starts.
    pub(crate) providers: Option<Manager>,
    /// The built-in CSI plugin, if `--local_volumes` is set.
    pub(crate) local_volumes: Option<LocalVolumes>,
    pub(crate) storage_layouts: StorageLayouts,
    pub(crate) volume_locks: crate::volume_locks::VolumeLocks,
    pub(crate) claims: Claims,
    pub(crate) health: crate::health::Health,
    pub(crate) admissions: crate::admissions::Admissions,
    pub(crate) latest_destroy: crate::latest_destroy::LatestDestroy,
    /// Publishes the agent's ID once it has registered.
    pub(crate) registered_id: watch::Sender<Option<String>>,
    /// Publishes the outcome when the agent exits.
    pub(crate) finished: watch::Sender<Option<Result<(), String>>>,
}

impl Process for AgentProcess {
    const ID_PREFIX: &'static str = AGENT_ID_PREFIX;

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.introduce_executors(cx);
        crate::v0::install(cx);
        crate::http::install(cx, Arc::new(self.setup.flags.network.clone()));
        self.start_manager(cx);
        self.start_external_volumes(cx);
        self.start_oversubscription(cx);
        self.updates.report_to(cx.pid());
        self.gc.consult(cx.pid());
        self.watch_disks(cx);
        self.serve_old_sandboxes();
        self.ensure_latest_destroy(cx);
        if !self.setup.is_simulated {
            self.start_probe(cx);
        }
        let metrics = self.metrics.insert(Metrics::start(cx.node().metrics(), &cx.pid(), self.setup.started));
        metrics.add_process_gauges(cx.node(), &self.setup.flags.work_dir);
        if self.setup.provisioner.is_none() {
            metrics.add_provisioner_counters(cx.node().metrics());
        }
        info!(pid = %cx.upid(), "agent started");
        for effect in std::mem::take(&mut self.initial_effects) {
            self.perform(cx, effect);
        }
        let mut effects = Vec::new();
        let waiting = self.workload.reconnect(&mut effects);
        for effect in effects {
            self.perform(cx, effect);
        }
        if !waiting {
            self.finish_recovery(cx);
        }
    }

    fn exited(&mut self, cx: &mut Context<Self>, pid: &Upid) {
        if self.leader.as_ref().is_some_and(|leader| leader.pid == *pid) {
            self.step_registration(cx, registration::Input::LinkBroken);
        }
    }

    fn finalize(&mut self, cx: &mut Context<Self>) {
        self.connections.values().for_each(EventStream::close);
        self.updates.terminate();
        self.checkpoints.terminate();
        self.gc.terminate();
        self.health.stop_probe();
        self.stop_providers(cx);
        self.publish_outcome(Ok(()));
    }
}

impl AgentProcess {
    /// Applies an input to the model and executes the resulting effects.
    ///
    /// Inputs that effects produce synchronously are queued and applied afterward.
    pub(crate) fn step(&mut self, cx: &mut Context<Self>, input: Input) {
        self.pending_inputs.push_back(input);
        if std::mem::replace(&mut self.stepping, true) {
            return;
        }
        let mut effects = Vec::new();
        while let Some(input) = self.pending_inputs.pop_front() {
            let recovering = self.workload.phase() == Phase::Recovering;
            self.workload.apply(input, cx.now(), &mut effects);
            for effect in effects.drain(..) {
                self.perform(cx, effect);
            }
            if recovering && self.workload.phase() != Phase::Recovering {
                self.finish_recovery(cx);
            }
        }
        self.stepping = false;
    }

    /// Handles an event from the status update manager.
    pub(crate) fn update_event(&mut self, cx: &mut Context<Self>, event: UpdateEvent) {
        match event {
            UpdateEvent::Accepted(key, uuid) => {
                self.step(cx, Input::Accepted { framework: key.framework_id(), task: key.task_id(), uuid });
            }
            UpdateEvent::Forward(update) => self.forward(cx, *update),
            UpdateEvent::Acknowledged(key, finished) => {
                let (framework, task) = (key.framework_id(), key.task_id());
                self.step(cx, Input::Acknowledged { framework, task, finished });
            }
        }
    }

    /// Finishes recovery once executors have reregistered or timed out, and starts master detection.
    fn finish_recovery(&mut self, cx: &mut Context<Self>) {
        if std::mem::replace(&mut self.recovered, true) {
            return;
        }
        info!("finished recovery");
        if let Some(metrics) = &mut self.metrics {
            metrics.recovered(cx.node().metrics(), cx.now() - self.setup.started);
        }
        crate::recovery::checkpoint_boot_id(cx);
        if self.workload.phase() == Phase::Terminating {
            return;
        }
        if self.setup.flags.recover == "drain" {
            self.step(cx, Input::Evacuate);
            // An agent that never registered, or has nothing to report, must not join the cluster.
            if self.workload.frameworks().is_empty() {
                return;
            }
        }
        let pid = cx.pid();
        self.setup.detector.watch(Box::new(move |detected| {
            pid.tell(move |agent, cx| match detected {
                Ok(leader) => agent.detected(cx, leader),
                Err(error) => agent.exit(cx, chain(&error)),
            });
        }));
    }

    /// Returns how long to delay a `/monitor/statistics` request. The endpoint is rate limited because
    /// collecting statistics is expensive.
    pub(crate) fn statistics_wait(&mut self, now: Time) -> Duration {
        let mut at = now;
        if self.statistics.len() >= STATISTICS_MAX
            && let Some(earlier) = self.statistics.pop_front()
        {
            at = at.max(earlier + STATISTICS_PERIOD);
        }
        self.statistics.push_back(at);
        at - now
    }

    /// Stops the agent with a fatal error, and reports the reason to its handle.
    pub(crate) fn exit(&mut self, cx: &mut Context<Self>, reason: String) {
        error!(%reason, "agent is exiting after a fatal error");
        self.publish_outcome(Err(reason.clone()));
        cx.fail(reason);
    }

    /// Stops the agent after a completed shutdown.
    pub(crate) fn finish(&mut self, cx: &mut Context<Self>) {
        info!("shutdown complete");
        self.publish_outcome(Ok(()));
        cx.terminate();
    }

    /// Publishes the agent's outcome. Only the first call has an effect.
    fn publish_outcome(&self, outcome: Result<(), String>) {
        self.finished.send_if_modified(|current| {
            let first = current.is_none();
            current.get_or_insert(outcome);
            first
        });
    }
}

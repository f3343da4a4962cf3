//! Executes the effects of the registration's state machine.

use std::time::Duration;

use libprocess::{Context, Future, TaskHandle, Upid};
use mesos_api::internal::{PongSlaveMessage, ShutdownMessage, UnregisterSlaveMessage};
use mesos_api::v1::{AgentId, master_info};
use mesos_auth::cram_md5;
use mesos_coordination::Leader;
use mesos_workload::registration::{
    AuthenticationBackoff, Confirmation, Delay, Effect, Input, Options, Registration,
};
use mesos_workload::{File, RegistrationMessage, Workload, records};
use rand::RngExt;
use stout::error::chain;
use tracing::{debug, error, info, warn};

use crate::disk;
use crate::process::{AgentProcess, Setup};

/// The delay before retrying a failed checkpoint of the agent ID.
const WRITE_RETRY_WAIT: Duration = Duration::from_secs(1);

/// Returns the registration of an agent that has recovered `workload`.
pub(crate) fn new(setup: &Setup, workload: &Workload) -> Registration {
    let flags = &setup.flags;
    let authentication = setup.identity.credential.is_some().then(|| {
        AuthenticationBackoff::new(
            flags.authentication_timeout_min,
            flags.authentication_timeout_max,
            flags.authentication_backoff_factor,
        )
    });
    Registration::new(Options { backoff_factor: flags.registration_backoff_factor, authentication }, workload)
}

/// Returns the address of the leading master as it changes, for components that send it HTTP requests.
pub(crate) fn watch_leader(
    detector: &dyn mesos_coordination::MasterDetector,
) -> tokio::sync::watch::Receiver<Option<std::net::SocketAddr>> {
    let (sender, leader) = tokio::sync::watch::channel(None);
    detector.watch(Box::new(move |leader| {
        sender.send_replace(leader.ok().flatten().map(|leader| leader.pid.address()));
    }));
    leader
}

impl AgentProcess {
    /// Applies an input to the registration and executes the resulting effects.
    pub(crate) fn step_registration(&mut self, cx: &mut Context<Self>, input: Input) {
        let mut effects = Vec::new();
        self.registration.apply(input, &mut effects);
        for effect in effects {
            self.perform_registration(cx, effect);
        }
    }

    fn perform_registration(&mut self, cx: &mut Context<Self>, effect: Effect) {
        match effect {
            Effect::Wait(delay) => {
                let delay = match delay {
                    Delay::Exactly(delay) => delay,
                    Delay::UpTo(limit) => limit.mul_f64(self.rng.random()),
                };
                let timer = cx.spawn_timer(delay, |agent, cx| agent.step_registration(cx, Input::Elapsed));
                self.replace_registration_task(Some(timer));
            }
            Effect::Authenticate(timeout) => {
                let authentication = self.authenticate(cx, timeout);
                self.replace_registration_task(authentication);
            }
            Effect::Cancel => self.replace_registration_task(None),
            Effect::Relink => {
                if let Some(leader) = &self.leader {
                    cx.relink(&leader.pid);
                }
            }
            Effect::Request => self.request_registration(cx),
            Effect::Checkpoint(id) => self.write_info(cx, id),
            Effect::Connect(id) => self.connect(cx, id),
            Effect::Disconnect => self.disconnect(cx),
            Effect::WatchNetwork => self.watch_connectivity(cx),
            Effect::Deliver(input) => self.step_in_order(cx, *input),
            Effect::Unregister(slave_id) => self.send_to_master(cx, &UnregisterSlaveMessage { slave_id }),
            Effect::Shutdown => self.step(cx, mesos_workload::Input::Shutdown),
            Effect::Log(text) => warn!("{text}"),
        }
    }

    fn replace_registration_task(&mut self, task: Option<TaskHandle>) {
        if let Some(previous) = std::mem::replace(&mut self.registration_task, task) {
            previous.cancel();
        }
    }

    /// Handles a change or loss of the leader.
    pub(crate) fn detected(&mut self, cx: &mut Context<Self>, leader: Option<Leader>) {
        self.leader = leader;
        self.health.forget_master();
        let Some(leader) = &self.leader else {
            info!("no leading master detected");
            return self.step_registration(cx, Input::LeaderLost);
        };
        info!(master = %leader.pid, "detected a master");
        if self.workload.is_reconfigured() && !supports_agent_update(leader) {
            if let Err(error) = self.workload.undo_reconfiguration() {
                return self.exit(cx, error.to_string());
            }
            warn!("keeping the previously detected resources, because the master cannot update an agent");
        }
        self.step_registration(cx, Input::LeaderElected);
    }

    /// Registers with the same leader again.
    pub(crate) fn reregister(&mut self, cx: &mut Context<Self>) {
        self.step_registration(cx, Input::Restart);
    }

    /// Unregisters from the master permanently and shuts down all executors.
    pub(crate) fn leave(&mut self, cx: &mut Context<Self>) {
        self.step_registration(cx, Input::Leave);
    }

    pub(crate) fn confirmed(&mut self, cx: &mut Context<Self>, from: &Upid, confirmation: Confirmation) {
        if self.is_leader(from) {
            self.step_registration(cx, Input::Confirmed(confirmation));
        }
    }

    pub(crate) fn pinged(&mut self, cx: &mut Context<Self>, from: &Upid, connected: bool) {
        // Respond even while recovering or shutting down, so that the master sees that the agent is alive.
        cx.send(from, &PongSlaveMessage {});
        if self.leader.as_ref().is_some_and(|leader| leader.pid.address() == from.address()) {
            self.step_registration(cx, Input::Ping { connected });
        }
    }

    pub(crate) fn handle_shutdown(&mut self, cx: &mut Context<Self>, from: &Upid, message: ShutdownMessage) {
        if self.is_leader(from) {
            let reason = message.message.unwrap_or_else(|| "no reason given".to_owned());
            warn!(master = %from, %reason, "shutting down at the master's request");
            self.updates.pause();
            self.step_registration(cx, Input::Shutdown);
        }
    }

    fn authenticate(&self, cx: &mut Context<Self>, timeout: Duration) -> Option<TaskHandle> {
        let credential = self.setup.identity.credential.clone()?;
        let master = self.leader.as_ref()?.pid.clone();
        debug!(%master, principal = credential.principal, "authenticating");
        let outcome = cram_md5::authenticate(cx.node(), &master, cx.upid(), credential);
        let outcome = outcome.then(Some).after(cx.node().clock(), timeout, |late| {
            late.discard();
            Future::ready(None)
        });
        Some(cx.spawn(outcome, move |agent, cx, outcome| {
            let (input, error) = match outcome {
                Ok(Some(true)) => {
                    info!(%master, "authenticated with the master");
                    return agent.step_registration(cx, Input::Authenticated);
                }
                Ok(Some(false)) => {
                    let reason = format!("master {master} rejected the credential in --credential");
                    return agent.exit(cx, format!("authentication failed: {reason}"));
                }
                Ok(None) => (Input::AuthenticationTimedOut, format!("no response within {timeout:?}")),
                Err(error) => (Input::AuthenticationFailed, chain(&error)),
            };
            warn!(%master, %error, "failed to authenticate; retrying");
            agent.step_registration(cx, input);
        }))
    }

    fn request_registration(&mut self, cx: &mut Context<Self>) {
        let Some(master) = self.leader.as_ref().map(|leader| leader.pid.clone()) else { return };
        debug!(%master, "registering");
        cx.link(&master);
        self.probe_claims(cx, &master);
        match self.workload.registration(&self.setup.version) {
            RegistrationMessage::Register(message) => self.send_announced(cx, &master, &*message),
            RegistrationMessage::Reregister(message) => self.send_announced(cx, &master, &*message),
        }
    }

    fn write_info(&mut self, cx: &mut Context<Self>, id: AgentId) {
        let layout = self.workload.layout().clone();
        let mut info = self.workload.info().clone();
        info.id = Some(id.clone());
        let ip = records::agent_ip(&layout, &id.value, self.workload.options());
        let files: Vec<File> = records::agent(&layout, &info).into_iter().chain([ip]).collect();
        let links = [(layout.latest_agent(), layout.agent_meta(&id.value))];
        let work = move || {
            disk::write_files(&files)?;
            disk::make_links(&links)
        };
        cx.run_blocking(work, move |agent, cx, written| match written {
            Ok(()) => agent.step_registration(cx, Input::Checkpointed(id)),
            Err(error) => {
                error!(reason = %chain(&error), "failed to checkpoint the agent info; retrying before accepting tasks");
                cx.delay(WRITE_RETRY_WAIT, |agent, cx| agent.step_registration(cx, Input::CheckpointFailed));
            }
        });
    }

    fn connect(&mut self, cx: &mut Context<Self>, id: AgentId) {
        let is_new = self.workload.info().id.is_none();
        self.step(cx, mesos_workload::Input::Registered(id.clone()));
        info!(%id, "registered with the master");
        self.updates.resume();
        if is_new {
            self.open_registry(cx, &id, false);
        }
        self.start_local_providers(cx, &id);
        self.send_claims(cx);
        self.send_admissions(cx);
        let id = Some(id.value);
        self.registered_id.send_if_modified(|known| std::mem::replace(known, id.clone()) != id);
    }

    fn disconnect(&mut self, cx: &mut Context<Self>) {
        self.step(cx, mesos_workload::Input::Disconnected);
        self.updates.pause();
        self.connectivity.stop();
        self.health.forget_master();
        self.latest_destroy.drop_held();
        self.claims.is_supported = false;
        self.admissions.is_supported = false;
    }
}

/// Returns whether a master accepts an agent whose configuration changed. A master with unknown capabilities
/// is assumed to.
fn supports_agent_update(leader: &Leader) -> bool {
    use master_info::capability::Type;
    let Some(info) = &leader.info else {
        warn!(
            "the agent's configuration has changed, but the master's capabilities are unknown; assuming \
             that it has AGENT_UPDATE"
        );
        return true;
    };
    info.capabilities.iter().any(|capability| capability.r#type() == Type::AgentUpdate)
}

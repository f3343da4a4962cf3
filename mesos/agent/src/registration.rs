//! Registration with the master, and detection of a lost master.

use std::time::Duration;

use libprocess::{Context, Future, Upid};
use mesos_api::internal::{
    MasterSlaveConnection, PongSlaveMessage, ReconcileTasksMessage, ShutdownMessage, SlaveRegisteredMessage,
    SlaveReregisteredMessage,
};
use mesos_api::v1::{AgentId, master_info};
use mesos_auth::cram_md5;
use mesos_coordination::Leader;
use mesos_workload::{File, Input, Phase, records};
use rand::RngExt;
use stout::Backoff;
use stout::error::chain;
use tracing::{debug, error, info, warn};

use crate::process::{AgentProcess, RegistrationStatus};
use crate::{AgentFlags, disk};

/// The maximum delay between registration attempts.
const REGISTRATION_WAIT_MAX: Duration = Duration::from_secs(60);

/// The minimum of the initial backoff limit, so that a small backoff factor cannot flood the master.
const REGISTRATION_WAIT_MIN: Duration = Duration::from_millis(500);

/// The ping timeout to use if the master does not specify one.
const PING_TIMEOUT: Duration = Duration::from_secs(75);

/// The delay before retrying a failed checkpoint of the agent ID.
const WRITE_RETRY_WAIT: Duration = Duration::from_secs(1);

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
    /// Restarts registration after a leader change or loss, or to reregister with the same leader.
    pub(crate) fn detected(&mut self, cx: &mut Context<Self>, leader: Option<Leader>) {
        self.step(cx, Input::Disconnected);
        self.updates.pause();
        self.cancel_timers();
        self.registration.confirmed = None;
        self.registration.waiting.clear();
        self.latest_destroy.drop_held();
        self.registration.status = RegistrationStatus::NotRequested;
        self.registration.authenticated = self.setup.identity.credential.is_none();
        self.registration.needs_new_connection = self.registration.generation > 0;
        self.registration.generation += 1;
        self.claims.is_supported = false;
        self.admissions.is_supported = false;
        self.leader = leader;
        let Some(leader) = &self.leader else {
            info!("no leading master detected");
            return;
        };
        info!(master = %leader.pid, "detected a master");
        if self.workload.phase() == Phase::Terminating {
            return;
        }
        if self.setup.changed && !supports_agent_update(leader) {
            self.exit(
                cx,
                "the agent's configuration has changed, but the detected master lacks the AGENT_UPDATE \
                 capability; upgrade the masters to 1.5, or restart the agent with its previous flags"
                    .to_owned(),
            );
            return;
        }
        let factor = self.setup.flags.registration_backoff_factor;
        let first = factor.saturating_mul(2).max(REGISTRATION_WAIT_MIN);
        self.registration.backoff = Backoff::new(first, REGISTRATION_WAIT_MAX);
        // Add jitter so that agents do not all register at once.
        let wait = factor.mul_f64(self.rng.random());
        self.registration.timer = Some(cx.delay(wait, |agent, cx| agent.register(cx)));
        self.watch_connectivity(cx);
    }

    fn cancel_timers(&mut self) {
        self.connectivity.stop();
        for timer in [self.registration.timer.take(), self.registration.ping.take()].into_iter().flatten() {
            timer.cancel();
        }
    }

    fn register(&mut self, cx: &mut Context<Self>) {
        self.registration.timer = None;
        let Some(leader) = self.leader.clone() else { return };
        if self.workload.phase() != Phase::Disconnected {
            return;
        }
        if std::mem::take(&mut self.registration.needs_new_connection) {
            cx.relink(&leader.pid);
        }
        if !self.registration.authenticated {
            self.authenticate(cx, &leader.pid, AuthenticationBackoff::new(&self.setup.flags));
            return;
        }
        debug!(master = %leader.pid, "registering");
        cx.link(&leader.pid);
        self.registration.link_broken = false;
        self.probe_claims(cx, &leader.pid);
        self.registration.status = RegistrationStatus::Awaited;
        match self.workload.registration(&self.setup.version) {
            mesos_workload::Registration::Register(message) => {
                self.send_announced(cx, &leader.pid, &*message)
            }
            mesos_workload::Registration::Reregister(message) => {
                self.send_announced(cx, &leader.pid, &*message)
            }
        }
        let wait = self.registration.backoff.advance().mul_f64(self.rng.random());
        self.registration.timer = Some(cx.delay(wait, |agent, cx| agent.register(cx)));
    }

    /// Authenticates with the master, retrying until it responds.
    fn authenticate(&mut self, cx: &mut Context<Self>, master: &Upid, mut backoff: AuthenticationBackoff) {
        let Some(credential) = self.setup.identity.credential.clone() else { return };
        debug!(%master, principal = credential.principal, "authenticating");
        let (clock, generation, master) = (cx.node().clock(), self.registration.generation, master.clone());
        let outcome = cram_md5::authenticate(cx.node(), &master, cx.upid(), credential);
        let outcome = outcome.then(Some).after(clock, backoff.timeout.current(), |late| {
            late.discard();
            Future::ready(None)
        });
        cx.spawn(outcome, move |agent, cx, outcome| {
            if agent.registration.generation != generation {
                return;
            }
            let error = match outcome {
                Ok(Some(true)) => {
                    info!(%master, "authenticated with the master");
                    agent.registration.authenticated = true;
                    return agent.register(cx);
                }
                Ok(Some(false)) => {
                    let reason = format!("master {master} rejected the credential in --credential");
                    return agent.exit(cx, format!("authentication failed: {reason}"));
                }
                Ok(None) => format!("no response within {:?}", backoff.timeout.advance()),
                Err(error) => chain(&error),
            };
            let wait = backoff.delay.advance().mul_f64(agent.rng.random());
            warn!(%master, %error, ?wait, "failed to authenticate; retrying");
            agent.registration.timer = Some(cx.delay(wait, move |agent, cx| {
                agent.registration.timer = None;
                agent.authenticate(cx, &master, backoff);
            }));
        });
    }

    pub(crate) fn registered(
        &mut self,
        cx: &mut Context<Self>,
        from: &Upid,
        message: SlaveRegisteredMessage,
    ) {
        if self.is_leader(from) {
            self.handle_confirmation(cx, Confirmed::new(message.slave_id, message.connection, Vec::new()));
        }
    }

    pub(crate) fn reregistered(
        &mut self,
        cx: &mut Context<Self>,
        from: &Upid,
        message: SlaveReregisteredMessage,
    ) {
        if self.is_leader(from) {
            self.handle_confirmation(
                cx,
                Confirmed::new(message.slave_id, message.connection, message.reconciliations),
            );
        }
    }

    /// Handles the master's confirmation. The agent ID is checkpointed before the agent acts under it.
    fn handle_confirmation(&mut self, cx: &mut Context<Self>, confirmed: Confirmed) {
        if let Some(timer) = self.registration.timer.take() {
            timer.cancel();
        }
        self.registration.status = RegistrationStatus::Registered(confirmed.id.clone());
        if self.registration.leaving {
            self.unregister(cx);
            return;
        }
        // Keep queued messages on a duplicate confirmation: the master may have sent them after the first
        // one.
        if self.registration.confirmed.as_ref().is_none_or(|earlier| earlier.id != confirmed.id) {
            self.registration.waiting.clear();
            self.registration.confirmed = Some(confirmed);
        }
        if !self.registration.writing {
            self.settle_id(cx);
        }
    }

    /// Continues with the current leader's confirmation once no write is in flight. A previous leader may
    /// have assigned a different ID.
    fn settle_id(&mut self, cx: &mut Context<Self>) {
        self.registration.writing = false;
        let Some(confirmed) = &self.registration.confirmed else { return };
        let id = self.workload.info().id.as_ref().unwrap_or(&confirmed.id).clone();
        if self.registration.written.as_ref() == Some(&id) {
            self.confirmed(cx);
        } else {
            self.write_info(cx, id);
        }
    }

    fn write_info(&mut self, cx: &mut Context<Self>, id: AgentId) {
        self.registration.writing = true;
        self.registration.written = None;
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
            Ok(()) => {
                agent.registration.written = Some(id);
                agent.settle_id(cx);
            }
            Err(error) => {
                error!(reason = %chain(&error), "failed to checkpoint the agent info; retrying before accepting tasks");
                cx.delay(WRITE_RETRY_WAIT, Self::settle_id);
            }
        });
    }

    fn confirmed(&mut self, cx: &mut Context<Self>) {
        let Some(confirmed) = self.registration.confirmed.take() else { return };
        let waiting = std::mem::take(&mut self.registration.waiting);
        let (before, is_new) = (self.workload.phase(), self.workload.info().id.is_none());
        self.registration.ping_timeout = confirmed.ping_timeout;
        self.step(cx, Input::Registered(confirmed.id.clone()));
        if self.workload.phase() == Phase::Running {
            if before != Phase::Running {
                info!(id = %confirmed.id, "registered with the master");
                self.registration.was_prompted = false;
                self.updates.resume();
                if is_new {
                    self.open_registry(cx, &confirmed.id, false);
                }
                self.start_local_providers(cx, &confirmed.id);
                self.send_claims(cx);
                self.send_admissions(cx);
            }
            self.expect_ping(cx);
            self.step(cx, Input::Reconcile(confirmed.reconciliations));
        }
        waiting.into_iter().for_each(|input| self.step_in_order(cx, input));
        self.reregister_if_link_broken(cx);
    }

    /// Does nothing on an unregistered agent, which is already retrying with backoff.
    pub(crate) fn reregister_if_link_broken(&mut self, cx: &mut Context<Self>) {
        if self.registration.link_broken && self.workload.phase() == Phase::Running {
            warn!("lost the connection to the master");
            self.detected(cx, self.leader.clone());
        }
    }

    /// Restarts the ping timer. If it fires, the agent reregisters.
    fn expect_ping(&mut self, cx: &mut Context<Self>) {
        if let Some(timer) = self.registration.ping.take() {
            timer.cancel();
        }
        let id = self.workload.info().id.as_ref().map(|id| id.value.clone());
        self.registered_id.send_if_modified(|known| std::mem::replace(known, id.clone()) != id);
        let wait = self.registration.ping_timeout;
        self.registration.ping = Some(cx.delay(wait, |agent, cx| {
            warn!("no ping from the master within the timeout; reregistering");
            agent.detected(cx, agent.leader.clone());
        }));
        self.watch_connectivity(cx);
    }

    pub(crate) fn pinged(&mut self, cx: &mut Context<Self>, from: &Upid, connected: bool) {
        // Respond even while recovering or shutting down, so that the master sees that the agent is alive.
        cx.send(from, &PongSlaveMessage {});
        let is_leader = self.leader.as_ref().is_some_and(|leader| leader.pid.address() == from.address());
        match self.workload.phase() {
            _ if !is_leader => {}
            Phase::Running if connected => self.expect_ping(cx),
            Phase::Running => {
                info!("the master considers this agent disconnected; reregistering");
                self.detected(cx, self.leader.clone());
            }
            Phase::Disconnected if !connected => self.end_backoff(cx),
            Phase::Disconnected | Phase::Recovering | Phase::Terminating => {}
        }
    }

    /// Registers at once, because the master has shown that it can reach the agent. This happens only once,
    /// so that a slow master still benefits from the backoff.
    fn end_backoff(&mut self, cx: &mut Context<Self>) {
        if self.registration.confirmed.is_none()
            && !std::mem::replace(&mut self.registration.was_prompted, true)
        {
            self.detected(cx, self.leader.clone());
        }
    }

    pub(crate) fn handle_shutdown(&mut self, cx: &mut Context<Self>, from: &Upid, message: ShutdownMessage) {
        if self.is_leader(from) {
            let reason = message.message.unwrap_or_else(|| "no reason given".to_owned());
            warn!(master = %from, %reason, "shutting down at the master's request");
            self.updates.pause();
            self.step(cx, Input::Shutdown);
        }
    }
}

/// The limits of the next attempt to authenticate.
struct AuthenticationBackoff {
    /// Grows only when an attempt times out: a refused connection does not show that the master is slow.
    timeout: Backoff,
    /// The upper limit of the random delay after any failure.
    delay: Backoff,
}

impl AuthenticationBackoff {
    fn new(flags: &AgentFlags) -> Self {
        let first = flags.authentication_timeout_min;
        Self {
            timeout: Backoff::new(first, flags.authentication_timeout_max.max(first)),
            delay: Backoff::new(flags.authentication_backoff_factor, REGISTRATION_WAIT_MAX),
        }
    }
}

/// A master's confirmation that the agent is registered.
#[derive(Debug)]
pub(crate) struct Confirmed {
    id: AgentId,
    ping_timeout: Duration,
    reconciliations: Vec<ReconcileTasksMessage>,
}

impl Confirmed {
    fn new(
        id: AgentId,
        connection: Option<MasterSlaveConnection>,
        reconciliations: Vec<ReconcileTasksMessage>,
    ) -> Self {
        let seconds = connection.and_then(|connection| connection.total_ping_timeout_seconds);
        let timeout = seconds.and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
        Confirmed { id, ping_timeout: timeout.unwrap_or(PING_TIMEOUT), reconciliations }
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

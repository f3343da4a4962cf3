//! The scheduler driver's actor: leader detection, authentication and registration.

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Future, Process, TaskHandle, Upid};
use mesos_api::internal::DeactivateFrameworkMessage;
use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::{FrameworkId, MasterInfo};
use mesos_auth::cram_md5;
use mesos_coordination::{
    AddressDetector, Detected, Group, MasterAddress, MasterDetector, ZooKeeperDetector,
};
use stout::Backoff;
use tracing::{info, warn};

use super::calls::fill_defaults;
use super::{SchedulerConfig, SchedulerEvent, messages};
use crate::lifecycle::Lifecycle;

const SESSION_TIMEOUT: Duration = Duration::from_secs(10);
const RETRY_DELAY_MIN: Duration = Duration::from_millis(100);
const RETRY_DELAY_MAX: Duration = Duration::from_secs(60);

pub(super) struct SchedulerProcess {
    pub(super) config: SchedulerConfig,
    pub(super) lifecycle: Arc<Lifecycle<SchedulerEvent>>,
    pub(super) leader: Option<Upid>,
    pub(super) link: Link,
    /// Whether the settings changed while a registration may have been in flight.
    pub(super) has_unsent_settings: bool,
    group: Option<Group>,
    detector: Option<AddressDetector>,
    reported: Reported,
    aborted: bool,
    /// The authentication or retry in progress.
    attempt: Option<TaskHandle>,
    failures: u32,
}

/// The state of the connection to the leader.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Link {
    Down,
    Authenticated,
    Registered,
}

/// The last connection event that the scheduler received.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reported {
    Nothing,
    Registered,
    Disconnected,
}

impl Process for SchedulerProcess {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        messages::install(cx);
    }

    /// Registers again after a broken connection, because the master then considers the driver disconnected.
    fn exited(&mut self, cx: &mut Context<Self>, pid: &Upid) {
        if self.leader.as_ref() == Some(pid)
            && std::mem::replace(&mut self.link, Link::Down) == Link::Registered
        {
            warn!(master = %pid, "lost the connection to the master");
            self.register(cx);
        }
    }

    fn finalize(&mut self, _: &mut Context<Self>) {
        drop(self.group.as_ref().map(Group::leave));
    }
}

impl SchedulerProcess {
    pub(super) fn new(mut config: SchedulerConfig, lifecycle: Arc<Lifecycle<SchedulerEvent>>) -> Self {
        fill_defaults(&mut config.framework);
        Self {
            config,
            lifecycle,
            leader: None,
            link: Link::Down,
            has_unsent_settings: false,
            group: None,
            detector: None,
            reported: Reported::Nothing,
            aborted: false,
            attempt: None,
            failures: 0,
        }
    }

    pub(super) fn detect(&mut self, cx: &mut Context<Self>, master: MasterAddress) {
        let pid = cx.pid();
        let notify = Box::new(move |detected| pid.tell(|process, cx| process.detected(cx, detected)));
        match master {
            MasterAddress::ZooKeeper(url) => {
                let group = self.group.insert(Group::start(cx.node(), url.clone(), SESSION_TIMEOUT));
                ZooKeeperDetector::new(group.clone(), &url).watch(notify);
            }
            MasterAddress::Standalone(address) => {
                let node = cx.node().clone();
                cx.spawn(
                    async move { AddressDetector::start(&node, &address).await },
                    |process, cx, found| match found {
                        Ok(detector) => process.detector.insert(detector).watch(notify),
                        Err(error) => process.detected(cx, Err(error)),
                    },
                );
            }
        }
    }

    fn detected(&mut self, cx: &mut Context<Self>, detected: Detected) {
        self.leader = match detected {
            Ok(leader) => leader.map(|leader| leader.pid),
            Err(error) => return self.fail(cx, format!("Failed to detect a master: {error}")),
        };
        match &self.leader {
            Some(master) => info!(%master, "detected a master"),
            None => info!("no master is elected"),
        }
        if self.reported == Reported::Registered {
            self.reported = Reported::Disconnected;
            self.lifecycle.push(SchedulerEvent::Disconnected, None);
        }
        (self.link, self.failures) = (Link::Down, 0);
        self.register(cx);
    }

    fn cancel_attempt(&mut self) {
        if let Some(attempt) = self.attempt.take() {
            attempt.cancel();
        }
    }

    fn register(&mut self, cx: &mut Context<Self>) {
        self.cancel_attempt();
        let Some(master) = self.leader.clone().filter(|_| !self.aborted) else { return };
        cx.link(&master);
        if let (Some(credential), Link::Down) = (&self.config.credential, self.link) {
            let outcome = cram_md5::authenticate(cx.node(), &master, cx.upid(), credential.clone());
            return self.await_authentication(cx, outcome);
        }
        let framework_id = self.config.framework.id.clone();
        let subscribe = call::Subscribe {
            framework_info: self.config.framework.clone(),
            suppressed_roles: self.config.suppressed_roles.clone(),
            offer_constraints: self.config.offer_constraints.clone(),
            force: framework_id.is_some().then_some(self.reported == Reported::Nothing),
        };
        cx.send(&master, &Call { framework_id, ..Call::subscribe(subscribe) });
        self.retry(cx, self.config.registration_backoff_factor);
    }

    fn await_authentication(&mut self, cx: &mut Context<Self>, outcome: Future<bool>) {
        let outcome = outcome.after(cx.node().clock(), self.config.authentication_timeout, |late| {
            late.discard();
            Future::failed("timed out")
        });
        self.attempt = Some(cx.spawn(outcome.cancel_on_drop(), |process, cx, outcome| match outcome {
            Ok(true) => {
                process.link = Link::Authenticated;
                process.register(cx);
            }
            Ok(false) => process.fail(cx, "Master refused authentication".to_owned()),
            Err(error) => {
                warn!(%error, "failed to authenticate; retrying");
                process.retry(cx, process.config.authentication_backoff_factor);
            }
        }));
    }

    fn retry(&mut self, cx: &mut Context<Self>, factor: Duration) {
        // Several attempts must fit into the failover timeout.
        let tenth = Duration::try_from_secs_f64(self.config.framework.failover_timeout() / 10.0).ok();
        let limit = tenth.filter(|it| !it.is_zero()).map_or(RETRY_DELAY_MAX, |it| it.min(RETRY_DELAY_MAX));
        let delay =
            Backoff::new(factor.min(limit), limit).nth(self.failures).mul_f64(rand::random_range(0.5..1.0));
        self.failures = self.failures.saturating_add(1);
        let due = cx.node().clock().sleep(delay.max(RETRY_DELAY_MIN));
        self.attempt = Some(cx.spawn(due, |process, cx, _| process.register(cx)));
    }

    pub(super) fn registered(
        &mut self,
        cx: &Context<Self>,
        from: &Upid,
        id: FrameworkId,
        master: MasterInfo,
    ) {
        if self.leader.as_ref() != Some(from) || self.link == Link::Registered {
            return;
        }
        info!(framework = %id, "registered with the master");
        self.cancel_attempt();
        (self.link, self.failures, self.config.framework.id) = (Link::Registered, 0, Some(id.clone()));
        let event = match std::mem::replace(&mut self.reported, Reported::Registered) {
            Reported::Nothing => SchedulerEvent::Registered(id, master),
            Reported::Registered | Reported::Disconnected => SchedulerEvent::Reregistered(master),
        };
        self.lifecycle.push(event, None);
        if std::mem::take(&mut self.has_unsent_settings) {
            self.call(cx, self.settings_call());
        }
    }

    /// Returns the leader, if the driver is registered with it.
    pub(super) fn master(&self) -> Option<&Upid> {
        self.leader.as_ref().filter(|_| self.link == Link::Registered)
    }

    pub(super) fn fail(&mut self, cx: &Context<Self>, error: String) {
        warn!(error, "aborting the driver");
        self.abort(cx);
        self.lifecycle.fail(error);
    }

    pub(super) fn abort(&mut self, cx: &Context<Self>) {
        if !std::mem::replace(&mut self.aborted, true)
            && let (Some(master), Some(framework_id)) = (self.master(), self.config.framework.id.clone())
        {
            cx.send(master, &DeactivateFrameworkMessage { framework_id });
        }
    }

    pub(super) fn stop(&mut self, cx: &mut Context<Self>, failover: bool) {
        if !failover {
            self.call(cx, Call::teardown());
        }
        cx.terminate();
    }
}

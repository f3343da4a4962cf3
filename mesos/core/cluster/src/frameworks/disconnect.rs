//! Scheduler disconnection, deactivation and the failover timeout.

use std::time::Duration;

use mesos_allocation::Input as Allocate;
use mesos_api::v1::FrameworkId;

use crate::cluster::Cluster;
use crate::connection::ConnectionId;
use crate::effect::Effect;
use crate::frameworks::event::SchedulerEvent;
use crate::frameworks::framework::FrameworkState;
use crate::input::Timer;
use crate::step::Step;

/// The error sent to a driver whose link broke. The link may have broken in one direction only, and a driver
/// that can still receive messages must stop.
pub(crate) const DISCONNECTED: &str = "Framework disconnected";

/// The interval for resending the error. It can be lost in a network outage, and a driver without tasks may
/// never make a call that would trigger it.
const REMINDER_INTERVAL: Duration = Duration::from_secs(60);

impl Cluster {
    pub(crate) fn scheduler_disconnected(&mut self, connection: ConnectionId, cx: &mut Step<'_>) {
        self.subscribing.remove(&connection);
        self.owners.disconnect(connection);
        let Some(id) = self.schedulers.get(&connection).cloned() else { return };
        let Some(framework) = self.framework(&id) else { return };
        let Some(peer) = framework.state.peer().cloned() else { return };
        if peer.connection() != connection {
            return;
        }
        let timeout = failover_timeout(framework.info.failover_timeout());
        cx.info(format!(
            "framework {id} disconnected; allowing {} for failover",
            stout::duration::format(timeout)
        ));
        if peer.pid().is_none() {
            self.schedulers.remove(&connection);
            cx.push(Effect::CloseScheduler(connection));
        }
        self.deactivate(&id, false, cx);
        if let Some(framework) = self.framework_mut(&id) {
            framework.state = FrameworkState::Disconnected { last: peer, since: cx.now };
            framework.epoch += 1;
            let epoch = framework.epoch;
            cx.after(timeout, Timer::FrameworkFailover { framework: id.clone(), epoch });
            self.send_disconnected_error(id, epoch, cx);
        }
    }

    /// Sends the disconnection error to a framework's driver, and repeats it periodically while the framework
    /// is disconnected.
    pub(crate) fn send_disconnected_error(&self, id: FrameworkId, epoch: u64, cx: &mut Step<'_>) {
        let framework = self.framework(&id).filter(|framework| framework.epoch == epoch);
        let Some(FrameworkState::Disconnected { last, .. }) = framework.map(|it| &it.state) else { return };
        if last.pid().is_none() {
            return;
        }
        // The driver may be resubscribing, or its address may now belong to another framework.
        let connection = last.connection();
        if self.schedulers.get(&connection) == Some(&id) && !self.subscribing.contains(&connection) {
            cx.notify(Some(connection), SchedulerEvent::Error(DISCONNECTED.to_owned()));
        }
        cx.after(REMINDER_INTERVAL, Timer::DisconnectedDriver { framework: id, epoch });
    }

    pub(crate) fn failover_expired(&mut self, id: &FrameworkId, epoch: u64, cx: &mut Step<'_>) {
        let Some(framework) = self.framework(id) else { return };
        if framework.epoch == epoch && matches!(framework.state, FrameworkState::Disconnected { .. }) {
            cx.info(format!("failover timeout of framework {id} expired"));
            self.remove_framework(id, cx);
        }
    }

    pub(crate) fn deactivate_by_message(&mut self, from: ConnectionId, id: &FrameworkId, cx: &mut Step<'_>) {
        self.counters.messages_deactivate_framework += 1;
        if self.schedulers.get(&from) != Some(id) {
            cx.warn(format!(
                "ignoring deactivation of {id} from {from}: the sender is not the framework's scheduler"
            ));
            return;
        }
        self.deactivate(id, true, cx);
    }

    /// Deactivates an active framework. It receives no more offers, and its outstanding offers are recovered.
    pub(crate) fn deactivate(&mut self, id: &FrameworkId, rescind: bool, cx: &mut Step<'_>) {
        let Some(framework) = self.framework_mut(id) else { return };
        let FrameworkState::Active(peer) = &framework.state else { return };
        framework.state = FrameworkState::Inactive(peer.clone());
        cx.allocate(Allocate::DeactivateFramework(id.clone()));
        self.remove_framework_offers(id, rescind, cx);
    }
}

/// Converts a failover timeout to a duration. An invalid value counts as zero.
fn failover_timeout(seconds: f64) -> Duration {
    Duration::try_from_secs_f64(seconds).unwrap_or(Duration::ZERO)
}

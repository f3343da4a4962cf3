//! Permanent removal of the agent from its cluster.

use std::time::Duration;

use libprocess::Context;
use mesos_api::internal::UnregisterSlaveMessage;
use mesos_workload::{Input, Phase};
use tracing::info;

use crate::process::{AgentProcess, RegistrationStatus};

/// How long a leaving agent waits for the response to a registration in flight.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);

impl AgentProcess {
    /// Unregisters from the master permanently and shuts down all executors.
    ///
    /// A master that is still registering the agent would ignore the message, and then wait for an agent that
    /// is gone. The agent therefore first waits for the registration response, until a timeout or a second
    /// request to leave.
    pub(crate) fn leave(&mut self, cx: &mut Context<Self>) {
        let awaited = self.registration.status == RegistrationStatus::Awaited;
        if self.workload.phase() != Phase::Disconnected || !awaited || self.registration.leaving {
            self.unregister(cx);
            return;
        }
        info!("waiting for the master's registration response before leaving");
        self.registration.leaving = true;
        cx.delay(RESPONSE_TIMEOUT, |agent, cx| agent.unregister(cx));
    }

    pub(crate) fn unregister(&mut self, cx: &mut Context<Self>) {
        if self.workload.phase() == Phase::Terminating {
            return;
        }
        let agent_id = match &self.registration.status {
            RegistrationStatus::Registered(id) => Some(id),
            RegistrationStatus::NotRequested | RegistrationStatus::Awaited => {
                self.workload.info().id.as_ref()
            }
        };
        if let Some(slave_id) = agent_id.cloned() {
            self.send_to_master(cx, &UnregisterSlaveMessage { slave_id });
        }
        self.step(cx, Input::Shutdown);
    }
}

//! The roles that certificates carry, and the messages that each may send.

use std::fmt;

use libprocess::http::Certificate;
use serde::{Deserialize, Serialize};

/// The kind of a cluster member. Unrelated to the roles that resources are allocated to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    /// A master and its log replica.
    Master,
    /// An agent.
    Agent,
    /// A person or tool that uses the operator APIs, and can also run tasks.
    Operator,
    /// A scheduler.
    Framework,
}

const AGENT_TO_MASTER: [&str; 13] = [
    "AdmitVolumeMessage",
    "AgentConditionsMessage",
    "AuthenticateMessage",
    "ClaimVolumesMessage",
    "ExecutorToFrameworkMessage",
    "ExitedExecutorMessage",
    "PongSlaveMessage",
    "RegisterSlaveMessage",
    "ReregisterSlaveMessage",
    "StatusUpdateMessage",
    "UnregisterSlaveMessage",
    "UpdateOperationStatusMessage",
    "UpdateSlaveMessage",
];
const FRAMEWORK_TO_MASTER: [&str; 3] = ["AuthenticateMessage", "Call", "DeactivateFrameworkMessage"];

impl Role {
    /// Returns the role in a certificate's `OU`, and the principal in its `CN`.
    pub fn of(certificate: &Certificate) -> Option<(Self, &str)> {
        let unit = certificate.organizational_unit.as_deref()?;
        let role = [Self::Master, Self::Agent, Self::Operator, Self::Framework]
            .into_iter()
            .find(|it| it.name() == unit);
        role.zip(certificate.common_name.as_deref())
    }

    /// Returns the name in lowercase.
    pub fn name(self) -> &'static str {
        match self {
            Self::Master => "master",
            Self::Agent => "agent",
            Self::Operator => "operator",
            Self::Framework => "framework",
        }
    }

    /// Returns whether this is a master or an agent.
    pub fn is_daemon(self) -> bool {
        matches!(self, Self::Master | Self::Agent)
    }

    pub(crate) fn may_send(self, receiver: Self, message: &str) -> bool {
        let (package, name) = message.rsplit_once('.').unwrap_or_default();
        match (self, receiver) {
            (Self::Master, Self::Master) | (Self::Framework, Self::Framework) => {
                package == "mesos.internal.log"
            }
            (Self::Master, Self::Agent | Self::Framework) => package != "mesos.internal.log",
            (Self::Agent, Self::Master) => AGENT_TO_MASTER.contains(&name),
            (Self::Agent, Self::Framework) => name == "ExecutorToFrameworkMessage",
            (Self::Framework, Self::Master) => FRAMEWORK_TO_MASTER.contains(&name),
            _ => false,
        }
    }
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

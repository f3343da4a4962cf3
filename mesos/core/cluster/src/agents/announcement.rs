//! What an agent says about itself beyond the messages of Mesos.

use mesos_api::ext::v1::{AgentCondition, RegistrationExtension};
use mesos_api::protobuf;

use crate::agents::conditions::bounded;
use crate::support::wire::is_uuid;

/// The limit for an announcement without its conditions, which the master keeps for each agent.
const BYTES_MAX: usize = 4 << 10;

/// The release, the features and the conditions of an agent.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Announcement {
    /// The release of this project.
    pub release: Option<String>,
    /// The names of its features, including those that this master does not know.
    pub features: Vec<String>,
    /// The UUID of the latest DESTROY that it had received when it registered.
    pub latest_destroy: Option<Vec<u8>>,
    /// What it has last reported about its health.
    pub conditions: Vec<AgentCondition>,
}

impl Announcement {
    /// Reads the announcement that is appended to a registration or reregistration, if there is one.
    ///
    /// # Errors
    ///
    /// Fails if it is malformed or too large.
    pub fn read(message: &[u8]) -> Result<Option<Self>, String> {
        let extension: RegistrationExtension =
            protobuf::decode(message).map_err(|error| protobuf::describe(&error))?;
        let Some(mut announced) = extension.announcement else { return Ok(None) };
        let conditions = bounded(std::mem::take(&mut announced.conditions));
        if protobuf::encode(&announced).len() > BYTES_MAX {
            return Err(format!("the agent's announcement exceeds {BYTES_MAX} bytes"));
        }
        Ok(Some(Self {
            release: announced.release,
            features: announced.features,
            latest_destroy: announced.latest_destroy.filter(|uuid| is_uuid(uuid)),
            conditions,
        }))
    }
}

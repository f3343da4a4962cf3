//! The release, the features and the conditions that the agent appends to its registrations.

use libprocess::{Context, Upid, WireMessage};
use mesos_api::ext::v1::{AgentAnnouncement, RegistrationExtension};
use mesos_api::protobuf;
use mesos_task_options::features::Settings;

use crate::process::AgentProcess;

impl AgentProcess {
    /// Sends a registration or reregistration with the announcement.
    pub(crate) fn send_announced<M: WireMessage>(&self, cx: &Context<Self>, master: &Upid, message: &M) {
        let extension = RegistrationExtension { announcement: Some(self.announcement()) };
        let mut bytes = message.encode_wire();
        bytes.extend(protobuf::encode(&extension));
        cx.send_raw(master, M::wire_name(), bytes);
    }

    fn announcement(&self) -> AgentAnnouncement {
        let flags = &self.setup.flags;
        let settings = Settings {
            has_extensions: true,
            image_providers: flags.image_providers.as_deref().unwrap_or_default(),
            isolation: &flags.isolation,
            has_bridge: flags.bridge_network.is_some(),
        };
        AgentAnnouncement {
            release: Some(mesos_daemon::version::RELEASE.to_owned()),
            features: settings.features().into_iter().map(|it| it.name().to_owned()).collect(),
            latest_destroy: self.latest_destroy.uuid.clone(),
            conditions: self.health.conditions.list(),
        }
    }
}

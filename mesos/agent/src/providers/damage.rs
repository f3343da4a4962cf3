//! Reports the damaged records of volumes, storage providers and CSI plugins.

use std::time::Duration;

use libprocess::Context;
use mesos_api::ext::v1::agent_condition::Kind;
use mesos_resource_provider::Damage;

use crate::health::Finding;
use crate::os::LocalVolumes;
use crate::process::AgentProcess;

/// The interval between checks, each of which also takes back the records that have been restored.
const INTERVAL: Duration = Duration::from_secs(5);

impl AgentProcess {
    /// Reports what storage has set aside, now and periodically.
    pub(super) fn watch_storage_records(&mut self, cx: &mut Context<Self>) {
        let (providers, external) = (self.setup.local_providers.clone(), self.setup.external_volumes.clone());
        if providers.is_none() && external.is_none() {
            return;
        }
        let built_in = self.local_volumes.as_ref().map(LocalVolumes::damaged);
        let findings = async move {
            let mut findings = Vec::new();
            if let Some(built_in) = built_in {
                findings.extend(built_in.await);
            }
            if let Some(providers) = providers {
                findings.extend(providers.storage().await.iter().filter_map(|it| it.damage()).map(finding));
            }
            if let Some(external) = external {
                findings.extend(external.damaged().await.into_iter().map(finding));
            }
            findings
        };
        cx.run(findings, |agent, cx, findings| {
            agent.report(cx, "storage", Kind::DamagedRecord, findings);
            cx.delay(INTERVAL, Self::watch_storage_records);
        });
    }
}

fn finding(damage: Damage) -> Finding {
    Finding { subject: damage.path().display().to_string(), message: damage.to_string() }
}

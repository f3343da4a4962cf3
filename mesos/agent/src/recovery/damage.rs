//! Reports the damaged records that the agent has started without, for as long as they exist.

use std::path::{Path, PathBuf};
use std::time::Duration;

use libprocess::Context;
use mesos_api::ext::v1::agent_condition::Kind;
use mesos_containerizer_api::LostRecord;
use mesos_workload::recovery::Damage;

use crate::health::Finding;
use crate::process::AgentProcess;

/// How often the agent looks whether a damaged record still exists.
const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// The last components of a path that suffice to identify a checkpoint: a run, `tasks`, a task and a file.
const SUBJECT_COMPONENTS: usize = 4;

/// A damaged record.
#[derive(Debug, Clone)]
pub(crate) struct DamageReport {
    finding: Finding,
    /// The report ends when this no longer exists.
    path: PathBuf,
}

impl From<Damage> for DamageReport {
    fn from(Damage { what, path, finding }: Damage) -> Self {
        let message = format!(
            "the {what} of something that has ended cannot be read; to end this report, delete {} ({finding})",
            path.display()
        );
        DamageReport { finding: Finding { subject: subject(&path), message }, path }
    }
}

impl From<LostRecord> for DamageReport {
    fn from(LostRecord { mut path, pid, .. }: LostRecord) -> Self {
        let message = format!(
            "the container with process {pid} keeps running without its record {}; to end this report, restart its task",
            path.display()
        );
        let finding = Finding { subject: subject(&path), message };
        path.pop();
        DamageReport { finding, path }
    }
}

fn subject(path: &Path) -> String {
    let skipped = path.components().count().saturating_sub(SUBJECT_COMPONENTS);
    path.components().skip(skipped).collect::<PathBuf>().display().to_string()
}

impl AgentProcess {
    pub(crate) fn report_damage(&mut self, cx: &mut Context<Self>, mut reports: Vec<DamageReport>) {
        let findings = reports.iter().map(|report| report.finding.clone()).collect();
        self.report(cx, "recovery", Kind::DamagedRecord, findings);
        if reports.is_empty() {
            return;
        }
        let remaining = move || {
            reports.retain(|report| report.path.try_exists().unwrap_or(true));
            reports
        };
        cx.delay(POLL_INTERVAL, |_agent, cx| cx.run_blocking(remaining, Self::report_damage));
    }
}

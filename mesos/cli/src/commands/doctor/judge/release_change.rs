//! What an upgrade to this release, or a rollback from it, would refuse or lose.

use crate::commands::doctor::cluster::{Facts, ReleaseChange};
use crate::commands::doctor::finding::{CLUSTER, Finding};
use crate::release::{GO_THROUGH_PREVIOUS, PREVIOUS, UNSUPPORTED};

const ACCESS: &str = "use an operator's credentials, and name the job servers with --job-server";
const UNSUPPORTED_CODE: &str = "release-unsupported";

pub(super) fn judge(change: &ReleaseChange) -> Vec<Finding> {
    match change {
        ReleaseChange::Upgrade(Ok(facts)) | ReleaseChange::Rollback(Ok(facts)) => judge_facts(facts),
        // The user has not asked for this check, so it does not fail the command.
        ReleaseChange::Upgrade(Err(reason)) => {
            let problem = format!("cannot check what an upgrade would refuse or lose: {reason}");
            vec![Finding::warning("upgrade-unchecked", CLUSTER, problem, ACCESS)]
        }
        ReleaseChange::Rollback(Err(reason)) => {
            vec![Finding::unchecked(CLUSTER, "a rollback", reason, ACCESS)]
        }
        ReleaseChange::UnsupportedUpgrade(daemons) => {
            let finding =
                |name: &String| Finding::error(UNSUPPORTED_CODE, name, UNSUPPORTED, GO_THROUGH_PREVIOUS);
            daemons.iter().map(finding).collect()
        }
        ReleaseChange::UnsupportedRollback => vec![Finding::error(
            UNSUPPORTED_CODE,
            CLUSTER,
            format!("this release supports only a rollback to release {PREVIOUS}"),
            &format!("roll back to release {PREVIOUS} first, and repeat this command with that release"),
        )],
    }
}

fn judge_facts(facts: &Facts) -> Vec<Finding> {
    let mut findings = Vec::new();
    for name in &facts.unprotected_frameworks {
        findings.push(Finding::warning(
            "restart-kills-tasks",
            &format!("framework {name}"),
            "it does not checkpoint, so its tasks end when their agents restart with another release",
            "enable checkpointing, or drain each agent first",
        ));
    }
    for (name, checked) in &facts.job_problems {
        let job = format!("job {name}");
        match checked {
            Ok(warnings) => findings.extend(warnings.iter().map(|warning| {
                Finding::warning(
                    "upgrade-job-warning",
                    &job,
                    warning,
                    "the job keeps running; review its file",
                )
            })),
            Err(problem) => findings.push(Finding::warning(
                "upgrade-job-refused",
                &job,
                format!("it keeps running, but this release refuses its file: {problem}"),
                "correct the file before the next 'mesos job apply'",
            )),
        }
    }
    findings
}

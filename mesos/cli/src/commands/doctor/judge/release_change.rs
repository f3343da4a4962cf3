//! What an upgrade to this release, or a rollback from it, would refuse or lose.

use mesos_jobs::{Release, StoredJob};

use crate::args::EarlierRelease;
use crate::commands::doctor::cluster::{Direction, Facts, ReleaseChange};
use crate::commands::doctor::finding::{CLUSTER, Finding};

const ADD_HOSTNAME: &str = "issue a certificate with that name, with 'mesos security add-node'";

pub(super) fn judge(ReleaseChange { direction, facts }: &ReleaseChange) -> Vec<Finding> {
    const ACCESS: &str = "use an operator's credentials, and name the job servers with --job-server";
    let facts = match (facts, direction) {
        (Ok(facts), _) => facts,
        // Nobody has asked for this check, so it does not fail the command.
        (Err(reason), Direction::Upgrade) => {
            let problem = format!("cannot check what an upgrade would refuse or lose: {reason}");
            return vec![Finding::warning("upgrade-unchecked", CLUSTER, problem, ACCESS)];
        }
        (Err(reason), Direction::Rollback(_)) => {
            return vec![Finding::unchecked(CLUSTER, "a rollback", reason, ACCESS)];
        }
    };
    let mut findings = Vec::new();
    for name in &facts.unprotected_frameworks {
        findings.push(Finding::warning(
            "restart-kills-tasks",
            &format!("framework {name}"),
            "it does not checkpoint, so its tasks end when their agents restart with another release",
            "enable checkpointing, or drain each agent first",
        ));
    }
    match *direction {
        Direction::Upgrade => findings.extend(upgrade(facts)),
        Direction::Rollback(release) => findings.extend(rollback(facts, release)),
    }
    findings
}

fn upgrade(facts: &Facts) -> Vec<Finding> {
    let mut findings = Vec::new();
    for agent in &facts.unproven_agents {
        findings.push(Finding::warning(
            "upgrade-hostname",
            agent,
            "its certificate lacks its hostname: it stays in the cluster only if it is running during the upgrade of \
             the masters, and cannot register with a new ID",
            ADD_HOSTNAME,
        ));
    }
    if facts.has_first_security_directory {
        findings.push(Finding::warning(
            "upgrade-security-sync",
            CLUSTER,
            "its ACLs are those of release 0.1.1, under which the new job server is refused by the master",
            "run 'mesos security sync' with the new release after the masters are upgraded",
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

fn rollback(facts: &Facts, release: EarlierRelease) -> Vec<Finding> {
    let mut findings = Vec::new();
    for hostname in &facts.agents_with_csi_tasks {
        findings.push(Finding::error(
            "rollback-csi-tasks",
            &format!("agent {hostname}"),
            "the older agent kills the tasks with a storage provider's volume when it starts",
            "stop those tasks first",
        ));
    }
    for agent in facts.unproven_agents.iter().filter(|_| release == EarlierRelease::V0_1_2) {
        let problem = "its certificate lacks its hostname, so release 0.1.2 refuses it";
        findings.push(Finding::error("rollback-hostname", agent, problem, ADD_HOSTNAME));
    }
    if facts.secrets > 0 && release < EarlierRelease::V0_1_2 {
        let problem =
            format!("the older release cannot give its {} stored secrets to new tasks", facts.secrets);
        findings.push(Finding::error(
            "rollback-secrets",
            CLUSTER,
            problem,
            "give the jobs their secrets in another way",
        ));
    }
    if facts.is_job_server_waiting {
        findings.push(Finding::error(
            "rollback-awaited-agents",
            CLUSTER,
            "the older job server would not wait for the absent agents, and may start instances on outdated data",
            "bring back the agents in 'mesos agents --awaited' first",
        ));
    }
    for (name, _) in facts.stored_jobs.iter().filter(|(_, job)| !job.undecided_instances.is_empty()) {
        findings.push(Finding::error(
            "rollback-duplicate-volumes",
            &format!("job {name}"),
            "an instance has volumes on several agents, and the older job server may kill the task with the current data",
            "select the data to keep with 'mesos job pin'",
        ));
    }
    findings.extend(
        facts
            .stored_jobs
            .iter()
            .filter_map(|(name, job)| rollback_of_job(&format!("job {name}"), job, release)),
    );
    findings
}

fn rollback_of_job(subject: &str, job: &StoredJob, release: EarlierRelease) -> Option<Finding> {
    let (release, number) = match release {
        EarlierRelease::V0_1_0 => {
            return Some(Finding::error(
                "rollback-job-refused",
                subject,
                "release 0.1.0 has no job server",
                "purge the job",
            ));
        }
        EarlierRelease::V0_1_1 => (Release::V0_1_1, "0.1.1"),
        EarlierRelease::V0_1_2 => (Release::V0_1_2, "0.1.2"),
    };
    let mut keys: Vec<_> = job.in_use.iter().flat_map(|spec| spec.keys_after(release)).collect();
    keys.sort_unstable();
    keys.dedup();
    let newer = job.history.iter().filter(|(_, spec)| !spec.keys_after(release).is_empty());
    let forgotten: Vec<_> = newer.map(|(version, _)| version.to_string()).collect();
    match release {
        _ if !keys.is_empty() => Some(Finding::error(
            "rollback-job-refused",
            subject,
            format!(
                "the job server of release {number} cannot take over while the job uses: {}",
                keys.join(", ")
            ),
            "apply a file without these keys, or purge the job",
        )),
        Release::V0_1_2 if job.spec.dropped_variables().is_some() => Some(Finding::warning(
            "rollback-job-file",
            subject,
            "it keeps running, but release 0.1.2 refuses its file, because a shell may drop one of its variables",
            "start the program with 'args'",
        )),
        _ if !forgotten.is_empty() => Some(Finding::warning(
            "rollback-job-history",
            subject,
            format!("the older job server forgets its earlier versions {}", forgotten.join(", ")),
            "keep their files if you may need them",
        )),
        _ => None,
    }
}

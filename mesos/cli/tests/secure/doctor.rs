//! `mesos doctor` under the secure profile.

use mesos_testing::SmallDisk;

use super::fixture::{ADMIN, Secure};
use crate::doctor::cluster::limit_open_files;
use crate::doctor::sandbox::{Diagnosis, Sandbox};
use crate::harness::until;

#[test]
fn doctor_checks_a_secure_cluster_with_the_operator_configuration() {
    let Some(sandbox) = Sandbox::new() else { return };
    let Some(mut secure) = Secure::init("") else { return };
    let disk = |name: &str| SmallDisk::mount(&secure.scratch.path().join(name), 4096).expect("a tmpfs");
    let _disks = ["master-127.0.0.1", "agent-127.0.0.1"].map(disk);
    secure.start(&[]);
    for node in secure.masters.iter().chain(&secure.agents) {
        limit_open_files(&node.daemon, 8192);
    }
    // The master can list an agent before the agent has received the confirmation.
    let operator = secure.client(Some(ADMIN));
    until("the agent to be registered", || {
        let (_, metrics) = operator.get(&secure.agents[0], "/metrics/snapshot");
        let metrics: serde_json::Value = serde_json::from_str(&metrics).ok()?;
        (metrics["slave/registered"] == 1.0).then_some(())
    });
    let diagnosis = Diagnosis::new(sandbox.shell_like(&secure.command("", &[]), "mesos doctor --json"));
    assert_eq!(diagnosis.all_codes(), ["warning single-master"], "{:#}", diagnosis.report);
    assert_eq!(diagnosis.report["checked"]["cluster"]["agents"], 1);
    assert_eq!(diagnosis.status, 0);
}

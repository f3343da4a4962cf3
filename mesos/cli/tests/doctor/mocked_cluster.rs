//! The findings that real daemons on one machine cannot provoke cheaply.

use std::net::TcpListener;
use std::time::Duration;

use serde_json::{Value, json};

use super::mock::Mock;
use super::sandbox::{Diagnosis, Sandbox};

const FAILURES: &str = "/master/connection-failures";
const HOUR: Duration = Duration::from_secs(3600);

/// Checks a healthy master with these agents.
fn check_agents(sandbox: &Sandbox, agents: impl IntoIterator<Item = Mock>) -> Diagnosis {
    sandbox.check_cluster(&Mock::healthy().with_agents(agents).serve())
}

fn failure(reason: &str) -> Value {
    json!({
        "pid": "slave(1)@10.77.0.2:5051", "address": "10.77.0.2:5051", "hostname": "agent1", "since": 1.5,
        "reason": reason, "fix": "correct --advertise_ip",
    })
}

#[test]
fn master_without_the_connection_failures_endpoint_passes() {
    let Some(sandbox) = Sandbox::new() else { return };
    check_agents(&sandbox, [Mock::healthy()]).assert_codes(&[]);
}

#[test]
fn peer_that_the_master_cannot_connect_to_is_reported() {
    let Some(sandbox) = Sandbox::new() else { return };
    let mut nameless = failure("timed out");
    nameless.as_object_mut().unwrap().remove("hostname");
    let master = Mock::healthy().with(FAILURES, "failures", json!([failure("refused"), nameless]));
    let diagnosis = sandbox.check_cluster(&master.serve());
    diagnosis.assert_codes(&["error address-one-way", "error address-one-way"]);
    diagnosis.assert_reports("address-one-way", "agent 10.77.0.2:5051 (agent1): ");
    diagnosis.assert_reports("address-one-way", "refused; correct --advertise_ip");
}

#[test]
fn text_from_a_server_stays_on_one_line() {
    let Some(sandbox) = Sandbox::new() else { return };
    let mut hostile = failure("one\nerror [forged]\x1b[2J");
    hostile["since"] = json!(-1e300);
    let master = Mock::healthy().with(FAILURES, "failures", json!([hostile])).serve();
    let finished = sandbox.shell(&format!("mesos doctor --master {master}"));
    assert!(finished.stdout.contains("one error [forged]\u{fffd}[2J; fix: "), "{finished:?}");
    assert_eq!(finished.stdout.lines().filter(|line| line.starts_with("error")).count(), 1);
    assert_eq!(finished.code, Some(1));
}

#[test]
fn clock_that_differs_from_the_others_is_reported() {
    let Some(sandbox) = Sandbox::new() else { return };
    let ahead = || Mock { clock_offset: HOUR, ..Mock::healthy() };
    let agent = check_agents(&sandbox, [ahead()]);
    agent.assert_codes(&["error clock-skew"]);
    agent.assert_reports("clock-skew", "(host0): its clock is ");
    agent.assert_reports("clock-skew", " ahead of ");
    let this_machine = sandbox.check_cluster(&ahead().with_agents([ahead()]).serve());
    this_machine.assert_codes(&["error clock-skew"]);
    this_machine.assert_reports("clock-skew", "this machine: its clock is ");
    this_machine.assert_reports("clock-skew", " behind ");
}

#[test]
fn clock_that_changed_after_startup_is_reported() {
    let Some(sandbox) = Sandbox::new() else { return };
    let diagnosis = check_agents(&sandbox, [Mock::healthy().with_metric("process/clock_offset_secs", -120)]);
    diagnosis.assert_codes(&["error clock-changed"]);
    diagnosis.assert_reports("clock-changed", "2mins behind");
}

#[test]
fn other_version_or_build_is_reported_unless_the_commit_is_the_same() {
    let Some(sandbox) = Sandbox::new() else { return };
    let rebuilt = || Mock::healthy().with("/version", "build_date", "2026-02-02 00:00:00");
    let diagnosis = check_agents(&sandbox, [Mock::healthy().with("/version", "version", "1.4.0"), rebuilt()]);
    diagnosis.assert_codes(&["warning version-mix", "warning version-mix"]);
    diagnosis.assert_reports("version-mix", "(host0): it runs 1.4.0");
    diagnosis.assert_reports("version-mix", "(host1): it runs 1.5.3 built 2026-02-02");
    let of_commit = |mock: Mock| mock.with("/version", "git_sha", "abc");
    let master = of_commit(Mock::healthy()).with_agents([of_commit(rebuilt())]);
    sandbox.check_cluster(&master.serve()).assert_codes(&[]);
}

#[test]
fn other_release_is_reported_despite_the_same_build_date() {
    let Some(sandbox) = Sandbox::new() else { return };
    let upgraded = || Mock::healthy().with("/version", "release", "0.1.3");
    let master = upgraded().with_agents([upgraded(), Mock::healthy()]);
    let diagnosis = sandbox.check_cluster(&master.serve());
    diagnosis.assert_codes(&["warning version-mix"]);
    diagnosis.assert_reports("version-mix", "runs 1.5.3 release 0.1.3");
}

#[test]
fn release_before_the_previous_one_must_go_through_that() {
    let Some(sandbox) = Sandbox::new() else { return };
    let old = || Mock::healthy().with("/metrics", "any", 1);
    let master = old().with_agents([old(), Mock::healthy()]).serve();
    let diagnosis = sandbox.check_cluster(&master);
    diagnosis.assert_codes(&["error release-unsupported"]);
    diagnosis.assert_reports("release-unsupported", "(host0): it runs release 0.1.2 or earlier");
    for command in [format!("doctor --master {master}"), format!("job list --server {master}")] {
        let finished = sandbox.shell(&format!("mesos {command} 2>&1"));
        assert_eq!(finished.stdout.matches("to release 0.1.3 first").count(), 1, "{finished:?}");
        assert_eq!(finished.code, Some(1));
    }
}

#[test]
fn same_finding_of_many_agents_is_one_line() {
    let Some(sandbox) = Sandbox::new() else { return };
    let low = |_| Mock::healthy().with_metric("process/work_dir_free_bytes", 5_u64 << 30);
    let master = Mock::healthy().with_agents((0..7).map(low)).serve();
    let diagnosis = sandbox.check_cluster(&master);
    diagnosis.assert_codes(&["warning disk-low"]);
    diagnosis.assert_reports("disk-low", "(host6): /work has 5.0 GB free of 100 GB");
    let finished = sandbox.shell(&format!("mesos doctor --master {master}"));
    assert!(finished.stdout.contains("(host4) and 2 more: /work has 5.0 GB free"), "{finished:?}");
}

#[test]
fn conditions_of_agents_and_a_lack_of_inodes_are_reported() {
    let Some(sandbox) = Sandbox::new() else { return };
    let conditions = json!([
        {"kind": "DISK_STALLED", "subject": "/work", "message": "no response", "prevents_launches": true},
        {"kind": "DAMAGED_RECORD", "subject": "volume v"},
        {"kind": "OVERSIZE", "subject": "task t"},
    ]);
    let affected = json!([{"agent_id": {"value": "S1"}, "hostname": "host1", "conditions": conditions}]);
    let few_inodes = Mock::healthy()
        .with_metric("process/work_dir_total_inodes", 100_000)
        .with_metric("process/work_dir_free_inodes", 5000);
    let master = Mock::healthy().with("/master/agent-conditions", "agents", affected);
    let diagnosis = sandbox.check_cluster(&master.with_agents([few_inodes, Mock::healthy()]).serve());
    diagnosis.assert_reports(
        "agent-disk-stalled",
        "(host1): it gets no new tasks: disk stalled (/work): no response",
    );
    diagnosis.assert_reports("agent-damaged-record", "(host1): damaged record (volume v)");
    diagnosis.assert_reports("agent-oversize", "(host1): oversize (task t)");
    diagnosis.assert_reports("disk-low", "(host0): /work has 5000 inodes free of 100000");
}

#[test]
fn agents_marked_unreachable_are_counted() {
    let Some(sandbox) = Sandbox::new() else { return };
    let diagnosis =
        sandbox.check_cluster(&Mock::healthy().with_metric("master/slaves_unreachable", 2).serve());
    diagnosis.assert_codes(&["warning agents-marked-unreachable"]);
    diagnosis.assert_reports("agents-marked-unreachable", "unreachable: 2;");
}

#[test]
fn missing_or_invalid_responses_are_unchecked() {
    let Some(sandbox) = Sandbox::new() else { return };
    let mut hidden = Mock::healthy();
    hidden.bodies.remove("/flags");
    let agents = [
        hidden,
        Mock::healthy().with_metric("process/open_files_max", Value::Null),
        Mock::healthy().with_metric("process/work_dir_free_bytes", Value::Null),
        Mock::healthy().with_metric("process/open_files_max", "many"),
        Mock::healthy().with("/version", "version", 1),
    ];
    let mut master = Mock::healthy().with(FAILURES, "failures", 1).with_agents(agents);
    master.agents.push("no PID".to_owned());
    let diagnosis = sandbox.check_cluster(&master.serve());
    diagnosis.assert_codes(&["unchecked unchecked"; 7]);
    for part in [
        "(host0): cannot check the flags and security",
        "(host1): cannot check the open file limit",
        "(host2): cannot check the disk space of /work",
        "(host3): cannot check the metrics",
        "(host4): cannot check the version",
        "agent host5: cannot check the agent",
        "cannot check the leader's connections",
    ] {
        diagnosis.assert_reports("unchecked", part);
    }
}

#[test]
fn agent_that_never_responds_is_unreachable_after_the_timeout() {
    let Some(sandbox) = Sandbox::new() else { return };
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let mut master = Mock::healthy();
    master.agents.push(format!("slave(1)@{}", silent.local_addr().unwrap()));
    let diagnosis = sandbox.doctor("", &format!("--master {} --timeout 3secs", master.serve()));
    diagnosis.assert_reports("address-unreachable", "3secs (--timeout)");
    assert_eq!(diagnosis.status, 1);
}

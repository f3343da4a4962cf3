//! DNS records, readiness and the ports of restarted tasks.

use mesos_api::v1::{CheckStatusInfo, TaskState, TaskStatus, check_status_info};
use mesos_job_api::Change;
use mesos_jobs::Event;

use crate::harness::Harness;

/// Returns `JOB.INDEX ADDRESS:PORT` for each healthy task.
fn records(harness: &Harness) -> Vec<String> {
    let mut records = Vec::new();
    for instance in harness.directory.instances() {
        for task in instance.tasks.iter().filter(|task| task.is_healthy) {
            records
                .push(format!("{}.{} {}:{}", instance.job, instance.index, task.address, task.ports["http"]));
        }
    }
    records
}

fn report_readiness(harness: &mut Harness, status_code: u32) {
    let http = Some(check_status_info::Http { status_code: Some(status_code) });
    let status = TaskStatus {
        task_id: harness.tasks().remove(0).into(),
        state: TaskState::TaskRunning.into(),
        check_status: Some(CheckStatusInfo { http, ..CheckStatusInfo::default() }),
        ..TaskStatus::default()
    };
    harness.send(Event::Update(Box::new(status))).run(1);
}

#[test]
fn records_outlast_a_restart_a_failover_and_a_lost_log() {
    let mut harness = Harness::new(&["10.0.0.1"]);
    harness.apply("command = 'a'; count = 2; ports.http = 0").run(15);
    let before = records(&harness);
    assert_eq!(before, ["job.0 10.0.0.1:1000", "job.1 10.0.0.1:1002"]);

    harness.end_task("job.1.2", TaskState::TaskFailed).run(1);
    assert_eq!(records(&harness), before[..1]);
    harness.fail_over(0).run(5);
    assert_eq!(records(&harness), before, "the new task has the port of the old one");

    harness.restore(Vec::new());
    assert_eq!(records(&harness), before);
    harness.apply("command = 'a'; count = 2; ports.http = 0").run(5);
    harness.change(Change::Stop { purge: true }).run(10);
    assert_eq!(harness.directory.instances().count(), 0);
}

#[test]
fn task_that_is_not_ready_leaves_discovery_and_keeps_running() {
    let mut harness = Harness::new(&["10.0.0.1"]);
    harness.apply("command = 'a'; ports.http = 0; readiness = { port = 'http', path = '/' }").run(3);
    for (status_code, expected) in [(503, 0), (200, 1), (503, 0), (204, 1)] {
        report_readiness(&mut harness, status_code);
        harness.run(70);
        assert_eq!(records(&harness).len(), expected, "{status_code}");
    }
    assert_eq!(harness.tasks(), ["job.0.1"]);
}

#[test]
fn change_of_one_job_advances_no_other() {
    let mut harness = Harness::new(&["10.0.0.1"]);
    harness.apply("command = 'a'; ports.http = 0").apply_named("other", "command = 'b'").run(90);
    harness.advanced.clear();
    harness.end_task("job.0.1", TaskState::TaskFailed).run(10);
    assert_eq!(Vec::from_iter(&harness.advanced), ["job"]);
}

#[test]
fn task_behind_a_dead_port_leaves_discovery_and_keeps_running() {
    let mut harness = Harness::new(&["10.0.0.1"]);
    harness.apply("command = 'a'; count = 2; ports.http = 0").run(15);
    let (before, tasks) = (records(&harness), harness.tasks());
    let agent = harness.status().instances[0].agent_id.clone().unwrap();
    let report_of = |agent: &str, ports: &[u16]| {
        let (agent_id, ports) = (agent.to_owned(), ports.iter().copied().collect());
        Event::DeadPorts(mesos_discovery::DeadPorts { agent_id, ports, reason: "no rule".into() })
    };
    let report = |ports: &[u16]| report_of(&agent, ports);
    harness.send(report(&[1002])).run(100);
    harness.send(report_of("neighbor", &[1000, 1001])).send(report_of("neighbor", &[])).run(1);
    assert_eq!(records(&harness), before[..1]);
    assert_eq!(harness.scheduler.endpoints(None, None, &|_| true).unwrap().len(), 1);
    assert_eq!(harness.state(), mesos_job_api::view::JobState::Degraded);
    assert!(harness.status().instances[1].reason.as_ref().unwrap().ends_with("no rule"));
    harness.send(report(&[])).run(1);
    assert_eq!((records(&harness), harness.tasks()), (before, tasks));
}

#[test]
fn one_port_serves_tcp_and_udp() {
    let mut harness = Harness::new(&["10.0.0.1"]);
    let ports = "ports.a = { container = 53, host = 1005 }; ports.b = { container = 53, host = 1005, protocol = 'udp' }";
    harness.apply(&format!("command = 'a'; network = 'bridge'; {ports}")).run(15);
    let mappings = &harness.launches()[0].container.as_ref().unwrap().network_infos[0].port_mappings;
    let mappings: Vec<_> = mappings.iter().map(|it| (it.host_port, it.protocol())).collect();
    assert_eq!(mappings, [(1005, "tcp"), (1005, "udp")]);
}

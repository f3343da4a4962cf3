//! `mesos job` and related commands.

use super::{SERVICE, running, serve, write};
use crate::harness::{Cluster, Daemon, Shell, get, until};

#[test]
fn service_is_replaced_after_a_kill_a_drain_and_a_teardown() {
    let cluster = Cluster::local(2);
    let shell = Shell::of(&cluster);
    write(&shell, "web", &[SERVICE]);
    shell.output("job apply web.toml");
    shell.output("job scale web 2");
    let replaces = |command: String| {
        let before = running(&shell, "web", "task_id");
        shell.output(&command);
        until(&command, || {
            Some(running(&shell, "web", "task_id")).filter(|now| now.len() == 2 && now[0] != before[0])
        });
    };
    replaces("tasks kill web.0".to_owned());
    shell.fails("tasks kill web.0.1", "has no task");
    replaces(format!("maintenance drain {}", running(&shell, "web", "agent_id")[0]));
    replaces(format!(
        "frameworks teardown {}",
        shell.json("job status web")["framework_id"].as_str().unwrap()
    ));
    assert_eq!(shell.rows("job list"), ["web service running 1 2/2"]);
    assert_eq!(shell.output("job stop web --purge"), "web: removed\n");
    shell.fails("job status web", "there is no job 'web'");
}

#[test]
fn plan_rejects_invalid_and_oversized_jobs() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    shell.output("job init");
    shell.fails("job init", "cannot create web.toml");
    shell.fails("job init ../x", "invalid name");
    assert_eq!(shell.json("job plan web.toml")["fits"], true);
    assert!(shell.output("job plan web.toml").contains("not checked: whether user '"));
    shell.output("quota set small --limit cpus:0.2");
    for (line, error) in [
        ("resources.cpus = 1000", "capacity for 0 of 1 instances: not enough cpus on 1 agent"),
        ("role = 'small'\ncount = 3", "capacity for 2 of 3 instances: the quota of role 'small'"),
        ("network = 'bridge'", "no support for private networks (--bridge_network) on 1 agent"),
        ("cont = 1", "web.toml: line 5: cont: unknown key; did you mean 'count'?"),
    ] {
        write(&shell, "web", &[SERVICE, line]);
        shell.fails("job plan web.toml", error);
    }
}

#[test]
fn retry_of_a_batch_job_finds_its_volume_and_secret() {
    let cluster = Cluster::local(2);
    let shell = Shell::of(&cluster);
    let command = "command = 'cat data/file || { echo $KEY > data/file; exit 1; }'";
    write(
        &shell,
        "once",
        &[
            command,
            "kind = 'batch'",
            "role = 'db'",
            "restart.retries = 1",
            "secrets.KEY.value = 'sesame'",
            "volumes = [{ path = 'data', size = 8 }]",
        ],
    );
    shell.output("job apply once.toml");
    assert_eq!(shell.output("job logs once"), "sesame\n");
    write(&shell, "slow", &["kind = 'batch'", "args = ['sleep', '1000']", "timeout = '200ms'"]);
    shell.fails("job apply slow.toml", "the timeout expired");
}

#[test]
fn scheduled_job_runs_until_it_is_stopped() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    write(&shell, "tick", &["kind = 'scheduled'", "command = 'true'", "schedule.cron = '* * * * * *'"]);
    shell.output("job apply tick.toml");
    until("two runs", || {
        shell.json("job status tick")["runs"]
            .as_array()?
            .iter()
            .filter(|it| it["state"] == "succeeded")
            .nth(1)
            .map(drop)
    });
    assert!(shell.json("job stop tick")["next_run"].is_null());
}

#[test]
fn failing_health_check_fails_the_rollout() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    write(
        &shell,
        "ill",
        &[
            SERVICE,
            "update.max_failures = 1",
            "health = { command = 'false', grace_period = 0, failures = 1 }",
        ],
    );
    shell.fails(
        "job apply ill.toml",
        "the health check failed: The health check's command exited with status 1",
    );
}

#[test]
fn security_check_reports_an_open_job_server() {
    let cluster = Cluster::separate(0, &[], &[]);
    let (shell, port) = (Shell::of(&cluster), mesos_testing::free_port());
    let _server = serve(&shell, port, " --profile=open");
    let report = shell.exits(&format!("security check --json --job-server 127.0.0.1:{port}"), 1).stdout;
    let report: serde_json::Value = serde_json::from_str(&report).unwrap();
    let findings = report["findings"].as_array().unwrap().iter();
    let own = findings.filter(|it| it["daemons"].to_string().contains("job server"));
    assert_eq!(
        Vec::from_iter(own.filter_map(|it| it["id"].as_str())).join(" "),
        "acls hosts http-read http-write jsonp legacy-peers root tls"
    );
    shell.fails(&format!("security check --job-server {}", cluster.master()), "is not a job server");
    shell.fails("job serve --ip=127.0.0.1 --port=0 --work_dir=w --credentials=absent", "absent");
    for off in ["", " --no-authenticate_http_readwrite", " --authenticate_http_readwrite=false"] {
        let refused = shell.exits(&format!("job serve --port=0 --work_dir=w --credential=absent{off}"), 2);
        assert!(
            refused.stderr.contains("--credential requires --authenticate_http_readwrite"),
            "{refused:?}"
        );
    }
}

#[test]
fn security_check_accepts_the_job_server_of_a_local_cluster() {
    let cluster = Cluster::local(1);
    let report =
        Shell::of(&cluster).exits(&format!("security check --json --job-server {}", cluster.master()), 1);
    assert!(
        report.stdout.contains(r#""id":"privileges""#) && !report.stdout.contains(r#""id":"tls""#),
        "{report:?}"
    );
}

#[test]
fn logs_follow_each_task_of_an_instance_to_its_end() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    let command = "command = 'trap \"echo stopped; exit\" TERM; echo started; sleep 1000 & wait'";
    write(&shell, "web", &[command, "update.healthy_for = '200ms'"]);
    shell.output("job apply web.toml");
    let mut logs = Daemon::spawn(shell.scratch, "logs", shell.command("job logs web --follow"));
    logs.until_printed("the first task", |output| output.find("started"));
    shell.output("job restart web");
    logs.until_printed("the end of the first task", |output| output.find("stopped\n"));
    logs.until_printed("the second task", |output| output.match_indices("started\n").nth(1).map(drop));
    assert!(logs.log().contains("following task web.0.2"));
}

#[test]
fn failing_schedule_is_reported_and_every_listed_run_has_its_output() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    let command = "command = 'echo run $MESOS_JOB_RUN; exit 1'";
    write(&shell, "nightly", &[command, "kind = 'scheduled'", "schedule.cron = '0 3 1 1 *'"]);
    assert_eq!(shell.output("job plan nightly.toml").matches("next run: ").count(), 3);
    shell.output("job apply nightly.toml");
    for run in 1..=4 {
        shell.fails(
            "job restart nightly",
            &format!("'mesos job logs nightly --task nightly.0.{run}.run-{run} --stderr'"),
        );
    }
    assert_eq!(shell.rows("job list"), ["nightly scheduled failed 1 0/1"]);
    assert_eq!(shell.output("job logs nightly --run 1"), "run 1\n");
    assert_eq!(shell.output("job logs nightly --run 4 --follow"), "run 4\n");
    assert_eq!(shell.output("job logs nightly --task nightly.0.2.run-2"), "run 2\n");
    let metric = "mesos_job_last_run_succeeded{mesos_job=\"nightly\"} 0";
    until("the metric", || get(cluster.master(), "/metrics").text().contains(metric).then_some(()));
    let missing = get(cluster.master(), "/jobs/v1/jobs/absent");
    assert_eq!(missing.header("mesos-error-code"), Some("job_not_found"));
}

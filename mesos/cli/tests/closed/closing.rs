//! Daemons with the state of an open cluster, and `mesos security close`.

use std::fs;
use std::net::TcpStream;

use mesos_testing::Lan;
use serde_json::Value;

use crate::harness::{
    Daemon, Finished, Framework, Scratch, command_task, finish, framework_info, get, get_json, mesos,
    post_json, until,
};

const MASTER: usize = 0;
const AGENT: usize = 1;
const JOB_SERVER: usize = 2;
const STRANGER: usize = 3;

fn run(scratch: &Scratch, words: &str) -> Finished {
    finish(mesos(scratch).args(words.split_whitespace()))
}

/// Starts a daemon in the work directory `name`, and waits until it reports its stage.
fn start(scratch: &Scratch, name: &str, address: &str, words: &str) -> Daemon {
    let (ip, port) = address.split_once(':').unwrap();
    let words =
        format!("{words} --ip={ip} --port={port} --no-hostname_lookup --work_dir={}", scratch.join(name));
    let daemon = Daemon::start(scratch, name, &Vec::from_iter(words.split_whitespace().map(str::to_owned)));
    until(name, || {
        (TcpStream::connect(address).is_ok() && get(address, "/access/status").status == 200).then_some(())
    });
    daemon
}

/// Leaves a work directory as it is after the first start that follows an upgrade.
fn inherit(scratch: &Scratch, name: &str) {
    fs::create_dir_all(scratch.join(&format!("{name}/security/{name}"))).unwrap();
    scratch.file(&format!("{name}/security/{name}/access"), "open\n");
}

fn stage(address: &str) -> Value {
    get_json(address, "/access/status")["stage"].clone()
}

fn metric(address: &str, name: &str) -> Option<f64> {
    get_json(address, "/metrics/snapshot")[name].as_f64()
}

#[test]
fn initialized_log_is_closed_and_a_log_without_a_record_is_listed_as_open() {
    // The commands look for a job server at its default port.
    let Some(_lan) = Lan::new(1) else { return };
    let scratch = Scratch::new();
    let address = "127.0.0.1:5050".to_owned();
    let initialized =
        run(&scratch, &format!("log initialize --path {}", scratch.join("master/replicated_log")));
    assert_eq!(initialized.code, Some(0), "{initialized:?}");
    let mut master = start(&scratch, "master", &address, "master");
    assert_eq!(stage(&address), "closed");
    master.kill();

    fs::remove_dir_all(scratch.join("master/security")).unwrap();
    let mut master = start(&scratch, "master", &address, "master");
    assert_eq!(stage(&address), "inherited");
    until("the master to lead", || (get(&address, "/weights").status == 200).then_some(()));
    assert_eq!(master.log().matches(" security: ").count(), 1, "{}", master.log());
    let reports = || {
        ["problems", "doctor"].map(|command| run(&scratch, &format!("{command} --master {address}")).stdout)
    };
    assert!(reports().iter().all(|report| report.contains("mesos security close")), "{:?}", reports());
    master.kill();

    let _master = start(&scratch, "master", &address, "master --profile=open");
    assert!(!reports().iter().any(|report| report.contains("mesos security close")), "{:?}", reports());
    let refused = run(&scratch, &format!("security close --master {address}"));
    assert!(refused.code == Some(1) && refused.stderr.contains("--profile=open"), "{refused:?}");
}

#[test]
fn cluster_is_closed_under_a_task_that_does_not_checkpoint() {
    let Some(lan) = Lan::new(4) else { return };
    let scratch = Scratch::new();
    let [master, agent, jobs] =
        [MASTER, AGENT, JOB_SERVER].map(|machine| format!("{}:505{machine}", Lan::ip(machine)));
    ["master", "agent", "jobs"].iter().for_each(|name| inherit(&scratch, name));
    let agent_words = format!(
        "agent --master={master} --runtime_dir={} --launcher=posix --isolation=posix/cpu \
         --registration_backoff_factor=10ms --resources=cpus:1;mem:256;disk:64",
        scratch.join("runtime")
    );
    let mut first_master = lan.on(MASTER, || start(&scratch, "master", &master, "master"));
    let _agent = lan.on(AGENT, || start(&scratch, "agent", &agent, &agent_words));
    until("the agent", || (metric(&master, "master/slaves_active") == Some(1.0)).then_some(()));
    let mut framework = Framework::subscribe(&master, framework_info("legacy"));
    let pid_file = scratch.join("pid");
    framework.run(|offer| command_task("old", offer, &format!("echo $$ >{pid_file}; exec sleep 600")));
    let pid: u32 = until("the task's pid", || fs::read_to_string(&pid_file).ok()?.trim().parse().ok());
    let _jobs =
        lan.on(JOB_SERVER, || start(&scratch, "jobs", &jobs, &format!("job serve --master={master}")));
    let job = scratch
        .file("job.toml", "name = 'new'\ncommand = 'sleep 600'\nresources = { cpus = 0.1, mem = 32 }\n");
    let applied = lan.on(JOB_SERVER, || {
        run(&scratch, &format!("job apply {job} --detach --server {jobs} --master {master}"))
    });
    assert_eq!(applied.code, Some(0), "{applied:?}");
    let has_both_frameworks = || (metric(&master, "master/frameworks_connected") == Some(2.0)).then_some(());
    until("the job server", has_both_frameworks);

    let close = |options: &str| {
        lan.on(MASTER, || run(&scratch, &format!("security close --master {master} {options}")))
    };
    let hub = Lan::ip(lan.hub());
    let refused = close("");
    assert!(
        refused.code == Some(1) && refused.stderr.contains(&format!("a framework at {hub}")),
        "{refused:?}"
    );
    assert_eq!(post_json(&master, "/access/found", &Value::Null).status, 403);
    assert_eq!(post_json(&agent, "/access/close", &Value::Null).status, 403);
    let planned = close(&format!("--trusted-networks {hub} --dry-run"));
    assert!(planned.code == Some(0) && planned.stdout.lines().count() == 4, "{planned:?}");
    assert_eq!(get_json(&master, "/access/status")["has_joined"], false);

    for options in [format!("--trusted-networks {hub}"), String::new()] {
        let closed = close(&options);
        assert!(closed.code == Some(0) && closed.stdout.contains("job servers: 1, agents: 1"), "{closed:?}");
    }
    // An agent does not trust an address that a container of another test has in its own network.
    for (machine, address) in [(lan.hub(), &master), (AGENT, &agent), (lan.hub(), &jobs)] {
        assert_eq!(lan.on(machine, || stage(address)), "closed");
        assert_eq!(lan.on(STRANGER, || get(address, "/metrics/snapshot").status), 403);
    }
    assert_eq!(post_json(&jobs, "/access/enrol", &Value::Null).status, 409);
    assert_eq!(post_json(&jobs, "/access/reopen", &Value::Null).status, 403);
    until("the job server", has_both_frameworks);
    assert!(fs::exists(format!("/proc/{pid}")).unwrap());
    assert_eq!(metric(&master, "master/slave_reregistrations"), Some(0.0));
    framework.kill("old");
    framework.updates_to("old", "TASK_KILLED");

    first_master.kill();
    let _master = lan.on(MASTER, || start(&scratch, "master", &master, "master"));
    assert_eq!(stage(&master), "closed");
    until("the agent", || (metric(&master, "master/slaves_active") == Some(1.0)).then_some(()));
    let report = run(&scratch, &format!("doctor --master {master} --rollback 0.1.3")).stdout;
    assert!(report.contains("[rollback-closed]") && !report.contains("[security-tls]"), "{report}");
    until("the undo", || (close("--undo").code == Some(0)).then_some(()));
    assert_eq!(lan.on(STRANGER, || stage(&agent)), "inherited");
}

//! Daemons join with a token.

use std::fs;
use std::path::Path;

use mesos_testing::{Lan, ZooKeeper, free_port};

use crate::harness::{Daemon, Finished, Scratch, Terminal, finish, get, mesos, mesos_on_a_terminal, until};

const AGENT_FLAGS: &str = "--resources=cpus:1;mem:512;disk:512;ports:[] --registration_backoff_factor=10ms";
const SESSION: &str = "--zk_session_timeout=6secs";

/// Starts a daemon whose log and work directory have its name.
fn start(scratch: &Scratch, name: &str, line: &str) -> Daemon {
    let mut arguments: Vec<_> = line.split(' ').map(str::to_owned).collect();
    arguments.push(format!("--work_dir={}", scratch.join(name)));
    if line.starts_with("agent") {
        arguments.extend(AGENT_FLAGS.split(' ').map(str::to_owned));
        arguments.push(format!("--runtime_dir={}", scratch.join(&format!("{name}-runtime"))));
    }
    Daemon::start(scratch, name, &arguments)
}

fn run(scratch: &Scratch, line: &str) -> Finished {
    finish(mesos(scratch).args(line.split(' ')))
}

#[track_caller]
fn output(scratch: &Scratch, line: &str) -> String {
    let finished = run(scratch, line);
    assert_eq!(finished.code, Some(0), "{finished:?}");
    finished.stdout.trim().to_owned()
}

#[track_caller]
fn until_logged(daemon: &Daemon, text: &str, count: usize) {
    until(text, || (daemon.log().matches(text).count() >= count).then_some(()));
}

#[track_caller]
fn until_exists(scratch: &Scratch, path: &str) {
    until(path, || Path::new(&scratch.join(path)).exists().then_some(()));
}

/// Returns a token from the master with this name, once that has an authority.
fn token(scratch: &Scratch, master: &str, kind: &str) -> String {
    until_exists(scratch, &format!("{master}/security/master/cert.pem"));
    output(scratch, &format!("security token {kind} --dir {master}/security/authority"))
}

#[track_caller]
fn until_agents(scratch: &Scratch, command: &str, count: usize) {
    until("the agents", || (run(scratch, command).stdout.matches(" yes ").count() == count).then_some(()));
}

#[test]
fn cluster_takes_one_command_for_each_daemon_and_outlives_its_first_master() {
    let scratch = Scratch::new();
    let Some(lan) = Lan::new(6) else { return };
    let Some(zookeeper) = ZooKeeper::start_at(Lan::ip(lan.hub()), 1) else { return };
    let zk = format!("--zk={} --quorum=2 {SESSION}", zookeeper.url("/mesos"));
    let on = |machine, name: &str, line: String| lan.on(machine, || start(&scratch, name, &line));
    let master = |machine, holder| {
        let line = format!("master --join={} {SESSION}", token(&scratch, holder, "master"));
        on(machine, &format!("master-{machine}"), line)
    };
    let job_server = |machine, holder| {
        let line = format!("job serve --join={} {zk}", token(&scratch, holder, "job-server"));
        on(machine, &format!("jobs-{machine}"), line)
    };
    let first = on(0, "master-0", format!("master --ip={} {zk}", Lan::ip(0)));
    let mut masters = vec![first, master(1, "master-0"), master(2, "master-0")];
    let mut job_servers = Vec::from_iter((0..3).map(|machine| job_server(machine, "master-0")));
    let for_agents = token(&scratch, "master-0", "agent");
    let agent = |machine| {
        let line = format!("agent --join={for_agents} --hostname=agent-{machine} {SESSION}");
        on(machine, &format!("agent-{machine}"), line)
    };
    let mut agents = vec![agent(3), agent(4)];
    for machine in [1, 2] {
        until_exists(&scratch, &format!("master-{machine}/security/master/standby.json"));
    }
    output(&scratch, &format!("login {}", token(&scratch, "master-0", "operator ann")));
    until_agents(&scratch, "agents", 2);
    scratch.file(
        "web.toml",
        "name = 'web'\ncommand = 'sleep 1000'\ncount = 2\n[resources]\ncpus = 0.1\nmem = 32\n",
    );
    until("a job server", || (run(&scratch, "job list").code == Some(0)).then_some(()));
    output(&scratch, "job apply web.toml");
    for daemon in masters.iter().chain(&job_servers).chain(&agents) {
        assert!(!daemon.log().contains("mesos1."), "a token is in a log");
    }
    assert!(!Path::new(&scratch.join("master-0/security/authority/agents")).exists());

    // A replica that has never voted would be lost with the first master.
    for log in ["master-1/replicated_log", "master-2/replicated_log", "jobs-1/jobs_log", "jobs-2/jobs_log"] {
        until(log, || {
            run(&scratch, &format!("log status --path {log}")).stdout.contains("voting").then_some(())
        });
    }
    for (daemons, name) in [(&mut masters, "master-0"), (&mut job_servers, "jobs-0")] {
        daemons.remove(0).kill();
        fs::remove_dir_all(scratch.join(name)).unwrap();
    }
    lan.on(1, || output(&scratch, "security take-over --work-dir master-1"));
    let holder = format!("--dir master-1/security/authority --master {}:5050", Lan::ip(1));
    output(&scratch, &format!("security remove master/{} {holder}", Lan::ip(0)));
    masters.push(master(5, "master-1"));
    job_servers.push(job_server(5, "master-1"));
    until_exists(&scratch, "master-5/security/master/standby.json");

    // Its token leads to the lost master.
    drop(agents.pop());
    agents.push(agent(4));
    until("a job server", || (run(&scratch, "job list").code == Some(0)).then_some(()));
    until_agents(&scratch, "agents", 2);
    assert_eq!(output(&scratch, "run --quiet whoami"), "root");
    assert!(output(&scratch, "job list").contains("web"));
}

#[test]
fn of_masters_that_start_at_once_only_one_founds_an_authority() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let scratch = Scratch::new();
    let zk = zookeeper.url(&format!("/founding-{}", std::process::id()));
    let line = format!("master --ip=127.0.0.1 --port=0 --zk={zk} --quorum=2");
    let count = |masters: &[Daemon], text| masters.iter().filter(|it| it.log().contains(text)).count();
    let masters = ["a", "b", "c"].map(|name| start(&scratch, name, &line));
    until("a founder", || {
        (count(&masters, "created the cluster's authority") == 1 && count(&masters, "exists already") == 2)
            .then_some(())
    });
    drop(masters);
    until_logged(&start(&scratch, "late", &line), "exists already", 1);
    let has_authority =
        |name: &&str| Path::new(&scratch.join(&format!("{name}/security/authority"))).exists();
    assert_eq!(["a", "b", "c", "late"].into_iter().filter(has_authority).count(), 1);
}

#[test]
fn agent_on_the_masters_machine_enrols_without_a_token_and_again_for_a_new_authority() {
    let (scratch, port) = (Scratch::new(), free_port());
    let agent = start(&scratch, "agent", &format!("agent --master=127.0.0.1:{port} --ip=127.0.0.1 --port=0"));
    for (count, name) in [(1, "first"), (2, "second")] {
        let master = start(&scratch, name, &format!("master --ip=127.0.0.1 --port={port}"));
        until_logged(&agent, "joined the authority of the master", count);
        until_agents(&scratch, &format!("agents --master 127.0.0.1:{port}"), 1);
        assert!(!master.log().contains("mesos1."));
    }
}

#[test]
fn terminal_shows_a_token_with_which_an_agent_joins_and_moves() {
    let (scratch, port) = (Scratch::new(), free_port());
    let mut command = mesos_on_a_terminal(&scratch);
    command.args(["master", "--ip=127.0.0.1", &format!("--port={port}"), "--work_dir=master"]);
    let mut terminal = Terminal::start(command, 24, 200);
    terminal.read_through("--join=");
    let shown = terminal.read_through("\n");
    let file = scratch.file("token", &format!("\u{feff}{shown}"));
    let agent_port = free_port();
    let agent =
        start(&scratch, "agent", &format!("agent --join=file://{file} --ip=127.0.0.1 --port={agent_port}"));
    until_agents(&scratch, &format!("agents --master 127.0.0.1:{port}"), 1);
    assert!(!get(&format!("127.0.0.1:{agent_port}"), "/flags").text().contains("mesos1."));
    drop(agent);

    fs::remove_file(&file).unwrap();
    fs::remove_dir_all(scratch.join("agent/meta")).unwrap();
    let agent = start(&scratch, "agent", &format!("agent --join=file://{file} --ip=127.0.0.2 --port=0"));
    until_logged(&agent, "mesos agent at 127.0.0.2", 1);
    let bundle =
        mesos_auth::Bundle::open(Path::new(&scratch.join("agent/security/agent")), mesos_auth::Role::Agent);
    assert!(bundle.unwrap().hosts().any(|host| host == "127.0.0.2"));
}

#[test]
fn token_of_another_authority_or_kind_is_refused_without_being_repeated() {
    let (scratch, port) = (Scratch::new(), free_port());
    let line = format!("master --ip=127.0.0.1 --port={port}");
    let first = start(&scratch, "first", &line);
    let [stale, operator] = ["agent", "operator ann"].map(|kind| token(&scratch, "first", kind));
    drop(first);
    let second = start(&scratch, "second", &line);
    for (token, reason) in
        [(&stale[..], "another authority"), (&operator, "of the kind 'operator'"), (&stale[..60], "damaged")]
    {
        let refused =
            run(&scratch, &format!("agent --join={token} --ip=127.0.0.1 --port=0 --work_dir=agent"));
        assert!(refused.code == Some(2) && refused.stderr.contains(reason), "{refused:?}");
        assert!(!refused.stderr.contains(token));
    }
    assert!(!second.log().contains("refusing to admit"), "the secret was sent");
}

#[test]
fn secure_master_admits_a_job_server_and_an_operator() {
    let (scratch, port) = (Scratch::new(), free_port());
    output(&scratch, "security init --dir ca --master 127.0.0.1");
    let line = format!("master --profile=secure --security_dir=ca --ip=127.0.0.1 --port={port}");
    let _master = start(&scratch, "master", &line);
    until_exists(&scratch, "ca/holder.json");
    let [jobs, ann] = ["job-server", "operator ann"]
        .map(|kind| output(&scratch, &format!("security token {kind} --dir ca")));
    let jobs_port = free_port();
    let line = format!("job serve --profile=secure --join={jobs} --ip=127.0.0.1 --port={jobs_port}");
    let _jobs = start(&scratch, "jobs", &line);
    output(&scratch, &format!("login {ann}"));
    let list = format!("job list --server 127.0.0.1:{jobs_port}");
    until("the job server", || (run(&scratch, &list).code == Some(0)).then_some(()));
}

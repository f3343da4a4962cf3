//! Operators and frameworks join with a token.

use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use mesos_testing::{Lan, ZooKeeper, free_port, skip};

use crate::harness::{Cluster, Connection, Daemon, Finished, Scratch, finish, get, mesos, request, until};

const JOB: &str = "name = \"web\"\ncommand = \"echo served; sleep 600\"\n";

fn run(home: &Scratch, arguments: &[&str]) -> Finished {
    finish(mesos(home).args(arguments))
}

#[track_caller]
fn succeed(home: &Scratch, arguments: &[&str]) -> String {
    let finished = run(home, arguments);
    assert_eq!(finished.code, Some(0), "{arguments:?}: {finished:?}");
    finished.stdout.trim().to_owned()
}

#[track_caller]
fn fail(home: &Scratch, arguments: &[&str], reason: &str) {
    let finished = run(home, arguments);
    assert!(finished.code != Some(0) && finished.stderr.contains(reason), "{arguments:?}: {finished:?}");
}

/// Runs a subcommand of `mesos security` on a master's machine.
#[track_caller]
fn security(scratch: &Scratch, master: &str, arguments: &[&str]) -> String {
    succeed(scratch, &[&["security"], arguments, &["--master", master]].concat())
}

fn start(scratch: &Scratch, name: &str, words: &[&str]) -> Daemon {
    let mut arguments: Vec<_> = words.iter().map(ToString::to_string).collect();
    arguments.push(format!("--work_dir={}", scratch.join(name)));
    Daemon::start(scratch, name, &arguments)
}

fn until_ok(address: &str, path: &str) {
    until(path, || (Connection::try_open(address).is_ok() && get(address, path).status == 200).then_some(()));
}

#[test]
fn workstation_uses_every_daemon_right_after_its_login() {
    let Some(lan) = Lan::new(2) else { return };
    let (scratch, home) = (Scratch::new(), Scratch::new());
    let master = format!("{}:5050", Lan::ip(lan.hub()));
    let ip = format!("--ip={}", Lan::ip(lan.hub()));
    let _master = start(&scratch, "master", &["master", &ip]);
    until_ok(&master, "/weights");
    let join = |kind| format!("--join={}", succeed(&scratch, &["security", "token", kind]));
    let _jobs = start(&scratch, "jobs", &["job", "serve", &ip, "--port=6000", &join("job-server")]);
    let (token, runtime) = (join("agent"), format!("--runtime_dir={}", scratch.join("runtime")));
    let _agent =
        lan.on(0, || start(&scratch, "agent", &["agent", &format!("--ip={}", Lan::ip(0)), &token, &runtime]));
    until("the agent", || (get(&master, "/state").json()["activated_slaves"] == 1.0).then_some(()));
    let server = master.replace(":5050", ":6000");
    until("the job server", || {
        (run(&scratch, &["job", "list", "--server", &server]).code == Some(0)).then_some(())
    });
    let (token, job) = (succeed(&scratch, &["security", "token", "operator"]), home.file("web.toml", JOB));

    assert_eq!(succeed(&scratch, &["run", "--master", &master, "echo for the owner"]), "for the owner");

    lan.on(1, || {
        let master_flag = format!("--master={master}");
        fail(&home, &["run", &master_flag, "true"], "mesos security token");
        fail(&home, &["execute", &master_flag, "--name=t", "--command=true"], "mesos security token");
        fail(&home, &["job", "apply", &job, "--server", &server], "mesos security token");

        succeed(&home, &["login", &token]);
        assert_eq!(succeed(&home, &["run", "id -u"]), "0");
        assert!(succeed(&home, &["agents"]).lines().count() > 1);
        succeed(&home, &["job", "apply", &job, "--detach"]);
        until("the output", || run(&home, &["job", "logs", "web"]).stdout.contains("served").then_some(()));
        assert_eq!(succeed(&home, &["job", "exec", "web", "--", "echo", "inside"]), "inside");
        succeed(&home, &["execute", "--name=t", "--command=true"]);
        succeed(&home, &["backup", "save", "backup"]);
        assert_eq!(succeed(&home, &["run", "--local", "echo own"]), "own");

        lan.on(lan.hub(), || succeed(&scratch, &["security", "remove", "admin"]));
        until("the revocation", || (run(&home, &["agents"]).code != Some(0)).then_some(()));
    });
}

#[test]
fn login_keeps_an_existing_configuration_and_its_token() {
    let (cluster, home) = (Cluster::separate(0, &[], &[]), Scratch::new());
    let file = home.join("token");
    let printed = security(
        &cluster.scratch,
        cluster.master(),
        &["token", "operator", "ann", "--read-only", "-o", &file],
    );
    assert_eq!(printed, "");
    std::fs::create_dir(home.join("mesos")).unwrap();
    home.file("mesos/config.toml", "master = 'other:1'\n");
    fail(&home, &["login", &file], "--force");

    succeed(&home, &["login", &file, "--force"]);
    assert_eq!(std::fs::read_to_string(home.join("mesos/config.toml.old")).unwrap(), "master = 'other:1'\n");
    for path in [file.clone(), home.join("mesos/config.keys"), home.join("mesos/config.keys/key.pem")] {
        assert_eq!(std::fs::metadata(&path).unwrap().permissions().mode() & 0o077, 0, "{path}");
    }
    succeed(&home, &["agents"]);
    // The certificate decides, although this user owns the master.
    fail(&home, &["weights", "set", "web=2"], "403");
    assert_ne!(run(&home, &["login", &file, "--force"]).code, Some(0));
    succeed(&home, &["agents"]);
}

#[test]
fn each_kind_of_token_has_its_own_use() {
    let (cluster, home) = (Cluster::separate(0, &[], &[]), Scratch::new());
    let (scratch, master) = (&cluster.scratch, cluster.master());
    fail(&home, &["login", &security(scratch, master, &["token", "agent"])], "--join");
    fail(scratch, &["security", "token", "operator", "--team=web", "--master", master], "--profile=secure");
    fail(scratch, &["security", "add-team", "web", "--master", master], "--profile=secure");

    let token = security(scratch, master, &["token", "framework", "spark"]);
    let directory = succeed(&home, &["login", &token, "--dir=spark"]);
    assert!(std::fs::read_to_string(format!("{directory}/env")).unwrap().contains(&directory));
    assert!(security(scratch, master, &["list"]).contains("spark"));

    let listed: serde_json::Value =
        serde_json::from_str(&security(scratch, master, &["tokens", "--json"])).unwrap();
    let id = listed[0]["id"].as_str().unwrap();
    security(scratch, master, &["tokens", "--withdraw", id]);
    assert!(!security(scratch, master, &["tokens"]).contains(id));
}

#[test]
fn web_ui_is_served_only_to_its_user_and_to_its_own_pages() {
    let (cluster, home) = (Cluster::separate(0, &[], &[]), Scratch::new());
    let token = security(&cluster.scratch, cluster.master(), &["token", "operator"]);
    let mut command = mesos(&home);
    command.args(["login", &token, "--ui"]).env("BROWSER", "true");
    let mut login = Daemon::spawn(&home, "login", command);
    let url = login.until_printed("the URL", |output| output.strip_suffix("/\n").map(str::to_owned));
    let ui = url.trim_start_matches("http://");

    assert!(get(ui, "/").text().contains("<html"));
    let call = |origin: &str| {
        let headers = [("Content-Type", "application/json"), ("Origin", origin)];
        request(ui, "POST", "/api/v1", &headers, br#"{"type": "GET_HEALTH"}"#).status
    };
    assert_eq!(call("http://localhost"), 200);
    assert_eq!(call("http://site.example"), 403);
    let mut rebound = Connection::open(ui);
    rebound.send(b"GET /state HTTP/1.1\r\nHost: site.example\r\n\r\n");
    assert_eq!(rebound.response().unwrap().status, 403);

    let mut events = Connection::open(ui);
    let body = r#"{"type": "SUBSCRIBE"}"#;
    let head = format!("POST /api/v1 HTTP/1.1\r\nHost: {ui}\r\nContent-Type: application/json\r\n");
    events.send(format!("{head}Content-Length: {}\r\n\r\n{body}", body.len()).as_bytes());
    assert_eq!(events.head().unwrap().status, 200);
    assert!(events.chunk().is_some());

    if !nix::unistd::geteuid().is_root() || Command::new("curl").arg("--version").output().is_err() {
        return skip("another user needs root and curl");
    }
    let fetched = finish(Command::new("curl").args(["-s", "--noproxy", "*", &url]).uid(65534).gid(65534));
    assert!(fetched.stdout.contains("only the user"), "{fetched:?}");
}

#[test]
fn restored_master_is_closed_and_has_the_authority_only_on_request() {
    let (mut cluster, home) = (Cluster::separate(0, &[], &[]), Scratch::new());
    let master = cluster.master().to_owned();
    succeed(&home, &["login", &security(&cluster.scratch, &master, &["token", "operator"])]);
    let save = ["backup", "save", "--only=registry", "--master", &master];
    succeed(&cluster.scratch, &[&save[..], &["plain"]].concat());
    succeed(&cluster.scratch, &[&save[..], &["full", "--with-authority"]].concat());
    assert!(!Path::new(&cluster.scratch.join("plain/authority")).exists());

    cluster.daemon().kill();
    let scratch = &cluster.scratch;
    let restore = ["backup", "restore", "--master-work-dir=restored", "--with-authority"];
    fail(scratch, &[&restore[..], &["plain"]].concat(), "saved without");
    succeed(scratch, &[&restore[..], &["full"]].concat());
    let port = format!("--port={}", master.split_once(':').unwrap().1);
    let _restored = start(scratch, "restored", &["master", "--ip=127.0.0.1", &port]);
    until_ok(&master, "/weights");
    assert_eq!(request(&master, "GET", "/state", &[("X-Forwarded-For", "10.0.0.9")], b"").status, 403);
    succeed(&home, &["agents"]);
}

#[test]
fn restored_authority_learns_a_later_removal_from_an_agent() {
    let (mut cluster, ann, bob) = (Cluster::separate(1, &[], &[]), Scratch::new(), Scratch::new());
    let master = cluster.master().to_owned();
    let agents_policy = cluster.scratch.join("agent-0/security/agent/credentials.json");
    let agent_knows_ann = || std::fs::read_to_string(&agents_policy).is_ok_and(|it| it.contains("\"ann\""));
    for (home, name) in [(&ann, "ann"), (&bob, "bob")] {
        succeed(home, &["login", &security(&cluster.scratch, &master, &["token", "operator", name])]);
    }
    until("the agent to know her", || agent_knows_ann().then_some(()));
    let unused = security(&cluster.scratch, &master, &["token", "operator", "eve"]);
    succeed(
        &cluster.scratch,
        &["backup", "save", "copy", "--only=registry", "--with-authority", "--master", &master],
    );
    security(&cluster.scratch, &master, &["remove", "ann"]);
    until("the agent to forget her", || (!agent_knows_ann()).then_some(()));

    cluster.daemon().kill();
    let scratch = &cluster.scratch;
    succeed(scratch, &["backup", "restore", "copy", "--master-work-dir=restored", "--with-authority"]);
    let port = format!("--port={}", master.split_once(':').unwrap().1);
    let _restored = start(scratch, "restored", &["master", "--ip=127.0.0.1", &port]);
    until_ok(&master, "/weights");
    until("the removal", || (run(&ann, &["agents"]).code != Some(0)).then_some(()));
    assert!(!security(scratch, &master, &["list"]).contains("ann"));
    succeed(&bob, &["agents"]);
    assert_ne!(run(&Scratch::new(), &["login", &unused]).code, Some(0));
}

#[test]
fn later_operator_runs_containers_only_as_nobody() {
    if !nix::unistd::geteuid().is_root() {
        return skip("switching users requires root");
    }
    let (cluster, home) = (Cluster::separate(1, &[], &[]), Scratch::new());
    std::fs::set_permissions(cluster.scratch.path(), std::fs::Permissions::from_mode(0o755)).unwrap();
    let token = security(&cluster.scratch, cluster.master(), &["token", "operator", "eve", "--user=nobody"]);
    succeed(&home, &["login", &token]);
    let credentials = cluster.scratch.join("agent-0/security/agent/credentials.json");
    until("the agent to know her", || {
        std::fs::read_to_string(&credentials).ok()?.contains("eve").then_some(())
    });
    let launch = ["containers", "launch", "--agent", cluster.agent(0)];
    until("the agent to apply that", || {
        let refused = run(&home, &[&launch[..], &["--user=root", "true"]].concat());
        refused.stderr.contains("Not authorized to run as user 'root'").then_some(())
    });
    fail(&home, &[&launch[..], &["--volume=/etc:etc", "true"]].concat(), "permission to run as root");
    let is_confined = "test $(id -u) = 65534 && grep -q 'NoNewPrivs:.1' /proc/self/status";
    let id = succeed(&home, &[&launch[..], &[is_confined]].concat());
    succeed(&home, &["containers", "wait", "--agent", cluster.agent(0), &id]);
}

#[test]
fn backup_of_an_open_cluster_restores_an_open_one() {
    let cluster = Cluster::separate(0, &["--profile=open"], &[]);
    succeed(&cluster.scratch, &["backup", "save", "copy", "--only=registry", "--master", cluster.master()]);
    let record_after = |flags: &[&str], work_dir: &str| {
        succeed(
            &cluster.scratch,
            &[&["backup", "restore", "copy", "--master-work-dir", work_dir], flags].concat(),
        );
        std::fs::read_to_string(cluster.scratch.join(&format!("{work_dir}/security/master/access"))).unwrap()
    };
    assert_eq!(record_after(&[], "known"), "open\n");
    assert_eq!(record_after(&["--offline-copy"], "unknown"), "closed\n");
}

#[test]
fn login_and_authority_outlive_the_first_master() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let (scratch, home) = (Scratch::new(), Scratch::new());
    let ports = [free_port(), free_port(), free_port()];
    let addresses = [0, 1, 2].map(|number| format!("127.0.0.{}:{}", number + 1, ports[number]));
    let zk = format!("--zk={}", zookeeper.url("/login-outlives"));
    let master = |number: usize, join: &[&str]| {
        let (ip, port) = (format!("--ip=127.0.0.{}", number + 1), format!("--port={}", ports[number]));
        let flags = ["master", &ip, &port, &zk, "--quorum=2", "--zk_session_timeout=6secs"];
        let daemon = start(&scratch, &format!("master-{number}"), &[&flags[..], join].concat());
        until_ok(&addresses[number], "/master/flags");
        daemon
    };
    let mut first = master(0, &[]);
    let token = |holder: &str, kind: &str| {
        until("a token", || {
            let finished = run(&scratch, &["security", "token", kind, "--master", holder]);
            (finished.code == Some(0)).then(|| finished.stdout.trim().to_owned())
        })
    };
    let _others =
        [1, 2].map(|number| master(number, &[&format!("--join={}", token(&addresses[0], "master"))]));
    for address in &addresses {
        until("a replica to vote", || {
            (get(address, "/metrics/snapshot").json()["registrar/log/recovered"] == 1.0).then_some(())
        });
    }
    succeed(&home, &["login", &token(&addresses[0], "operator")]);
    fail(&scratch, &["security", "take-over", "--master", &addresses[1]], "still responds");

    first.kill();
    succeed(&home, &["agents"]);
    security(&scratch, &addresses[1], &["take-over"]);
    let (other_home, token) =
        (Scratch::new(), security(&scratch, &addresses[1], &["token", "operator", "bob"]));
    succeed(&other_home, &["login", &token]);
    succeed(&other_home, &["agents"]);
    succeed(&home, &["agents"]);
}

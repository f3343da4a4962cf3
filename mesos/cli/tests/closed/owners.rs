//! The owner of a daemon needs no credential, and trusted networks need none either.

use std::net::Ipv4Addr;
use std::os::unix::process::CommandExt;
use std::process::Command;

use libprocess::Node;
use mesos_testing::{Lan, skip};

use crate::harness::{
    Cluster, Connection, Daemon, Framework, Scratch, command_task, finish, framework_info, get, interpreter,
    mesos, register_driver, request, shared, transcript, until,
};

const PORT: u16 = 5050;

fn status_with_host(address: &str, host: &str) -> u16 {
    let mut connection = Connection::open(address);
    connection.send(format!("GET /state HTTP/1.1\r\nHost: {host}\r\n\r\n").as_bytes());
    connection.response().unwrap().status
}

/// Starts a master on the hub of a [`Lan`], and returns its address.
fn start_master(lan: &Lan, scratch: &Scratch, flags: &[&str]) -> (Daemon, String) {
    let ip = Lan::ip(lan.hub());
    let mut arguments =
        vec!["master".to_owned(), format!("--ip={ip}"), format!("--work_dir={}", scratch.join("m"))];
    arguments.extend(flags.iter().map(ToString::to_string));
    let (daemon, address) = (Daemon::start(scratch, "master", &arguments), format!("{ip}:{PORT}"));
    until("the master", || {
        (Connection::try_open(&address).is_ok() && get(&address, "/state").status == 200).then_some(())
    });
    (daemon, address)
}

#[test]
fn foreign_host_names_and_jsonp_are_refused() {
    let cluster = shared();
    for address in [cluster.master(), cluster.agent(0)] {
        assert_eq!(status_with_host(address, "LocalHost:1"), 200);
        assert_eq!(status_with_host(address, "site.example"), 403);
        assert_eq!(get(address, "/state?jsonp=steal").status, 403);
    }
}

#[test]
fn flags_allow_further_host_names_and_jsonp() {
    let cluster = Cluster::separate(0, &["--allowed_hosts=mesos.example", "--allow_jsonp"], &[]);
    let statuses =
        ["mesos.example", "localhost", "site.example"].map(|host| status_with_host(cluster.master(), host));
    assert_eq!(statuses, [200, 200, 403]);
    assert!(get(cluster.master(), "/state?jsonp=show").text().starts_with("show("));
}

#[test]
fn proxy_of_the_owner_does_not_pass_on_its_trust() {
    let cluster = shared();
    for header in ["X-Forwarded-For", "Forwarded", "Via"] {
        let response = request(cluster.master(), "GET", "/state", &[(header, "10.0.0.9")], b"");
        assert_eq!(response.status, 403, "{header}");
        assert!(response.text().contains("--trusted_networks") && !response.text().trim().contains('\n'));
        let sender = ("Libprocess-From", "scheduler@127.0.0.1:1");
        let path = "/master/mesos.scheduler.Call";
        assert_eq!(request(cluster.master(), "POST", path, &[sender, (header, "10.0.0.9")], b"").status, 403);
    }
}

#[test]
fn owner_with_a_wrong_password_is_refused() {
    let cluster = shared();
    let password = libprocess::http::basic_authorization("nobody", "wrong");
    let headers = [("Authorization", password.to_str().unwrap())];
    assert_eq!(request(cluster.master(), "GET", "/state", &headers, b"").status, 401);
}

#[test]
fn owners_framework_can_name_any_principal() {
    let cluster = Cluster::separate(1, &[], &[]);
    let mut info = framework_info("named");
    info["principal"] = "unknown".into();
    let status =
        Framework::subscribe(cluster.master(), info).run(|offer| command_task("task", offer, "sleep 600"));
    assert_eq!(status["state"], "TASK_RUNNING", "{status}");
}

#[test]
fn only_members_of_the_group_join_the_owner() {
    let Some(lan) = Lan::new(0) else { return };
    if Command::new("curl").arg("--version").output().is_err() {
        return skip("curl is missing");
    }
    let scratch = Scratch::new();
    let users = scratch.file("passwd", "root:x:0:0::/:\nann:x:4001:4001::/:\nbob:x:4002:4002::/:\n");
    let groups = scratch.file("group", "root:x:0:\nmesos:x:4000:ann\n");
    let script = r#"mount --bind "$1" /etc/passwd && mount --bind "$2" /etc/group && exec "$3" master --work_dir="$4""#;
    let mut command = Command::new("unshare");
    command.args([
        "--mount",
        "sh",
        "-c",
        script,
        "sh",
        &users,
        &groups,
        env!("CARGO_BIN_EXE_mesos"),
        &scratch.join("m"),
    ]);
    let _master = Daemon::spawn(&scratch, "master", command);
    let url = format!("http://{}:{PORT}/flags", Lan::ip(lan.hub()));
    let fetch_as =
        |user| finish(Command::new("curl").args(["-s", "--noproxy", "*", &url]).uid(user).gid(user)).stdout;
    until("the member to be admitted", || fetch_as(4001).contains("work_dir").then_some(()));
    assert!(fetch_as(4002).contains("the group 'mesos'"));
}

#[test]
fn trusted_network_admits_frameworks_and_agents_without_credentials() {
    let Some(lan) = Lan::new(2) else { return };
    let scratch = Scratch::new();
    let (_master, master) = start_master(&lan, &scratch, &[&format!("--trusted_networks={}", Lan::ip(0))]);
    let refusal = lan.on(1, || get(&master, "/state"));
    assert_eq!(refusal.status, 403);
    assert!(refusal.text().contains("mesos security token"), "{}", refusal.text());

    lan.on(0, || {
        let arguments = [
            "agent".to_owned(),
            "--profile=open".to_owned(),
            format!("--master={master}"),
            format!("--ip={}", Lan::ip(0)),
            format!("--work_dir={}", scratch.join("a")),
            format!("--runtime_dir={}", scratch.join("r")),
            "--registration_backoff_factor=10ms".to_owned(),
        ];
        let _agent = Daemon::start(&scratch, "agent", &arguments);
        let node = Node::builder().bind((Ipv4Addr::UNSPECIFIED, 0).into()).advertise_ip(Lan::ip(0).into());
        register_driver(node.open_to_anyone(), &master, "spark", None);
        let mut framework = Framework::subscribe(&master, framework_info("existing"));
        assert_eq!(framework.run(|offer| command_task("task", offer, "sleep 600"))["state"], "TASK_RUNNING");
    });
}

#[test]
fn pymesos_runs_from_a_trusted_machine_with_its_own_executor() {
    let Some((lan, interpreter)) = Lan::new(1).zip(interpreter()) else { return };
    let scratch = Scratch::new();
    let (_master, master) = start_master(&lan, &scratch, &[&format!("--trusted_networks={}", Lan::ip(0))]);
    let _agents = [1, 2].map(|number| {
        let arguments = [
            "agent".to_owned(),
            format!("--master={master}"),
            format!("--ip={}", Lan::ip(lan.hub())),
            format!("--port={}", PORT + number),
            format!("--work_dir={}", scratch.join(&format!("a{number}"))),
            format!("--runtime_dir={}", scratch.join(&format!("r{number}"))),
        ];
        Daemon::start(&scratch, &format!("agent-{number}"), &arguments)
    });
    until("the agents", || (get(&master, "/state").json()["activated_slaves"] == 2.0).then_some(()));
    let seen = lan.on(0, || transcript(&scratch, &interpreter, "pymesos_scheduler.py", &[&master]));
    crate::clients::compare(&seen, &crate::clients::v1_expected());
}

#[test]
fn open_profile_and_flags_of_mesos_admit_other_machines() {
    let Some(lan) = Lan::new(1) else { return };
    let secrets = Scratch::new();
    for flag in
        ["--profile=open".to_owned(), format!("--credentials={}", secrets.file("known", "ann secret"))]
    {
        let scratch = Scratch::new();
        let (_master, master) = start_master(&lan, &scratch, &[&flag]);
        assert_eq!(lan.on(0, || status_with_host(&master, "any.example")), 200, "{flag}");
    }
}

#[test]
fn trusted_networks_are_refused_where_they_would_have_no_effect() {
    let scratch = Scratch::new();
    let credentials = format!("--credentials={}", scratch.file("known", "ann secret"));
    let flags = ["master", "--port=0", "--work_dir=m", "--trusted_networks=10.0.0.7", &credentials];
    let finished = finish(mesos(&scratch).args(flags));
    assert!(finished.code == Some(1) && finished.stderr.contains("has no effect"), "{finished:?}");
}

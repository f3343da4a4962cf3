//! What the users of a provider may do.

use nix::sys::signal::Signal;
use serde_json::{Value, json};

use super::Provider;
use crate::harness::{Daemon, finish, get, request, until};
use crate::secure::fixture::{ADMIN, Node, Secure};

#[test]
fn user_of_an_oidc_provider_works_in_a_team_with_a_token() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.succeed("security add-principal framework jobs --job-server --host 127.0.0.1", &[]);
    secure.succeed("security add-team web --user daemon --member oidc:ann", &[]);
    let provider = Provider::start();
    let flags = ["--oidc_issuer", &provider.issuer, "--oidc_audience=mesos"];
    secure.add_master("127.0.0.1", &flags);
    let master = secure.masters[0].address.clone();
    secure.add_agent("127.0.0.1", &master, &flags);
    let server = secure.node("job serve", "127.0.0.1", &[&flags[..], &["--master", &master]].concat());
    secure.until_agents(1);

    let config = "ca_file = 'security/ca.pem'\ntoken_file = 'token'\nrole = 'web'\nuser = 'daemon'";
    let config = secure.scratch.file("oidc.toml", config);
    let run = |words: &str| {
        finish(
            secure.command(words, &[]).env("MESOS_CONFIG", &config).env("MESOS_JOB_SERVER", &server.address),
        )
    };
    secure.scratch.file("token", &format!("{}\n", provider.token("ann", 600)));
    assert_eq!(run("run --quiet --master MASTER whoami").stdout, "daemon\n");
    secure
        .scratch
        .file("web.toml", "name = 'web'\ncommand = 'whoami; exec sleep 1000'\nupdate.healthy_for = 0");
    until("the job", || run("job apply web.toml").code.filter(|code| *code == 0));
    until("its output", || run("job logs web").stdout.find("daemon\n"));

    secure.scratch.file("token", &provider.token("ann", -600));
    assert!(run("tasks").stderr.contains("rejected the token: The token has expired"));
    let with =
        |bundle, token: String| secure.client(bundle).with("authorization", &format!("Bearer {token}"));
    for bundle in [None, Some(ADMIN)] {
        assert_eq!(with(bundle, provider.token("admin", 600)).get(&secure.masters[0], "/flags").0, 401);
    }

    let old = with(None, provider.token("ann", 600));
    provider.replace_key();
    let new = with(None, provider.token("ann", 600));
    until("the new key", || (new.get(&secure.masters[0], "/state").0 == 200).then_some(()));
    assert_eq!(old.get(&secure.masters[0], "/state").0, 401);
}

#[test]
fn member_of_a_group_logs_in_beside_another_provider() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.succeed("security add-principal framework jobs --job-server --host 127.0.0.1", &[]);
    secure.succeed("security add-team web --user daemon --member oidc-group:dev --member ci:deploy", &[]);
    secure.succeed("security add-team other --user games --member ci:other", &[]);
    let (staff, ci) = (Provider::start(), Provider::start());
    let others = json!([{ "name": "ci", "issuer": ci.issuer, "audience": "mesos" }]);
    let others = format!("--oidc_providers={others}");
    let flags = [
        "--oidc_issuer",
        &staff.issuer,
        "--oidc_audience=mesos",
        "--oidc_groups_claim=access.groups",
        &others,
    ];
    secure.add_master("127.0.0.1", &flags);
    let master = secure.masters[0].address.clone();
    secure.add_agent("127.0.0.1", &master, &flags);
    let server = secure.node("job serve", "127.0.0.1", &[&flags[..], &["--master", &master]].concat());
    secure.until_agents(1);
    let config =
        secure.scratch.file("oidc.toml", "ca_file = 'security/ca.pem'\nrole = 'web'\nuser = 'daemon'");
    let run = |words: &str, more: &[&str]| {
        finish(
            secure.command(words, more).env("MESOS_CONFIG", &config).env("MESOS_JOB_SERVER", &server.address),
        )
    };

    assert!(run("login --client-id mesos --issuer", &[&staff.issuer]).stderr.contains("ABCD"));
    // The first token has already expired.
    assert_eq!(run("secrets set key --file oidc.toml", &[]).code, Some(0));
    let variable = json!({ "name": "KEY", "type": "SECRET", "secret": { "type": "REFERENCE", "reference": { "name": "key" } } });
    let mut task =
        crate::harness::command_task("t", &json!({ "agent_id": { "value": "" } }), r#"test -n "$KEY""#);
    task["command"]["environment"] = json!({ "variables": [variable] });
    task["command"]["user"] = json!("daemon");
    let executed = run("execute --task", &[&task.to_string()]);
    assert_eq!(executed.code, Some(0), "{executed:?}");
    secure.scratch.file("web.toml", "name = 'web'\nkind = 'batch'\ncommand = 'true'");
    until("the job", || run("job apply web.toml", &[]).code.filter(|code| *code == 0));

    let whoami = "run --quiet --master MASTER whoami";
    assert_eq!(run(whoami, &[]).stdout, "daemon\n");
    assert_eq!(
        run("run --quiet --master MASTER --token", &[&ci.token("deploy", 600), "whoami"]).stdout,
        "daemon\n"
    );
    // Neither a group of another provider counts, nor one that a scheduler claims.
    let labels = json!({ "labels": [{ "key": "mesos.groups", "value": "oidc-group:dev" }] });
    let info = json!({ "user": "daemon", "name": "f", "role": "web", "labels": labels });
    let subscribe = json!({ "type": "SUBSCRIBE", "subscribe": { "framework_info": info } });
    let other = secure.client(None).with("authorization", &format!("Bearer {}", ci.token("other", 600)));
    let (_, response) = other.post(&secure.masters[0], "/api/v1/scheduler", &subscribe.to_string());
    assert!(response.contains("ot authorized"), "{response}");
    run("login --logout", &[]);
    assert_ne!(run(whoami, &[]).code, Some(0));
}

#[test]
fn stranger_with_a_valid_token_gets_only_the_login_and_no_user_is_an_agent() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.succeed("security add-principal framework jobs --job-server --host 127.0.0.1", &[]);
    secure.succeed("security add-team web --user daemon --member oidc:ann", &[]);
    let provider = Provider::start();
    let flags = ["--oidc_issuer", &provider.issuer, "--oidc_audience=mesos"];
    secure.add_master("127.0.0.1", &flags);
    let master = &secure.masters[0];
    let server =
        secure.node("job serve", "127.0.0.1", &[&flags[..], &["--master", &master.address]].concat());
    let [ann, eve] = ["ann", "eve"].map(|name| {
        secure.client(None).with("authorization", &format!("Bearer {}", provider.token(name, 600)))
    });
    until("the job server", || (ann.get(&server, "/jobs/v1/jobs").0 == 200).then_some(()));

    assert_eq!(ann.get(master, "/state").0, 200);
    assert_eq!(ann.get(&server, "/jobs/v1/discovery").0, 401);
    assert_eq!(eve.get(&server, "/jobs/v1/jobs").0, 401);
    for path in ["/state", "/slaves", "/version", "/help", "/viewer"] {
        assert_eq!(eve.get(master, path).0, 401, "{path}");
    }
    for path in ["/", "/static/main.js", "/login"] {
        assert_eq!(secure.client(None).get(master, path).0, 200, "{path}");
    }
    secure.fail("tasks --token", &[&provider.token("eve", 600)], "No team or ACL names oidc:eve");
}

#[test]
fn closed_master_shows_its_login_over_tls_and_admits_the_users_that_its_acls_name() {
    let Some(secure) = Secure::empty() else { return };
    let (provider, port) = (Provider::start(), mesos_testing::free_port());
    let own = ["master", "--ip=127.0.0.1", &format!("--port={port}"), "--work_dir=m"].map(str::to_owned);
    let daemon = Daemon::start(&secure.scratch, "master", &[&own[..], &provider.flags()].concat());
    let master = Node { daemon, address: format!("127.0.0.1:{port}") };
    let ca = until("the authority", || {
        std::fs::read_to_string(secure.scratch.join("m/security/master/ca.pem")).ok()
    });
    std::fs::create_dir(secure.scratch.join("security")).unwrap();
    secure.scratch.file("security/ca.pem", &ca);
    // A forwarded request does not get the rights of the master's owner.
    let forwarded = ("x-forwarded-for", "192.0.2.1");
    let stranger = secure.client(None).with(forwarded.0, forwarded.1);
    until("the login", || (stranger.get(&master, "/login").0 == 200).then_some(()));

    for path in ["/", "/static/main.js", "/login"] {
        assert_eq!(stranger.get(&master, path).0, 200, "{path}");
        assert_eq!(get(&master.address, path).status, 200, "{path}");
        assert_eq!(request(&master.address, "GET", path, &[forwarded], b"").status, 403, "{path}");
    }
    let ann = stranger.with("authorization", &format!("Bearer {}", provider.token("ann", 600)));
    for path in ["/state", "/version", "/viewer"] {
        assert_eq!([stranger.get(&master, path).0, ann.get(&master, path).0], [401, 401], "{path}");
    }
    let mut acls: Value = serde_json::from_str(&secure.read("m/security/authority/acls.json")).unwrap();
    acls["view_tasks"] =
        json!([{ "principals": { "values": ["oidc-group:dev"] }, "users": { "type": "ANY" } }]);
    secure.scratch.file("m/security/authority/acls.json", &acls.to_string());
    secure.succeed("security sync --dir m/security/authority --no-publish", &[]);
    until("the ACLs", || (ann.get(&master, "/state").0 == 200).then_some(()));
    assert_eq!(ann.get(&master, "/flags").0, 403);
}

#[test]
fn only_an_agent_itself_can_report_its_dead_ports() {
    let Some(mut secure) = Secure::init("--master 127.0.0.1 --agent 127.0.0.1 --agent 127.0.0.2") else {
        return;
    };
    secure.succeed("security add-principal framework jobs --job-server --host 127.0.0.1", &[]);
    secure.add_master("127.0.0.1", &[]);
    let master = secure.masters[0].address.clone();
    secure.add_agent("127.0.0.1", &master, &["--hostname=127.0.0.1"]);
    let server = secure.node("job serve", "127.0.0.1", &["--master", &master]);
    secure.scratch.file(
        "web.toml",
        "name = 'web'\ncommand = 'exec sleep 1000'\nports.http = {}\nupdate.healthy_for = 0",
    );
    let job = |words: &str| finish(secure.command(words, &[]).env("MESOS_JOB_SERVER", &server.address));
    until("the job", || job("job apply web.toml").code.filter(|code| *code == 0));
    let endpoint =
        || job("job endpoints web").stdout.split_once("127.0.0.1:")?.1.get(..5)?.parse::<u16>().ok();
    let port = until("its endpoint", endpoint);
    let agents: Value =
        serde_json::from_str(&secure.client(Some(ADMIN)).get(&secure.masters[0], "/slaves").1).unwrap();
    let report =
        json!({ "agent_id": agents["slaves"][0]["id"], "ports": [port], "reason": "no rule" }).to_string();
    let report_as = |ip: &str| {
        let agent = secure.client(Some(&format!("security/agents/{ip}"))).with("mesos-dead-ports", &report);
        assert_eq!(agent.get(&server, "/jobs/v1/discovery").0, 200);
    };

    // The real agent would contradict the reports.
    secure.agents[0].daemon.signal(Signal::SIGSTOP);
    report_as("127.0.0.2");
    assert_eq!(endpoint(), Some(port));
    until("the report", || {
        report_as("127.0.0.1");
        endpoint().is_none().then_some(())
    });
    secure.agents[0].daemon.signal(Signal::SIGCONT);
}

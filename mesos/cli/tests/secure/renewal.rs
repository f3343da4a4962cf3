//! Certificates over time: expiry, renewal, revocation, and the replacement of the CA.

use std::collections::BTreeSet;

use libprocess::http::Certificate;
use openssl::asn1::Asn1Time;
use openssl::hash::MessageDigest;
use openssl::pkey::PKey;
use openssl::x509::X509;
use serde_json::{Value, json};

use super::fixture::{ADMIN, Node, Secure};
use crate::harness::{TIMEOUT, until, until_within};

/// Written by `stored/generate_security.sh` with commit a1957e56.
const FORMAT_1: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/stored/format-1-security.tar.gz");

const JOB: &str = "name = 'web'\ncommand = 'exec sleep 10000'\nupdate.healthy_for = 0";
const COPIES: [&str; 3] =
    ["copy-of-masters-127.0.0.1", "copy-of-agents-127.0.0.1", "copy-of-frameworks-jobs"];

/// Starts a master, an agent and a job server with one job, each with a copy of its directory.
fn start(secure: &mut Secure) -> Node {
    secure.copies = true;
    secure.start(&[]);
    let server = secure.node("job serve", "127.0.0.1", &["--master", &secure.masters[0].address]);
    let admin = secure.client(Some(ADMIN));
    until("the job server", || (admin.get(&server, "/jobs/v1/jobs").0 == 200).then_some(()));
    secure.succeed("job apply --server", &[&server.address, &secure.scratch.file("web.toml", JOB)]);
    server
}

/// Returns the IDs and states of all tasks that there have been.
fn tasks(secure: &Secure) -> Vec<String> {
    let listed: Value =
        serde_json::from_str(&secure.client(Some(ADMIN)).get(&secure.masters[0], "/tasks").1).unwrap();
    listed["tasks"]
        .as_array()
        .unwrap()
        .iter()
        .map(|task| format!("{} {}", task["id"], task["state"]))
        .collect()
}

fn until_renewed(secure: &Secure, count: usize, validity_secs: u32) {
    let mut serials = COPIES.map(|_| BTreeSet::new());
    until_within(TIMEOUT * (1 + validity_secs / 30), "the renewals", || {
        for (copy, seen) in COPIES.iter().zip(&mut serials) {
            seen.insert(
                Certificate::read(&secure.scratch.path().join(copy).join("cert.pem")).unwrap().serial,
            );
        }
        serials.iter().all(|seen| seen.len() > count).then_some(())
    });
}

fn until_checked(secure: &Secure, server: &Node) {
    let check = || secure.run("security check --job-server", &[&server.address]);
    let report = until("a check without findings", || Some(check()).filter(|it| it.code == Some(0)));
    assert_eq!(report.stdout, "daemons checked: 3, findings: 0\n");
}

fn renew_revoke_and_replace(validity_secs: u32) {
    let Some(mut secure) = Secure::init("--master 127.0.0.1 --agent 127.0.0.1 --agent 127.0.0.2") else {
        return;
    };
    secure.succeed("security add-principal framework jobs --job-server --host 127.0.0.1", &[]);
    secure.succeed("security add-principal operator ann", &[]);
    let server = start(&mut secure);
    let before = tasks(&secure);
    secure.add_agent("127.0.0.2", &secure.masters[0].address.clone(), &[]);
    secure.until_agents(2);

    secure.succeed(&format!("security delegate --valid-for {validity_secs}secs"), &[]);
    until_renewed(&secure, 3, validity_secs);

    // The second agent has a renewed certificate, whose serial number the authority has never seen.
    let [ann, removed] =
        ["security/operators/ann", "copy-of-agents-127.0.0.2"].map(|it| secure.client(Some(it)));
    let nodes = [&secure.masters[0], &secure.agents[0], &server];
    assert_eq!(nodes.map(|node| ann.get(node, "/version").0), [200; 3]);
    secure.succeed("security remove ann", &[]);
    secure.succeed("security remove 127.0.0.2", &[]);
    for client in [&ann, &removed] {
        until("the revocation", || {
            nodes.iter().all(|node| client.get(node, "/version").0 == 0).then_some(())
        });
    }
    secure.until_agents(1);
    secure.agents.pop();
    let admin = secure.client(Some(ADMIN));
    let agents: Value = serde_json::from_str(&admin.get(&secure.masters[0], "/slaves").1).unwrap();
    for agent in agents["slaves"].as_array().unwrap().iter().filter(|agent| agent["active"] == false) {
        let call =
            json!({ "type": "MARK_AGENT_GONE", "mark_agent_gone": { "agent_id": { "value": agent["id"] } } });
        assert_eq!(admin.post(&secure.masters[0], "/api/v1", &call.to_string()).0, 200);
    }

    let old = secure.client(Some(ADMIN));
    secure.succeed("security replace-ca start", &[]);
    secure.fail("security replace-ca switch --timeout 3secs", &[], "framework/jobs");
    secure.succeed("security replace-ca switch --job-server", &[&server.address]);
    let finished = secure.run("security replace-ca finish --job-server", &[&server.address]);
    assert!(finished.code == Some(0) && finished.stderr.contains("published revision"), "{finished:?}");
    let nodes = [&secure.masters[0], &secure.agents[0], &server];
    for node in nodes {
        until(&format!("the old CA's end at {}", node.address), || {
            (old.get(node, "/version").0 == 0).then_some(())
        });
    }
    secure.until_agents(1);
    until_renewed(&secure, 1, validity_secs);
    until_checked(&secure, &server);
    assert_eq!(tasks(&secure), before);
    secure.succeed("job scale web 2 --server", &[&server.address]);
}

#[test]
fn cluster_keeps_its_task_through_renewals_a_revocation_and_a_new_ca() {
    renew_revoke_and_replace(24);
}

#[test]
#[ignore = "endurance run; see CONTRIBUTING.md"]
fn endurance_cluster_keeps_its_task_with_certificates_of_two_minutes() {
    renew_revoke_and_replace(120);
}

#[test]
fn directories_of_format_1_work_unchanged_and_accept_a_policy() {
    let Some(mut secure) = Secure::empty() else { return };
    secure.shell(&format!("tar -xzf {FORMAT_1} --no-same-owner"));
    let server = start(&mut secure);
    until_checked(&secure, &server);
    secure.shell(&format!("diff -r security/masters/127.0.0.1 {}", COPIES[0]));
    let ann = secure.login("ann", &secure.read("security/operators/ann/secret"));
    let nodes = [&secure.masters[0], &secure.agents[0], &server];
    assert_eq!(nodes.map(|node| ann.get(node, "/version").0), [200; 3]);

    secure.succeed("security remove ann", &[]);
    until("the removal", || nodes.iter().all(|node| ann.get(node, "/version").0 == 401).then_some(()));
    let value = secure.scratch.file("value", "a");
    secure.fail("secrets set key --file", &[&value], "copy each master's directory once");
    secure.shell(&format!("cp -a security/masters/127.0.0.1/. {}", COPIES[0]));
    secure.succeed("secrets set key --file", &[&value]);

    secure.shell(&format!("echo another >{}/masters.key", COPIES[0]));
    secure.fail("secrets list", &[], "masters.key cannot decrypt 'key' of role '*'");
    secure.fail("security check", &[], "cannot decrypt the stored secrets");
    secure.succeed("secrets set key --file", &[&value]);
    secure.succeed("secrets list", &[]);
}

#[test]
fn agent_that_is_absent_with_an_expired_certificate_is_reported() {
    let Some(mut secure) = Secure::init("--master 127.0.0.1 --agent 127.0.0.1 --agent 127.0.0.2") else {
        return;
    };
    secure.copies = true;
    secure.start(&[]);
    secure.succeed("security check", &[]);
    for agent in ["127.0.0.1", "127.0.0.2"] {
        let file = format!("security/agents/{agent}/cert.pem");
        let mut certificate = X509::builder().unwrap();
        let key = PKey::private_key_from_pem(secure.read("security/ca.key").as_bytes()).unwrap();
        certificate.set_pubkey(&key).unwrap();
        certificate.set_not_before(&Asn1Time::from_unix(0).unwrap()).unwrap();
        certificate.set_not_after(&Asn1Time::from_unix(1).unwrap()).unwrap();
        certificate.sign(&key, MessageDigest::sha256()).unwrap();
        std::fs::write(secure.scratch.path().join(file), certificate.build().to_pem().unwrap()).unwrap();
    }
    // The running agent has a valid copy.
    secure.fail("security check", &[], "has expired\n  on:  agent 127.0.0.2\n");
}

#[test]
fn expiry_and_a_missing_revocation_are_reported() {
    let Some(mut secure) = Secure::init("--master 127.0.0.1 --agent 127.0.0.1 --days 1") else { return };
    secure.copies = true;
    secure.start(&[]);
    secure.fail("security check", &[], "\nown-expiry: ");
    secure.fail("security check --json", &[], r#""id":"expiry""#);
    for node in [&secure.masters[0], &secure.agents[0]] {
        until("the warning", || node.daemon.log().find("the certificate or its CA expires soon"));
        let metrics = secure.client(Some(ADMIN)).get(node, "/metrics").1;
        assert!(metrics.contains("\nmesos_security_certificate_overdue 1\n"), "{metrics}");
    }
    secure.succeed("security add-principal operator ann --no-publish", &[]);
    secure.fail("security check", &[], "behind: ");
    secure.succeed("security publish", &[]);
    until("the policy", || (!secure.run("security check", &[]).stdout.contains("behind: ")).then_some(()));

    secure.succeed("security init --dir foreign --master 127.0.0.1", &[]);
    let (status, _) = secure.client(None).post(
        &secure.masters[0],
        "/security/publish",
        &secure.read("foreign/policy.json"),
    );
    assert_eq!(status, 403);
    secure.fail("security publish --dir foreign", &[], "certificate");
}

#[test]
fn intermediate_ca_of_an_organization_is_trusted_without_its_siblings() {
    let Some(mut secure) = Secure::empty() else { return };
    secure.shell(
        "new() { name=$1; shift; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 400 \
             -keyout $name.key -out $name.pem \"$@\"; }
         new root -subj /CN=root
         new own -subj /CN=own -CA root.pem -CAkey root.key
         mkdir sibling
         new sibling/cert -subj /OU=operator/CN=admin -CA root.pem -CAkey root.key
         mv sibling/cert.key sibling/key.pem",
    );
    secure.fail("security init --ca-cert own.pem --ca-key root.key", &[], "key");
    secure.succeed("security init --ca-cert own.pem --ca-key own.key", &[]);
    secure.start(&[]);
    secure.succeed("run --master MASTER true", &[]);
    assert_eq!(secure.client(Some("sibling")).get(&secure.masters[0], "/state").0, 0);
}

#[test]
fn agent_cannot_use_a_hostname_that_its_certificate_lacks() {
    let Some(mut secure) = Secure::init("--master 127.0.0.1 --agent 127.0.0.1") else { return };
    secure.copies = true;
    secure.add_master("127.0.0.1", &[]);
    let master = secure.masters[0].address.clone();
    secure.add_agent("127.0.0.1", &master, &["--hostname=db.example"]);
    assert!(!secure.agents[0].daemon.wait().success());
    assert!(
        secure.agents[0].daemon.log().contains("the agent's hostname is db.example, but its certificate")
    );

    // An agent that skips its own check.
    let info = mesos_api::v1::AgentInfo { hostname: "db.example".to_owned(), ..Default::default() };
    let message = mesos_api::internal::RegisterSlaveMessage { slave: info, ..Default::default() };
    let bundle = secure.scratch.path().join(COPIES[1]);
    let (tls, policy) = mesos_daemon::security::transport(Some(&bundle), mesos_auth::Role::Agent).unwrap();
    let node =
        libprocess::Node::builder().simplex().tls(tls.unwrap()).access_policy(std::sync::Arc::new(policy));
    let node = super::fixture::RUNTIME.block_on(node.start()).unwrap();
    let (from, to) =
        (libprocess::Upid::new("slave(1)", node.address()), format!("master@{master}").parse().unwrap());
    until("the refusal", || {
        node.send(&from, &to, &message);
        secure.masters[0].daemon.log().find("rejecting an agent whose certificate lacks its hostname")
    });
    assert!(!secure.succeed("agents --json", &[]).contains("db.example"));
}

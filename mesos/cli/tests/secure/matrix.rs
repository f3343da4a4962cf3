//! Every route, call and message, with no credentials, wrong ones, and those of each role.

use std::collections::BTreeMap;

use mesos_api::{ext::v1 as ext, v1};
use mesos_auth::JwtAuthenticator;

use super::fixture::{ADMIN, Client, Node, Secure, names};

const ROUTES: &str = include_str!("routes.tsv");
const MESSAGES: &str = include_str!("../../../api/tests/wire/v0-messages.tsv");

/// The messages that Mesos 1.5 does not have, in the format of that table.
const LATER_MESSAGES: &str = "\
slave(1)\tmaster\tmesos.internal.DrainSlaveMessage
slave(1)\tmaster\tmesos.ext.v1.VolumesClaimedMessage
master\tslave(1)\tmesos.ext.v1.ClaimVolumesMessage
slave(1)\tmaster\tmesos.ext.v1.VolumeAdmittedMessage
master\tslave(1)\tmesos.ext.v1.AdmitVolumeMessage
master\tslave(1)\tmesos.ext.v1.AgentConditionsMessage
master\t-\tUnknownMessage";

/// Starts a cluster, and returns it with a client for each kind of identity.
fn cluster() -> Option<(Secure, Vec<(&'static str, Client)>)> {
    let mut secure = Secure::init("")?;
    secure.succeed("security add-principal framework web --host 127.0.0.1", &[]);
    secure.succeed("security add-node master gone,127.0.0.1", &[]);
    let revoked = secure.client(Some("security/masters/gone"));
    secure.succeed("security remove gone", &[]);
    secure.succeed("security init --dir foreign", &[]);
    secure.start(&[]);
    let token = |key: &str| {
        let token =
            JwtAuthenticator::new("", key.as_bytes()).unwrap().token(&[("cid".into(), "c".into())].into());
        secure.client(None).with("authorization", &format!("Bearer {}", token.unwrap()))
    };
    let clients = vec![
        ("stranger", secure.client(None).with(mesos_auth::ON_BEHALF_OF, "admin")),
        ("stranger", secure.login("admin", "wrong")),
        ("stranger", secure.login("admin", "")),
        ("invalid", secure.client(Some("foreign/masters/localhost"))),
        ("invalid", revoked),
        ("invalid", token("wrong")),
        ("executor", token(&secure.read("security/agents/localhost/jwt.key"))),
        ("master", secure.client(Some("security/masters/localhost"))),
        ("agent", secure.client(Some("security/agents/localhost")).with(mesos_auth::ON_BEHALF_OF, "admin")),
        ("framework", secure.client(Some("security/frameworks/web"))),
        ("framework", secure.login("web", &secure.read("security/frameworks/web/secret"))),
        ("operator", secure.client(Some(ADMIN))),
        ("operator", secure.login("admin", &secure.read(&format!("{ADMIN}/secret")))),
    ];
    Some((secure, clients))
}

/// A certificate of another authority fails the handshake.
fn is_rejected(role: &str, status: u16) -> bool {
    matches!((role, status), (_, 401 | 403) | ("invalid", 0))
}

fn state(secure: &Secure) -> [String; 3] {
    let (admin, master) = (secure.client(Some(ADMIN)), &secure.masters[0]);
    [(master, "/state"), (master, "/registrar(1)/registry"), (&secure.agents[0], "/containers")]
        .map(|(node, path)| admin.get(node, path).1)
}

fn calls(path: &str) -> Vec<&'static str> {
    match path {
        "/master/api/v1" => names(v1::master::call::Type::as_str_name),
        "/master/api/v1/scheduler" => names(v1::scheduler::call::Type::as_str_name),
        "/master/api/ext/v1" => names(ext::call::Type::as_str_name),
        "/slave(1)/api/v1" => names(v1::agent::call::Type::as_str_name),
        "/slave(1)/api/v1/executor" => names(v1::executor::call::Type::as_str_name),
        "/slave(1)/api/v1/resource_provider" => names(v1::resource_provider::call::Type::as_str_name),
        "/slave(1)/api/ext/v1" => names(ext::agent_call::Type::as_str_name),
        "/master/api/ext/v1/secrets" => names(ext::secret_call::Type::as_str_name),
        _ if path.ends_with("/api/ext/v1/storage") => names(ext::storage_call::Type::as_str_name),
        _ => vec![""],
    }
}

fn check_route(node: &Node, path: &str, allowed: &str, (role, client): &(&str, Client)) {
    let is_allowed = allowed.split(',').any(|it| it == *role)
        || allowed == "anyone" && !["invalid", "executor"].contains(role);
    let (status, text) = client.get(node, &path.replace(['{', '}'], ""));
    assert_eq!(!is_rejected(role, status), is_allowed, "{role}: GET {path}: {status} {text:.200}");
    // After a failed handshake, the daemon does not read the request.
    if is_allowed || status == 0 {
        return;
    }
    for call in calls(path) {
        let (status, _) =
            client.post(node, &path.replace(['{', '}'], ""), &format!(r#"{{"type":"{call}"}}"#));
        assert!(is_rejected(role, status), "{role}: POST {path} {call}: {status}");
    }
}

#[test]
fn every_route_and_call_requires_its_role() {
    let Some((secure, clients)) = cluster() else { return };
    let before = state(&secure);
    let rows: BTreeMap<_, _> = ROUTES.lines().skip(1).filter_map(|row| row.rsplit_once('\t')).collect();
    for (daemon, node) in [("master", &secure.masters[0]), ("agent", &secure.agents[0])] {
        for path in secure.client(Some(ADMIN)).routes(node) {
            let allowed = rows
                .get(&*format!("{daemon}\t{path}"))
                .unwrap_or_else(|| panic!("add {daemon} {path} to routes.tsv"));
            clients.iter().for_each(|client| check_route(node, &path, allowed, client));
        }
    }
    let (_, executor) = clients.iter().find(|(role, _)| *role == "executor").unwrap();
    for call in calls("/slave(1)/api/v1") {
        let (status, _) = executor.post(&secure.agents[0], "/api/v1", &format!(r#"{{"type":"{call}"}}"#));
        assert!(matches!(status, 400 | 403), "{call}: {status}");
    }
    assert_eq!(state(&secure), before);
}

/// Each rejection costs a TLS handshake, so the identities take turns.
#[test]
fn every_message_requires_the_certificate_of_its_sender() {
    check_messages(Identities::SenderAndOneOther);
}

#[test]
#[ignore = "endurance run; see CONTRIBUTING.md"]
fn endurance_every_message_is_rejected_from_every_other_identity() {
    check_messages(Identities::All);
}

/// The identities that each message is sent with.
#[derive(PartialEq)]
enum Identities {
    SenderAndOneOther,
    All,
}

fn check_messages(identities: Identities) {
    let Some((secure, clients)) = cluster() else { return };
    let (before, master, agent) = (state(&secure), &secure.masters[0], &secure.agents[0]);
    let rows = MESSAGES.lines().chain(LATER_MESSAGES.lines()).filter(|row| !row.starts_with('#')).skip(1);
    for (turn, row) in rows.enumerate() {
        let [receiver, senders, name, ..] = row.split('\t').collect::<Vec<_>>()[..] else { panic!("{row}") };
        let (node, peer, sender) = match receiver {
            "scheduler-<uuid>" | "executor(1)" => continue,
            "slave(1)" | "crammd5-authenticatee(N)" => (agent, master, "master"),
            _ if name.contains(".log.") => (master, master, "master"),
            _ if senders.contains("slave(1)") => (master, agent, "agent"),
            _ => (master, agent, "none"),
        };
        let send = |client: &Client, from: &str| {
            client
                .with("libprocess-from", &format!("master@{from}"))
                .post(node, &format!("/{receiver}/{name}"), "")
                .0
        };
        for (number, (role, client)) in clients.iter().enumerate() {
            if identities == Identities::SenderAndOneOther
                && *role != sender
                && number != turn % clients.len()
            {
                continue;
            }
            // The right role is rejected as a peer of Apache Mesos, and with the address of another host.
            let from = if *role == sender { "127.0.0.99:1" } else { &peer.address };
            let statuses =
                [send(client, &peer.address), send(&client.with("libprocess-token", &"0".repeat(64)), from)];
            assert!(statuses.iter().all(|status| is_rejected(role, *status)), "{role}: {row}: {statuses:?}");
        }
    }
    assert_eq!(state(&secure), before);
}

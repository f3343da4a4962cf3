//! Addresses of a master that its certificate does not contain.

use std::sync::Arc;

use libprocess::Node;
use mesos_auth::Role;

use super::fixture::{ADMIN, Secure};
use crate::harness::{register_driver, until};

#[test]
fn agent_driver_and_job_server_use_any_address_of_a_master_but_of_no_other_member() {
    let Some(mut secure) = Secure::init("--master 127.0.0.2 --agent 127.0.0.3 --agent 127.0.0.4") else {
        return;
    };
    secure.succeed("security add-principal framework jobs --job-server --host 127.0.0.5", &[]);
    secure.add_master("0.0.0.0", &[]);
    let alias = secure.masters[0].address.replace("0.0.0.0", "localhost");
    secure.masters[0].address = alias.replace("localhost", "127.0.0.2");
    secure.add_agent("127.0.0.3", &alias, &[]);
    secure.until_agents(1);

    let bundle = secure.scratch.path().join("security/frameworks/jobs");
    let (tls, peers) = mesos_daemon::security::transport(Some(&bundle), Role::Framework).unwrap();
    let node = Node::builder().simplex().bind("127.0.0.5:0".parse().unwrap()).tls(tls.unwrap());
    register_driver(node.access_policy(Arc::new(peers)), &alias, "jobs", None);

    let mut server = secure.node("job serve", "0.0.0.0", &["--master", &alias]);
    let server_alias = server.address.replace("0.0.0.0", "127.0.0.1");
    server.address = server.address.replace("0.0.0.0", "127.0.0.5");
    let admin = secure.client(Some(ADMIN));
    until("the server", || (admin.get(&server, "/jobs/v1/jobs").0 == 200).then_some(()));
    secure.scratch.file("once.toml", "name = 'once'\nkind = 'batch'\ncommand = 'true'");
    secure.succeed("job apply once.toml --server", &[&server.address]);

    secure.add_agent("127.0.0.4", &server_alias, &[]);
    let log = || secure.agents[1].daemon.log();
    until("the rejection", || log().find("the server certificate is valid for neither 127.0.0.1"));
    assert!(!log().contains("detected a master"), "{}", log());
}

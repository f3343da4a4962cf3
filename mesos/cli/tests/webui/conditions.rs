//! The web UI and the commands show the same conditions of an agent.

use std::net::TcpListener;

use mesos_api::ext::v1::RegistrationExtension;
use mesos_api::internal::ReregisterSlaveMessage;
use mesos_api::v1::AgentInfo;
use serde_json::{Value, json};
use stout::WireMessage;

use super::NAME;
use crate::harness::{Browser, Cluster, Scratch, finish, get_json, mesos, request, until};

/// Registers a simulated agent, which lasts as long as the returned socket.
fn register(master: &str, conditions: &Value) -> TcpListener {
    let socket = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let slave = AgentInfo { hostname: "sick".to_owned(), id: Some("m-S0".into()), ..AgentInfo::default() };
    let message = ReregisterSlaveMessage { slave, version: Some("1.5.2".to_owned()), ..Default::default() };
    let extension = json!({"announcement": {"conditions": conditions}}).to_string();
    let extension: RegistrationExtension = mesos_api::json::from_str(&extension).expect("an extension");
    let body = [message.encode_wire(), mesos_api::protobuf::encode(&extension)].concat();
    let path = format!("/master/{}", ReregisterSlaveMessage::wire_name());
    let from = format!("slave(1)@{}", socket.local_addr().expect("an address"));
    assert_eq!(request(master, "POST", &path, &[("Libprocess-From", &from)], &body).status, 202);
    until("the conditions", || get_json(master, "/agent-conditions").get("agents").cloned());
    socket
}

#[test]
fn commands_and_pages_show_the_conditions_of_an_agent_as_text() {
    let cluster = Cluster::separate(0, &["--agent_ping_timeout=10mins"], &[]);
    let conditions = json!([
        {"kind": "DISK_STALLED", "subject": "/work", "message": "no response", "prevents_launches": true},
        {"kind": "DAMAGED_RECORD", "subject": NAME},
    ]);
    let _agent = register(cluster.master(), &conditions);
    let texts = ["disk stalled (/work): no response".to_owned(), format!("damaged record ({NAME})")];
    let scratch = Scratch::new();
    let run =
        |arguments: &[&str]| finish(mesos(&scratch).args(arguments).args(["--master", cluster.master()]));
    let (problems, agents) = (run(&["problems"]), run(&["agents"]));
    for text in &texts {
        assert!(problems.stdout.contains(text), "{problems:?}");
        assert!(agents.stderr.contains(text), "{agents:?}");
    }
    assert!(agents.stdout.contains("unhealthy"), "{agents:?}");
    let listing: Value = serde_json::from_str(&run(&["agents", "--json"]).stdout).expect("JSON");
    assert_eq!(listing["get_agents"]["agents"][0]["conditions"], conditions);

    let Some(browser) = Browser::start() else { return };
    let shows =
        |text: &str| browser.until(&format!("return document.body.textContent.includes({})", json!(text)));
    browser.open(&format!("http://{}/#/agents", cluster.master()));
    shows("Unhealthy: disk stalled");
    for (page, label) in [("", "Problems"), ("agents/m-S0", "Conditions")] {
        browser.open(&format!("http://{}/#/{page}", cluster.master()));
        browser.until(&format!("return Boolean(document.querySelector('table[aria-label={label}]'))"));
        for text in &texts {
            shows(text);
        }
        assert_eq!(browser.run("return document.querySelectorAll('table img').length"), 0);
    }
}

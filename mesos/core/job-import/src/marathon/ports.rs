//! Converts an app's network and ports.

use std::collections::HashSet;

use serde_json::{Map, Value, json};

use crate::Error;
use crate::environment::Environment;
use crate::job_file::JobFile;
use crate::names::Names;
use crate::node::Node;

const PORTS_MAX: usize = 63;
pub(super) const NO_SERVICE_PORTS: &str = "there are no service ports; clients use `mesos job endpoints`";
const BECAME_BRIDGE: &str = "became network = \"bridge\", the only private network";

#[derive(Clone, Copy, PartialEq)]
enum Network {
    Host,
    Bridge,
    /// A network of the operator, or none. The job gets the bridge network.
    Other,
}

/// A port of the job. A number of 0 stands for any.
#[derive(Default)]
struct Port {
    name: String,
    /// The name in the app.
    original_name: Option<String>,
    /// The number in Marathon's variable `PORT_<number>`.
    declared: u16,
    container: u16,
    host: u16,
    is_udp: bool,
    /// Whether Marathon's variables held the container port, because there was no host port.
    is_private: bool,
}

/// The ports of a job, in Marathon's order.
pub(super) struct Ports {
    network: Network,
    list: Vec<Port>,
    names: Names,
}

impl Ports {
    pub(super) fn convert(app: &Node<'_>, file: &mut JobFile) -> Result<Self, Error> {
        let network = network(app)?;
        let mut ports = Self { network, list: Vec::new(), names: Names::default() };
        let container = app.get("container")?;
        let (current, older) = match network {
            Network::Host => (app.get("portDefinitions")?, app.get("ports")?),
            _ => (container.get("portMappings")?, container.get("docker")?.get("portMappings")?),
        };
        let entries = if current.is_present() { &current } else { &older };
        let items = entries.first_items(PORTS_MAX + 1)?;
        for (index, entry) in items.iter().enumerate() {
            match network {
                _ if index == PORTS_MAX => {
                    entry.report("a job has at most 63 ports, so this and all later ones are omitted");
                    entries.consume();
                }

                Network::Host => ports.add_definition(entry, &app.get("requirePorts")?)?,
                _ => ports.add_mapping(entry)?,
            }
        }
        // API responses repeat the numbers of `portDefinitions` in `ports`.
        if *older.value == json!(ports.list.iter().map(|port| port.declared).collect::<Vec<_>>()) {
            older.consume();
        }
        if !entries.is_present() && network != Network::Other {
            ports.list.push(Port { name: "default".to_owned(), ..Port::default() });
        }

        if network != Network::Host {
            file.set("network", "bridge");
        }
        for port in &ports.list {
            file.set_in("ports", &port.name, port.value());
        }
        Ok(ports)
    }

    /// Adds an entry of `portDefinitions`, or a number from `ports`.
    fn add_definition(&mut self, entry: &Node<'_>, require_ports: &Node<'_>) -> Result<(), Error> {
        let number = if entry.value.is_object() { entry.get("port")? } else { entry.clone() };
        let mut port = self.new_port(entry)?;
        port.declared = number.port()?;
        if require_ports.flag()? == Some(true) {
            port.host = self.host_port(&number)?;
        } else if port.declared != 0 {
            number.report(NO_SERVICE_PORTS);
        }
        self.list.push(port);
        Ok(())
    }

    fn add_mapping(&mut self, entry: &Node<'_>) -> Result<(), Error> {
        let host = entry.get("hostPort")?;
        let mut port = self.new_port(entry)?;
        port.container = entry.get("containerPort")?.port()?;
        port.declared = port.container;
        port.host = self.host_port(&host)?;
        port.is_private = self.network == Network::Other && !host.is_present();
        if port.is_private {
            host.report("the port is also published on a free port of the agent");
        } else if port.original_name.is_some() && port.container != 0 {
            let variable = port.variable();
            let reason = format!("{variable} now holds the container port, and HOST_{variable} the agent's");
            entry.get("name")?.report(reason);
        }
        self.list.push(port);
        Ok(())
    }

    /// Returns a port with the name and protocol of `entry`.
    fn new_port(&mut self, entry: &Node<'_>) -> Result<Port, Error> {
        let fallback = format!("port{}", self.list.len());
        if !entry.value.is_object() {
            return Ok(Port { name: self.names.assign(&fallback), ..Port::default() });
        }
        let name_field = entry.get("name")?;
        let original = name_field.text()?;
        // '-' and '_' are the same character in a port's variable.
        let name = self.names.assign(&original.unwrap_or(&fallback).replace('_', "-"));
        if original.is_some_and(|original| original != name) {
            name_field.report(format!("the port is named '{name}'"));
        }
        let protocol = entry.get("protocol")?;
        let text = protocol.text()?.unwrap_or("tcp");
        if text != "tcp" && text != "udp" {
            protocol.report("became tcp, because a port has one protocol; add a second port for udp");
        }
        let original_name = original.map(str::to_owned);
        Ok(Port { name, original_name, is_udp: text == "udp", ..Port::default() })
    }

    fn host_port(&self, field: &Node<'_>) -> Result<u16, Error> {
        let number = field.port()?;
        if number != 0 && self.list.iter().any(|port| port.host == number) {
            field.report("became any free port, because another port has this number");
            return Ok(0);
        }
        Ok(number)
    }

    /// Returns the job's name for the TCP port at an index.
    pub(super) fn by_index(&self, index: u32) -> Option<&str> {
        self.list.get(index as usize)?.tcp_name()
    }

    /// Returns the job's name for the TCP port with a fixed number.
    pub(super) fn by_number(&self, number: u16) -> Option<&str> {
        self.list.iter().filter(|it| it.container == number || it.host == number).find_map(Port::tcp_name)
    }

    /// Returns the job's name for the TCP port with a name in the app.
    pub(super) fn by_name(&self, name: &str) -> Option<&str> {
        self.list.iter().find(|it| it.original_name.as_ref().unwrap_or(&it.name) == name)?.tcp_name()
    }

    pub(super) fn reserved_variables(&self) -> HashSet<String> {
        self.list.iter().flat_map(|port| [port.variable(), format!("HOST_{}", port.variable())]).collect()
    }

    /// Defines `PORT`, `PORTS`, `PORT<index>` and `PORT_<number>` as Marathon does.
    pub(super) fn provide_variables(&self, variables: &Environment, file: &mut JobFile) {
        let template = |port: &Port| {
            let prefix = if self.network == Network::Host || port.is_private { "" } else { "HOST_" };
            format!("${{{prefix}{}}}", port.variable())
        };
        let templates: Vec<_> = self.list.iter().map(template).collect();
        let Some(first) = templates.first() else { return };
        variables.provide("PORT", first, file);
        variables.provide("PORTS", &templates.join(","), file);
        for (index, (port, template)) in self.list.iter().zip(&templates).enumerate() {
            variables.provide(&format!("PORT{index}"), template, file);
            if port.declared != 0 {
                variables.provide(&format!("PORT_{}", port.declared), template, file);
            }
        }
    }
}

impl Port {
    fn variable(&self) -> String {
        format!("PORT_{}", self.name.to_ascii_uppercase().replace('-', "_"))
    }

    fn tcp_name(&self) -> Option<&str> {
        if self.is_udp { None } else { Some(&self.name) }
    }

    fn value(&self) -> Value {
        if self.container == 0 && !self.is_udp {
            return self.host.into();
        }
        let mut table = Map::new();
        if self.container != 0 {
            table.insert("container".to_owned(), self.container.into());
        }
        if self.host != 0 {
            table.insert("host".to_owned(), self.host.into());
        }
        if self.is_udp {
            table.insert("protocol".to_owned(), "udp".into());
        }
        table.into()
    }
}

/// Reads `networks`, or else the older `container.docker.network` and `ipAddress`.
fn network(app: &Node<'_>) -> Result<Network, Error> {
    let docker_mode = app.get("container")?.get("docker")?.get("network")?;
    let address = app.get("ipAddress")?;
    let mode = match app.get("networks")?.items()?.first() {
        Some(first) => first.get("mode")?,
        None if docker_mode.is_present() => docker_mode,
        None if address.is_present() => {
            address.report(format!("{BECAME_BRIDGE}; its name, groups, labels and ports are omitted"));
            return Ok(Network::Other);
        }
        None => return Ok(Network::Host),
    };
    match mode.text()? {
        Some("host" | "HOST") => Ok(Network::Host),
        Some("container/bridge" | "BRIDGE") => Ok(Network::Bridge),
        _ => {
            mode.report(BECAME_BRIDGE);
            Ok(Network::Other)
        }
    }
}

//! Resolves machine names given on the command line.

use anyhow::bail;
use mesos_api::v1::MachineId;
use mesos_api::v1::maintenance::Schedule;
use mesos_api::v1::master::response::get_agents::Agent;

use crate::commands::agent_name::{ip, matches_name};

/// Finds a machine by hostname, IP address or agent name, among the registered agents and the maintenance
/// schedule. Any other machine must be given as `hostname/ip`, such as `host/10.0.0.1`.
pub(super) fn find(name: &str, agents: &[Agent], planned: &Schedule) -> anyhow::Result<MachineId> {
    let registered = agents
        .iter()
        .filter(|agent| matches_name(agent, name))
        .map(|agent| MachineId { hostname: Some(agent.agent_info.hostname.to_lowercase()), ip: ip(agent) });
    let is_selected =
        |machine: &&MachineId| machine.hostname().eq_ignore_ascii_case(name) || machine.ip() == name;
    let planned = planned.windows.iter().flat_map(|window| &window.machine_ids).filter(is_selected).cloned();
    let mut found: Vec<MachineId> = Vec::new();
    for machine in registered.chain(planned) {
        if !found.contains(&machine) {
            found.push(machine);
        }
    }
    match (found.as_slice(), name.split_once('/')) {
        ([machine], _) => Ok(machine.clone()),
        ([], Some((hostname, ip))) => {
            Ok(MachineId { hostname: Some(hostname.to_lowercase()), ip: Some(ip.to_owned()) })
        }
        ([], None) => bail!(
            "'{name}' matches no registered agent or scheduled machine: run 'mesos agents' to list \
             agents, or specify the machine as HOSTNAME/IP"
        ),
        (several, _) => {
            let several = several.iter().map(|machine| format!("{}/{}", machine.hostname(), machine.ip()));
            bail!("'{name}' matches several machines: {}", several.collect::<Vec<_>>().join(", "))
        }
    }
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::maintenance::Window;

    use super::*;
    use crate::commands::agent_name::tests::agent;

    fn machine(hostname: &str, ip: &str) -> MachineId {
        MachineId { hostname: Some(hostname.to_owned()), ip: Some(ip.to_owned()) }
    }

    fn schedule(windows: &[&[&MachineId]]) -> Schedule {
        let window = |machines: &&[&MachineId]| Window {
            machine_ids: machines.iter().map(|machine| (*machine).clone()).collect(),
            ..Default::default()
        };
        Schedule { windows: windows.iter().map(window).collect() }
    }

    #[test]
    fn machine_matches_by_hostname_address_or_agent() {
        let away = machine("c", "10.0.0.3");
        let agents = [
            agent("id-1", "A", "10.0.0.1:5051"),
            agent("id-2", "A", "10.0.0.1:5052"),
            agent("id-3", "b", "10.0.0.2:5051"),
        ];
        let planned = schedule(&[&[&away]]);
        for (name, expected) in [
            ("a", machine("a", "10.0.0.1")),
            ("10.0.0.2", machine("b", "10.0.0.2")),
            ("id-3", machine("b", "10.0.0.2")),
            ("C", away),
            ("New/10.0.0.9", machine("new", "10.0.0.9")),
        ] {
            assert_eq!(find(name, &agents, &planned).unwrap(), expected, "{name}");
        }
        let problem = |name: &str| find(name, &agents, &planned).unwrap_err().to_string();
        assert!(problem("id-").contains("several machines: a/10.0.0.1, b/10.0.0.2"));
        assert!(problem("d").contains("HOSTNAME/IP"));
    }
}

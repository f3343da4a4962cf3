//! Starts the DNS server of `--bridge_network` and `--dns_address`.

use std::net::IpAddr;
use std::process::Command;
use std::sync::Arc;

use libprocess::Node;
use libprocess::http::{self, HeaderMap, header};
use mesos_auth::Credential;
use mesos_containerizer_api::{BrokenMappings, Helper};
use mesos_coordination::MasterDetector;
use mesos_daemon::security::client_of;
use mesos_discovery::{DEFAULT_NAME, USERS_LABEL, zone_of};
use mesos_dns::{Listener, Options, Standby};
use mesos_linux_containerizer::{BridgeHost, neighbors};
use tokio::sync::watch;
use tracing::warn;

use crate::error::{StartError, invalid};
use crate::flags::{AgentFlags, dns};
use crate::registration::watch_leader;

const PORT: u16 = 53;

/// Returns the agent's side of the bridge, and keeps other agents' bridges off its address.
pub(crate) fn bridge_host(
    node: &Node,
    flags: &AgentFlags,
    broken_mappings: watch::Sender<BrokenMappings>,
) -> BridgeHost {
    if let IpAddr::V4(address) = node.address().ip() {
        if !flags.access.is_secure() && flags.bridge_network.is_none() {
            // This fails for a normal user, whose agent has no bridge to protect.
            let _ = neighbors::register(address, &flags.work_dir);
        } else if let Err(error) = neighbors::announce(address, &flags.work_dir) {
            warn!(%error, "another agent on this host may map the ports of this one");
        }
    }
    let zone = zone_of(DEFAULT_NAME);
    BridgeHost {
        address: Some(node.address().ip()),
        // A team's job must not take a short name from the other teams.
        domain_of_users: flags.access.is_secure().then(|| format!("{USERS_LABEL}.{zone}")),
        zone: Some(zone),
        broken_mappings,
    }
}

fn standby(flags: &AgentFlags, helper: &Helper) -> Option<Standby> {
    let subnet = flags.bridge_network?;
    let mut command = Command::new(&helper.program);
    command.args(&helper.arguments).arg(mesos_dns::STANDBY_ARGUMENT).env_clear();
    Some(Standby {
        command,
        containers: flags.runtime_dir.join("containers"),
        lifetime: flags.recovery_timeout,
        subnet,
    })
}

/// The containerizer must have set up the bridge.
pub(crate) async fn serve(
    node: &Node,
    flags: &AgentFlags,
    (helper, broken_mappings): (&Helper, watch::Receiver<BrokenMappings>),
    agent_id: watch::Receiver<Option<String>>,
    detector: &dyn MasterDetector,
    credential: Option<&Credential>,
) -> Result<(), StartError> {
    let for_tasks = flags.bridge_network.map(|bridge| Listener {
        address: (bridge.gateway(), PORT).into(),
        is_container: Arc::new(move |client| bridge.contains(client)),
    });
    let address = dns::address(&flags.dns_address).map_err(invalid("dns_address"))?;
    let for_others = address.map(|address| Listener { address, is_container: Arc::new(|_| false) });
    let listeners: Vec<_> = for_tasks.into_iter().chain(for_others).collect();
    if listeners.is_empty() {
        return Ok(());
    }
    let mut credentials = HeaderMap::new();
    if let Some(Credential { principal, secret }) = credential {
        credentials.insert(header::AUTHORIZATION, http::basic_authorization(principal, secret));
    }
    let options = Options {
        listeners,
        copy: flags.work_dir.join("dns.json"),
        resolver_file: "/etc/resolv.conf".into(),
        master: watch_leader(detector),
        client: client_of(node),
        credentials,
        agent_id,
        broken_mappings,
        standby: standby(flags, helper),
    };
    mesos_dns::start(node, options).await.map_err(|error| {
        let flag = if Some(error.address) == address { "dns_address" } else { "bridge_network" };
        StartError::Flag { flag, reason: stout::error::chain(&error) }
    })
}

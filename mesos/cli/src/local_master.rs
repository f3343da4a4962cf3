//! Finds the master that runs on this machine, and its work directory.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use libprocess::http::{Client, HeaderMap, Method};
use mesos_daemon::network::is_on_this_machine;
use mesos_os::LocalPeer;
use serde_json::Value;

use crate::leader::Leader;
use crate::output::plain;

const DEFAULT_PORT: u16 = 5050;
const TIMEOUT: Duration = Duration::from_secs(5);
const RESPONSE_BYTES_MAX: usize = 16 << 20;
/// The state of a listening socket in `/proc/net/tcp`.
const LISTENING: &str = "0A";

/// A running master that this user or root has started.
pub(crate) struct LocalMaster {
    pub(crate) address: SocketAddr,
    pub(crate) work_dir: PathBuf,
}

impl LocalMaster {
    /// Returns the named masters that are on this machine or, without any, those on the default port. Fails if there is none.
    pub(crate) async fn all(named: Option<&Leader>) -> Result<Vec<Self>> {
        let mut addresses = Vec::new();
        for address in named.map(Leader::named).unwrap_or_default() {
            let resolved = libprocess::resolve(address.authority()).await.into_iter().flatten();
            addresses.extend(resolved.filter(|it| is_on_this_machine(it.ip())));
        }
        if addresses.is_empty() {
            addresses =
                listeners(&std::fs::read_to_string("/proc/net/tcp").unwrap_or_default(), DEFAULT_PORT);
        }
        let (mut found, mut problem) = (Vec::new(), None);
        for address in addresses {
            match Self::at(address).await {
                Ok(master) => found.push(master),
                Err(error) => problem = Some(error.context(format!("cannot ask the master at {address}"))),
            }
        }
        match problem {
            _ if !found.is_empty() => Ok(found),
            Some(error) => Err(error),
            None => bail!("no master listens on port {DEFAULT_PORT} of this machine"),
        }
    }

    /// Asks in plain text, which is how a daemon recognizes its owner.
    async fn at(address: SocketAddr) -> Result<Self> {
        // Anyone can listen on a free port, and would then choose the directory that this command writes to.
        let listener = LocalPeer::listening(address).context("nothing listens there")?;
        ensure!(listener.is_owner(), "another user runs it");
        let exchange = async {
            let url = format!("http://{address}/master/flags");
            let response = Client::new().request(Method::GET, &url, HeaderMap::new(), "").await?;
            anyhow::Ok((response.status, response.bytes(RESPONSE_BYTES_MAX).await?))
        };
        let (status, body) = tokio::time::timeout(TIMEOUT, exchange).await.ok().context("no response")??;
        ensure!(status.is_success(), "{status}: {}", plain(String::from_utf8_lossy(&body).trim()));
        let flags: Value = serde_json::from_slice(&body).context("its flags are invalid")?;
        let work_dir = PathBuf::from(flags["flags"]["work_dir"].as_str().context("it has no --work_dir")?);
        if work_dir.is_absolute() {
            return Ok(Self { address, work_dir });
        }
        let process = listener.process().context("its --work_dir is relative")?;
        Ok(Self { address, work_dir: std::fs::read_link(format!("/proc/{process}/cwd"))?.join(work_dir) })
    }
}

/// Returns the addresses that listen on a port, from the text of `/proc/net/tcp`.
fn listeners(table: &str, port: u16) -> Vec<SocketAddr> {
    let parse = |row: &str| {
        let [_, local, _, LISTENING, ..] = Vec::from_iter(row.split_whitespace())[..] else { return None };
        let (ip, found) = local.split_once(':')?;
        let ip = Ipv4Addr::from(u32::from_str_radix(ip, 16).ok()?.to_ne_bytes());
        let ip = IpAddr::V4(if ip.is_unspecified() { Ipv4Addr::LOCALHOST } else { ip });
        (u16::from_str_radix(found, 16) == Ok(port)).then_some(SocketAddr::new(ip, port))
    };
    table.lines().filter_map(parse).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_listening_sockets_on_the_port_are_found() {
        let ip = format!("{:08X}", u32::from_ne_bytes([10, 0, 0, 1]));
        let table = format!(
            "sl local_address rem_address st\n0: {ip}:13BA 00000000:0000 0A 0\n1: {ip}:13BA {ip}:9000 01 0\n\
             2: {ip}:13BB 00000000:0000 0A 0\n3: 00000000:13BA 00000000:0000 0A 0\n"
        );
        let found: Vec<_> = listeners(&table, 5050).iter().map(ToString::to_string).collect();
        assert_eq!(found, ["10.0.0.1:5050", "127.0.0.1:5050"]);
    }
}

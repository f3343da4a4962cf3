//! Joining and moving, before a daemon's flags are read.

use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs};
use std::path::{Path, PathBuf};
use std::time::Duration;

use mesos_auth::{Bundle, Role};
use mesos_authority::{Applicant, Authority, JoinError, Joined, Kind, Token};
use stout::flags::{FlagValue, Presets};
use stout::fs::reserve::is_full;

use crate::flags::NetworkFlags;
use crate::network::source_toward;
use crate::security::{DEFAULT_DIRECTORY, gate};

const RETRY_WAIT_MIN: Duration = Duration::from_millis(250);
const RETRY_WAIT_MAX: Duration = Duration::from_secs(10);

/// Returns the directory of a daemon under the secure profile, unless that is the default of `--security_dir`.
pub(in crate::security) fn secure_directory(flags: &Presets<'_>, role: Role) -> Option<PathBuf> {
    let given =
        flags.get("security_dir").filter(|directory| directory != DEFAULT_DIRECTORY).map(PathBuf::from);
    let joined = || {
        let own = gate::directory(Path::new(&flags.get("work_dir")?), role);
        let has_joined = own.join(Bundle::CERTIFICATE).exists() && !Path::new(DEFAULT_DIRECTORY).exists();
        let has_token = Joined::read(&own).is_ok_and(|it| it.is_some_and(|joined| joined.token.is_some()));
        (has_joined || has_token || flags.get("join").is_some_and(|text| !text.is_empty())).then_some(own)
    };
    given.or_else(joined)
}

/// Joins with `--join`, or gets a certificate for a member's new address. Then sets the flags that lead to the masters,
/// unless they are given. It blocks until the master responds, and tells the user through `note`.
///
/// # Errors
///
/// Fails if the token is invalid or refused.
pub fn prepare(flags: &mut Presets<'_>, role: Role, note: fn(&str)) -> Result<(), String> {
    let Some(work_dir) = flags.get("work_dir").map(PathBuf::from) else { return Ok(()) };
    // A new certificate may have to be stored on a full disk.
    let _reserve = crate::reserve::open(&work_dir, role);
    let is_secure = flags.get("profile").is_some_and(|profile| profile == "secure");
    let directory =
        if is_secure { secure_directory(flags, role) } else { Some(gate::directory(&work_dir, role)) };
    let Some(directory) = directory else { return Ok(()) };
    let token = flags.get("join").filter(|text| !text.is_empty()).map(|text| Token::read(&text));
    let is_holder = role == Role::Master && Authority::is_in(&Authority::held_in(&work_dir));
    let earlier = Joined::read(&directory).map_err(|error| error.to_string())?;
    let is_complete = directory.join(Bundle::CERTIFICATE).exists() || Authority::is_in(&directory);
    let token = match token {
        Some(Err(error)) if !is_complete => return Err(format!("--join: {error}")),
        token => token.and_then(Result::ok),
    };
    let master = match (&earlier, &token) {
        (None, _) if is_complete => return Ok(()),
        (_, Some(token)) => token.address().to_owned(),
        (Some(joined), None) if joined.token.is_some() => joined.masters.first().cloned().unwrap_or_default(),
        _ => return Ok(()),
    };
    // The parser reports an invalid flag.
    let Some(network) = network(flags) else { return Ok(()) };
    let (hostname, given) = network.identity().map_err(|error| error.to_string())?;
    let ip = given.unwrap_or_else(|| address_toward(&master, earlier.as_ref(), note));
    let port = flags
        .get("advertise_port")
        .or(flags.get("port"))
        .map_or(Some(default_port(role)), |it| it.parse().ok());
    let applicant = Applicant {
        directory,
        kind: Kind::of_daemon(role),
        hosts: super::hosts(hostname.as_deref(), ip),
        port: port.filter(|port| *port != 0),
    };
    if given.is_none() {
        flags.replace("advertise_ip", ip.to_string());
        flags.replace("hostname", applicant.hosts[0].clone());
    }
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(|it| it.to_string())?;
    let joined = match (earlier, token) {
        (Some(joined), Some(token))
            if role == Role::Master && joined.token.is_none() && !applicant.is_in_cluster_of(&token) =>
        {
            return Err(format!(
                "--join: this master has founded a cluster of its own; to give that up, delete {}",
                work_dir.display()
            ));
        }
        (Some(joined), _) if is_holder => Ok(joined),
        (Some(joined), token) => runtime.block_on(resume(&applicant, joined, token, note)),
        (None, Some(token)) => runtime.block_on(persist(note, async || applicant.join(&token).await)),
        (None, None) => return Ok(()),
    };
    remember(flags, role, &joined.map_err(|error| format!("cannot join the cluster: {error}"))?);
    Ok(())
}

/// Returns this machine's address on the route to a master. While there is none, a member keeps its address.
fn address_toward(master: &str, earlier: Option<&Joined>, note: fn(&str)) -> IpAddr {
    let find = || {
        let routed = || source_toward(master.to_socket_addrs().ok()?.find(SocketAddr::is_ipv4)?);
        routed().or_else(|| earlier?.hosts.last()?.parse().ok())
    };
    if find().is_none() {
        note(&format!("warning: waiting for an IPv4 route to {master}; otherwise set --ip"));
    }
    loop {
        match find() {
            Some(ip) => return ip,
            None => std::thread::sleep(RETRY_WAIT_MIN),
        }
    }
}

fn default_port(role: Role) -> u16 {
    match role {
        Role::Master => 5050,
        Role::Agent => 5051,
        Role::Framework | Role::Operator => 5052,
    }
}

fn network(flags: &Presets<'_>) -> Option<NetworkFlags> {
    fn read<T: FlagValue>(flags: &Presets<'_>, name: &str) -> Option<Option<T>> {
        flags.get(name).map(|text| T::from_text(&text)).transpose().ok()
    }
    let defaults = NetworkFlags::default();
    Some(NetworkFlags {
        ip: read(flags, "ip")?,
        ip_discovery_command: read(flags, "ip_discovery_command")?,
        advertise_ip: read(flags, "advertise_ip")?,
        hostname: read(flags, "hostname")?,
        hostname_lookup: read(flags, "hostname_lookup")?.unwrap_or(defaults.hostname_lookup),
        ..defaults
    })
}

/// A member needs a master only if its certificate is of no use. A new token readmits one that has been removed.
async fn resume(
    applicant: &Applicant,
    joined: Joined,
    token: Option<Token>,
    note: fn(&str),
) -> Result<Joined, JoinError> {
    let is_usable = joined.hosts == applicant.hosts && applicant.seconds_left().is_some_and(|left| left > 0);
    let is_new = |token: &Token| joined.token != Some(token.digest());
    // A master's registry and stored secrets belong to its cluster.
    let may_use = |token: &Token| applicant.kind != Kind::Master || applicant.is_in_cluster_of(token);
    if let Some(token) = token.filter(|token| is_new(token) && may_use(token)) {
        match applicant.join(&token).await {
            Ok(joined) => return Ok(joined),
            Err(error) => {
                note(&format!("warning: --join is ignored, because this daemon is a member: {error}"))
            }
        }
    }
    if is_usable { Ok(joined) } else { persist(note, async || applicant.refresh().await).await }
}

/// Returns whether an error ends without the user's help. The daemon must not exit with the status for an invalid flag
/// then, after which its service manager would not restart it.
fn is_passing(error: &JoinError) -> bool {
    match error {
        JoinError::Unreachable { .. } => true,
        JoinError::File(error) => is_full(error) || error.kind() == ErrorKind::ReadOnlyFilesystem,
        _ => false,
    }
}

/// Repeats an attempt while the master is unreachable, or the disk is full or read-only.
async fn persist(
    note: fn(&str),
    attempt: impl AsyncFn() -> Result<Joined, JoinError>,
) -> Result<Joined, JoinError> {
    let (mut wait, mut reported) = (RETRY_WAIT_MIN, String::new());
    loop {
        match attempt().await {
            Err(error) if is_passing(&error) => {
                if error.to_string() != reported {
                    reported = error.to_string();
                    note(&format!("warning: waiting for a certificate: {reported}"));
                }
            }
            outcome => return outcome,
        }
        tokio::time::sleep(wait).await;
        wait = (wait * 2).min(RETRY_WAIT_MAX);
    }
}

fn remember(flags: &mut Presets<'_>, role: Role, Joined { cluster, .. }: &Joined) {
    let is_standalone = flags.get("standalone").is_some_and(|value| crate::security::is_true(&value));
    let settings = match role {
        Role::Master => vec![("zk", cluster.zk.clone()), ("quorum", cluster.quorum.map(|it| it.to_string()))],
        _ => vec![("master", (!is_standalone).then(|| cluster.master.clone()))],
    };
    for (name, value) in settings {
        if let (None, Some(value)) = (flags.get(name), value) {
            flags.replace(name, value);
        }
    }
}

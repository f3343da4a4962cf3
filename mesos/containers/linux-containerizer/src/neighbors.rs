//! The addresses of the agents that share a host. Each has ports of its own, which no other may map.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, OpenOptions};
use std::io;
use std::net::Ipv4Addr;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, symlink};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

/// The files on which this process holds a lock until it ends.
static ANNOUNCED: Mutex<BTreeMap<Ipv4Addr, File>> = Mutex::new(BTreeMap::new());

fn directory() -> io::Result<PathBuf> {
    Ok(format!("/run/mesos-agents/net-{}", fs::metadata("/proc/self/ns/net")?.ino()).into())
}

/// Returns the directory with a link to the work directory of each agent that has an address, running or not.
fn users_of(address: Ipv4Addr) -> io::Result<PathBuf> {
    Ok(directory()?.join("work-directories").join(address.to_string()))
}

/// Records that the agent with this work directory has an address, so that other agents know when they share it.
///
/// # Errors
///
/// Fails if the caller is not root.
pub fn register(address: Ipv4Addr, work_dir: &Path) -> io::Result<()> {
    let users = users_of(address)?;
    fs::create_dir_all(&users)?;
    for link in fs::read_dir(&users)?.flatten().filter(|link| !link.path().exists()) {
        // Another agent may have removed it first.
        let _ = fs::remove_file(link.path());
    }
    let work_dir = std::path::absolute(work_dir)?;
    let link = users.join(crc32fast::hash(work_dir.as_os_str().as_bytes()).to_string());
    if !link.is_symlink() {
        symlink(&work_dir, link)?;
    }
    Ok(())
}

/// Like [`register`], and also keeps the mappings of the other agents in this network namespace off the address.
///
/// # Errors
///
/// Fails if the caller is not root.
pub fn announce(address: Ipv4Addr, work_dir: &Path) -> io::Result<()> {
    register(address, work_dir)?;
    let directory = directory()?;
    let file =
        OpenOptions::new().append(true).create(true).mode(0o600).open(directory.join(address.to_string()))?;
    file.lock_shared()?;
    ANNOUNCED.lock().unwrap_or_else(PoisonError::into_inner).insert(address, file);
    Ok(())
}

/// Returns whether several agents have this address. One that is down counts, because its tasks keep running.
pub(crate) fn is_shared(address: Ipv4Addr) -> bool {
    let links = users_of(address).and_then(fs::read_dir).into_iter().flatten().flatten();
    links.filter(|link| link.path().exists()).nth(1).is_some()
}

/// Returns the addresses of the running agents, except `own`.
pub(crate) fn others(own: Ipv4Addr) -> BTreeSet<Ipv4Addr> {
    let entries = directory().and_then(fs::read_dir).into_iter().flatten().flatten();
    let running = entries.filter(|entry| File::open(entry.path()).is_ok_and(|file| file.try_lock().is_err()));
    running
        .filter_map(|entry| entry.file_name().to_str()?.parse().ok())
        .filter(|address| *address != own)
        .collect()
}

//! Restores what changes on the host take from running containers: devices, firewall rules, and the files in `/etc`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, OpenOptions};
use std::io;
use std::net::IpAddr;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::Path;
use std::sync::PoisonError;
use std::time::{Duration, Instant};

use mesos_containerizer_api::{Bridge, BrokenMappings, Id};
use mesos_linux::links::{self, Link};
use mesos_linux::mounts::{PathHandle, Tree};
use mesos_linux::namespaces::{is_namespace, with_mounts_of, with_network_of};
use stout::error::chain;
use tracing::{info, warn};

use super::config::Network;
use super::firewall::{self, Mapping, Translations};
use super::reservation::ReservationError;
use super::{Cni, FILES, JOINED, Joined, NAMESPACE, RESOLVER, addresses, bridge, call, names};
use crate::helper::Spec;
use crate::isolator::BoxError;
use crate::launch_info::{Mount, RootedPath};
use crate::neighbors;
use crate::runtime::{ContainerDir, RuntimeDir};
use crate::volumes::own_mounts;

const FIREWALL_INTERVAL: Duration = Duration::from_secs(10);
/// A container that starts while a file is replaced can be repaired only in a later pass.
const FILE_PASSES: u32 = 5;

/// What the last pass has seen.
#[derive(Default)]
pub(super) struct Seen {
    /// The inode and the time of change of each of the host's [`FILES`].
    files: Vec<Option<(u64, i64, i64)>>,
    file_passes_left: u32,
    firewall_checked_at: Option<Instant>,
}

/// A container's attachment to the built-in network.
struct Attached {
    id: Id,
    directory: ContainerDir,
    joined: Joined,
}

impl Attached {
    fn mappings(&self) -> Vec<Mapping> {
        let Some((_, address)) = addresses(&self.joined.result).into_iter().next() else { return Vec::new() };
        let parse = |mapping: &serde_json::Value| {
            Some(Mapping {
                protocol: mapping["protocol"].as_str()?.to_owned(),
                host_port: mapping["hostPort"].as_u64()?.try_into().ok()?,
                destination: format!("{address}:{}", mapping["containerPort"]),
            })
        };
        self.joined.mappings.as_array().into_iter().flatten().filter_map(parse).collect()
    }

    fn is_mapped(&self, translations: &Translations, agent: Option<IpAddr>) -> bool {
        self.mappings().iter().all(|mapping| translations.has(mapping, agent))
    }

    fn exists(&self) -> bool {
        is_namespace(&self.directory.file(NAMESPACE))
    }

    /// Makes its device a port of the bridge again, with the bridge's MTU at both ends.
    fn restore_device(&self, links: &BTreeMap<String, Link>, bridge: Link) -> io::Result<()> {
        let interfaces = self.joined.result["interfaces"].as_array().into_iter().flatten();
        let on_host =
            interfaces.filter(|it| it["sandbox"].is_null()).filter_map(|it| links.get(it["name"].as_str()?));
        let port = on_host.copied().find(|link| link.index != bridge.index);
        let port =
            port.ok_or_else(|| io::Error::other("its network device has been deleted; restart the task"))?;
        if port.bridge != Some(bridge.index) {
            port.attach_to(bridge)?;
            info!(container = %self.id, "attached the container to the bridge again");
        }
        if port.mtu == bridge.mtu {
            return Ok(());
        }
        with_network_of(&File::open(self.directory.file(NAMESPACE))?, || {
            links::list()?.get(&self.joined.interface).map_or(Ok(()), |link| link.set_mtu(bridge.mtu))
        })?;
        port.set_mtu(bridge.mtu)
    }
}

impl Cni {
    pub(super) fn repair_all(&self, runtime: &RuntimeDir) {
        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        let version = |name| fs::metadata(Path::new("/etc").join(name)).ok();
        let files =
            FILES.map(|name| version(name).map(|it| (it.ino(), it.ctime(), it.ctime_nsec()))).to_vec();
        if files != seen.files {
            seen.files = files;
            seen.file_passes_left = FILE_PASSES;
        }
        if let Some(left) = seen.file_passes_left.checked_sub(1) {
            seen.file_passes_left = left;
            for id in runtime.list().unwrap_or_default() {
                if let Err(error) = self.restore_files(runtime, &id)
                    && left == 0
                {
                    warn!(container = %id, error = chain(&*error), "failed to restore the files for name resolution");
                }
            }
        }
        let is_due = seen.firewall_checked_at.is_none_or(|time| time.elapsed() >= FIREWALL_INTERVAL);
        if let Some(bridge) = self.bridge.filter(|_| is_due) {
            seen.firewall_checked_at = Some(Instant::now());
            self.report(self.restore_rules(bridge, runtime));
        }
    }

    /// Linux removes the mounts on a file when another one is renamed to it.
    fn restore_files(&self, runtime: &RuntimeDir, id: &Id) -> Result<(), BoxError> {
        let directory = runtime.container(id);
        let Some(spec) = directory.read_json::<Spec>(ContainerDir::LAUNCH_INFO)? else { return Ok(()) };
        if let Some((bridge, current)) = self.bridge.zip(directory.read(RESOLVER)?)
            && current.starts_with(names::name_server(bridge).trim_end())
        {
            let wanted = self.agent_resolver(bridge, spec.user.as_deref());
            if wanted.trim() != current.trim() {
                overwrite(&directory.file(RESOLVER), &wanted)?;
            }
        }
        if spec.isolation.leaves_host_root() {
            return Ok(());
        }
        let Some(mounts) = own_mounts(&directory)? else { return Ok(()) };
        for (name, owner) in FILES.into_iter().flat_map(|name| [(name, id.clone()), (name, id.root())]) {
            let path = runtime.container(&owner).file(name);
            let is_source =
                |it: &Mount| matches!(it, Mount::Bind { from, .. } if *from == RootedPath::at(&path));
            if !spec.isolation.mounts.iter().any(is_source) {
                continue;
            }
            let source = PathHandle::at(&path)?;
            let tree = Tree::of(&source)?;
            with_mounts_of(&mounts, || {
                let Ok(target) = PathHandle::at(&Path::new("/etc").join(name)) else { return Ok(()) };
                if target.is_same(&source)? { Ok(()) } else { tree.attach(&target, true) }
            })?;
        }
        Ok(())
    }

    fn restore_rules(&self, bridge: Bridge, runtime: &RuntimeDir) -> BrokenMappings {
        let mut attached = Vec::new();
        for id in runtime.list().unwrap_or_default().into_iter().filter(Id::is_root) {
            let directory = runtime.container(&id);
            let joined: Vec<Joined> = directory.read_json(JOINED).ok().flatten().unwrap_or_default();
            // A file can replace the built-in network, and map its ports in another way.
            let is_built_in =
                |it: &Joined| it.network.plugins.first().is_some_and(|it| it["bridge"] == bridge.device());
            attached.extend(joined.into_iter().find(is_built_in).map(|joined| Attached {
                id,
                directory,
                joined,
            }));
        }
        let mut conflict = None;
        let displaced: Vec<_> = attached
            .extract_if(.., |it| self.reserve_again(it).map_err(|error| conflict = Some(error)).is_err())
            .collect();
        if let Err(error) = unmap(bridge, &displaced) {
            warn!(%error, "failed to remove the mapping of a port that has another user");
        }
        let ids: Vec<_> = attached.iter().map(|it| it.id.to_string()).collect();
        let mut detached = Vec::new();
        let outcome = restore_devices(bridge, &mut attached, &mut detached);
        let reason = match (outcome.and(self.restore_mappings(bridge, &mut attached)), conflict) {
            (Err(error), _) => chain(&*error),
            (Ok(()), Some(conflict)) => chain(&conflict),
            (Ok(()), None) => {
                "the firewall keeps removing its rule, or has another one for the port".to_owned()
            }
        };
        if let Err(error) = self.spare_neighbors(&ids) {
            warn!(%error, "failed to keep the port mappings off the addresses of other agents");
        }
        let broken = attached.iter().chain(&detached).chain(&displaced).filter(|it| it.exists());
        let broken = broken.flat_map(Attached::mappings);
        let host_ports: BTreeSet<_> = broken.map(|mapping| mapping.host_port).collect();
        if host_ports.is_empty() { BrokenMappings::default() } else { BrokenMappings { host_ports, reason } }
    }

    /// Follows a restart of this agent, and other agents that come and go.
    fn reserve_again(&self, attached: &Attached) -> Result<(), ReservationError> {
        let _no_cleanup = self.cleanups.write().unwrap_or_else(PoisonError::into_inner);
        let mappings = attached.joined.mappings.as_array().filter(|_| attached.exists());
        mappings.map_or(Ok(()), |mappings| self.reserve(&attached.id, mappings))
    }

    /// Leaves only the containers in `attached` whose ports are known not to work.
    fn restore_mappings(&self, bridge: Bridge, attached: &mut Vec<Attached>) -> Result<(), BoxError> {
        let opened = firewall::open(bridge);
        match &opened {
            Ok(true) => info!("restored the firewall rules of the bridge"),
            Ok(false) => {}
            Err(error) => warn!(%error, "failed to check the firewall rules of the bridge"),
        }
        let translations = Translations::read().inspect_err(|_| {
            // A failure to read the rules is no evidence about them.
            let known = self.host.broken_mappings.borrow();
            attached.retain(|it| {
                it.mappings().iter().any(|mapping| known.host_ports.contains(&mapping.host_port))
            });
        })?;
        attached.retain(|it| !it.is_mapped(&translations, self.host.address));
        // A file can replace the built-in network, and keep its leases elsewhere.
        let directory = bridge::data_directory(bridge);
        let has_leases =
            |it: &Network| it.plugins.first().is_some_and(|it| it["ipam"]["dataDir"] == directory);
        if self.networks().is_ok_and(|(networks, _)| networks.iter().any(has_leases)) {
            translations.remove_stale(bridge, |id, address| bridge::lacks_lease(bridge, id, address))?;
        }
        if attached.is_empty() {
            return Ok(());
        }
        let outcomes: Vec<_> = attached.iter().map(|it| self.map_again(it)).collect();
        let translations = Translations::read()?;
        attached.retain(|it| !it.is_mapped(&translations, self.host.address));
        outcomes.into_iter().collect()
    }

    /// A mapping covers all addresses of the host, but those of other agents have their own tasks.
    pub(super) fn spare_neighbors(&self, ids: &[String]) -> io::Result<()> {
        let Some(IpAddr::V4(own)) = self.host.address else { return Ok(()) };
        let others = neighbors::others(own);
        if others.is_empty() { Ok(()) } else { Translations::read()?.spare(ids, &others) }
    }

    fn map_again(&self, attached: &Attached) -> Result<(), BoxError> {
        // A rule that is added after the container's cleanup would stay forever.
        let _no_cleanup = self.cleanups.write().unwrap_or_else(PoisonError::into_inner);
        if !attached.exists() {
            return Ok(());
        }
        let Attached { id, directory, joined } = attached;
        let call = call(&id.to_string(), &directory.file(NAMESPACE), joined);
        self.pending_cleanups.releaser.map_ports(&call, &joined.network, &joined.result)?;
        info!(container = %id, "restored the port mappings");
        self.restored.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
        Ok(())
    }

    fn report(&self, broken: BrokenMappings) {
        self.host.broken_mappings.send_if_modified(|known| {
            let is_news = *known != broken;
            if is_news && !broken.host_ports.is_empty() {
                warn!(ports = ?broken.host_ports, reason = broken.reason, "cannot restore the port mappings");
            }
            *known = broken;
            is_news
        });
    }
}

/// Removes the mappings of containers whose ports a task of another agent has taken, so that it gets its own traffic.
fn unmap(bridge: Bridge, displaced: &[Attached]) -> io::Result<()> {
    if displaced.is_empty() {
        return Ok(());
    }
    Translations::read()?.remove_stale(bridge, |id, _| displaced.iter().any(|it| it.id.to_string() == id))
}

/// Gives the bridge and its ports the host's MTU. Moves the containers that it cannot attach to `detached`.
fn restore_devices(
    bridge: Bridge,
    attached: &mut Vec<Attached>,
    detached: &mut Vec<Attached>,
) -> Result<(), BoxError> {
    let links = links::list()?;
    let Some(mut device) = links.get(&bridge.device()).copied() else {
        detached.append(attached);
        return Err(format!("the device {} has been deleted; restart the agent", bridge.device()).into());
    };
    let directory = bridge::data_directory(bridge);
    let is_built_in =
        |it: &Attached| it.joined.network.plugins.iter().any(|it| it["ipam"]["dataDir"] == directory);
    let mtu = bridge::host_mtu(bridge).filter(|mtu| *mtu != device.mtu && attached.iter().any(is_built_in));
    if let Some(mtu) = mtu {
        device.set_mtu(mtu)?;
        device.mtu = mtu;
    }
    let mut outcome = Ok(());
    detached.extend(attached.extract_if(.., |it| match it.restore_device(&links, device) {
        Err(error) if it.exists() => {
            outcome = Err(error.into());
            true
        }
        _ => false,
    }));
    outcome
}

/// Keeps the inode, which containers have mounted. Padding makes the one write replace all of the old text.
fn overwrite(path: &Path, text: &str) -> io::Result<()> {
    let file = OpenOptions::new().write(true).open(path)?;
    let length = usize::try_from(file.metadata()?.len()).map_err(io::Error::other)?;
    file.write_all_at(format!("{text:\n<length$}").as_bytes(), 0)?;
    file.set_len(text.len() as u64)
}

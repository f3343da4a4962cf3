//! The agent's copy of the zones, in memory and on disk.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use libprocess::run_blocking;
use mesos_discovery::dns::Zones;
use mesos_discovery::{Instance, Update};
use parking_lot::{RwLock, RwLockReadGuard};
use tokio::sync::Notify;
use tracing::warn;

/// The least time between two writes of the file.
const SAVE_INTERVAL: Duration = Duration::from_secs(5);

/// The content of the file: the instances of each zone.
type Saved = BTreeMap<String, Vec<Instance>>;

pub(crate) struct Store {
    zones: RwLock<Zones>,
    path: PathBuf,
    changed: Notify,
}

impl Store {
    /// Starts with the zones in the file. The job servers replace them, so an unreadable file is no error.
    pub(crate) async fn open(path: PathBuf) -> Self {
        let file = path.clone();
        let saved = run_blocking(move || load(&file)).await.map_err(io::Error::other).flatten();
        let saved = saved.unwrap_or_else(|error| {
            warn!(path = %path.display(), %error, "ignoring the saved DNS records");
            Saved::new()
        });
        let zones = saved.into_iter().map(|(name, instances)| (name, instances.into_iter().collect()));
        Self { zones: RwLock::new(zones.collect()), path, changed: Notify::new() }
    }

    pub(crate) fn zones(&self) -> RwLockReadGuard<'_, Zones> {
        self.zones.read()
    }

    pub(crate) fn apply(&self, zone: &str, update: Update) {
        if update.is_complete || !update.instances.is_empty() {
            update.apply_to(self.zones.write().entry(zone.to_owned()).or_default());
            self.changed.notify_one();
        }
    }

    pub(crate) fn remove(&self, zone: &str) {
        self.zones.write().remove(zone);
        self.changed.notify_one();
    }

    pub(crate) async fn keep_saving(self: Arc<Self>) {
        loop {
            self.changed.notified().await;
            let store = Arc::clone(&self);
            if let Ok(Err(error)) = run_blocking(move || store.save()).await {
                warn!(path = %self.path.display(), %error, "failed to save the DNS records");
            }
            tokio::time::sleep(SAVE_INTERVAL).await;
        }
    }

    fn save(&self) -> io::Result<()> {
        let saved: Saved = self
            .zones()
            .iter()
            .map(|(name, directory)| (name.clone(), directory.instances().cloned().collect()))
            .collect();
        stout::fs::write_atomic(&self.path, &serde_json::to_vec(&saved)?)
    }
}

fn load(path: &Path) -> io::Result<Saved> {
    match stout::fs::read_if_exists(path)? {
        Some(bytes) => Ok(serde_json::from_slice(&bytes)?),
        None => Ok(Saved::new()),
    }
}

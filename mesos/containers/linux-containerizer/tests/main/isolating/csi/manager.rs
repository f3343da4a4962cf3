//! A mock volume manager. A volume is a file or directory that is named after its ID, and is published as a
//! symlink.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::PathBuf;

use libprocess::{Future, Promise};
use mesos_api::v1::volume::source::CsiVolume;
use mesos_linux_containerizer::CsiVolumes;
use parking_lot::Mutex;
use tempfile::TempDir;

type Published = Result<PathBuf, String>;

pub(super) struct Manager {
    directory: TempDir,
    pub(super) state: Mutex<State>,
}

#[derive(Default)]
pub(super) struct State {
    /// Every publish call, with whether it was read-only.
    pub(super) calls: Vec<(CsiVolume, bool)>,
    /// The publish attempts that have not been released, as `container:volume`.
    pub(super) uses: BTreeSet<String>,
    /// The publish calls for the volume `slow`, which never complete.
    pub(super) pending: Vec<Promise<Published>>,
    pub(super) fails_to_release: bool,
}

impl Manager {
    pub(super) fn new() -> Self {
        let manager = Self { directory: TempDir::new().unwrap(), state: Mutex::default() };
        for name in ["a", "b"] {
            fs::create_dir(manager.path(name)).unwrap();
        }
        manager
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    pub(super) fn uses(&self) -> Vec<String> {
        self.state.lock().uses.iter().cloned().collect()
    }
}

impl CsiVolumes for Manager {
    fn publish(&self, container: &str, volume: &CsiVolume, read_only: bool) -> Future<Published> {
        let (mut state, id) = (self.state.lock(), &volume.static_provisioning.as_ref().unwrap().volume_id);
        state.calls.push((volume.clone(), read_only));
        state.uses.insert(format!("{container}:{id}"));
        if id == "slow" {
            let (promise, published) = Promise::pair();
            state.pending.push(promise);
            return published;
        }
        let link = self.path(&format!("{id}.link"));
        let _ = symlink(self.path(id), &link);
        Future::ready(if link.exists() { Ok(link) } else { Err("NOT_FOUND".into()) })
    }

    fn release(&self, container: &str, plugin: &str, volume_id: &str) -> Future<Result<(), String>> {
        assert_eq!(plugin, "mock");
        let mut state = self.state.lock();
        if state.fails_to_release {
            return Future::ready(Err("the disk is full".into()));
        }
        state.uses.remove(&format!("{container}:{volume_id}"));
        Future::ready(Ok(()))
    }
}

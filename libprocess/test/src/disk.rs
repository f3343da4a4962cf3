//! Simulated disks that lose unsynced data in a crash.

mod files;
#[cfg(test)]
mod tests;

use std::fmt;
use std::io;
use std::sync::Arc;

use libprocess::disk::{Disk, check_name};
use parking_lot::Mutex;

use crate::NodeId;
use crate::world::World;
use files::Files;

pub use files::DiskLoss;

/// A handle to a simulated node's disk, valid until the node crashes. After a crash, all operations on the
/// handle fail. The restarted node gets a new handle that contains exactly the synced data, unless the test
/// selects another [`DiskLoss`] mode.
///
/// It implements [`Disk`], so the same actor code also runs on a real directory.
#[derive(Clone)]
pub struct SimulatedDisk {
    drive: Arc<Drive>,
    incarnation: u32,
}

/// The storage of a machine, which persists across crashes of its node.
pub(crate) struct Drive {
    node: NodeId,
    world: Arc<Mutex<World>>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    files: Files,
    incarnation: u32,
    failing: bool,
    loss: DiskLoss,
    /// The number of further changes that succeed before the node crashes.
    changes_until_crash: Option<u64>,
    /// Whether that crash was triggered and the node has not been torn down yet.
    died: bool,
}

impl Drive {
    pub(crate) fn new(node: NodeId, world: Arc<Mutex<World>>) -> Arc<Self> {
        Arc::new(Self { node, world, state: Mutex::default() })
    }

    /// Returns a handle for the node's current incarnation.
    pub(crate) fn handle(self: &Arc<Self>) -> SimulatedDisk {
        SimulatedDisk { drive: Arc::clone(self), incarnation: self.state.lock().incarnation }
    }

    /// Discards unsynced data.
    pub(crate) fn crash(&self) {
        let state = &mut *self.state.lock();
        state.incarnation += 1;
        (state.changes_until_crash, state.died) = (None, false);
        let world = &mut *self.world.lock();
        state.files.crash(state.loss, |most| world.random_index(most + 1));
    }

    /// Sets whether all operations fail.
    pub(crate) fn set_failing(&self, failing: bool) {
        self.state.lock().failing = failing;
    }

    pub(crate) fn set_loss(&self, loss: DiskLoss) {
        self.state.lock().loss = loss;
    }

    /// Makes the node crash at the first change after `changes` more have succeeded.
    pub(crate) fn crash_after_changes(&self, changes: u64) {
        self.state.lock().changes_until_crash = Some(changes);
    }

    /// Returns whether the scheduled crash was triggered.
    pub(crate) fn has_died(&self) -> bool {
        self.state.lock().died
    }

    fn note(&self, what: fmt::Arguments<'_>) {
        let world = &mut *self.world.lock();
        let name = world.host_name(self.node).to_owned();
        world.note(format_args!("{name} {what}"));
    }
}

impl SimulatedDisk {
    /// Runs `act` on the files, unless the node has crashed or the disk is failing.
    fn with<T>(&self, act: impl FnOnce(&mut Files) -> io::Result<T>) -> io::Result<T> {
        let state = &mut *self.drive.state.lock();
        if state.incarnation != self.incarnation || state.died {
            return Err(io::Error::other("the node of this simulated disk has crashed"));
        }
        if state.failing {
            return Err(io::Error::other("simulated disk failure injected by the test"));
        }
        act(&mut state.files)
    }

    /// Applies a change, unless it triggers the scheduled crash.
    fn change<T>(&self, act: impl FnOnce(&mut Files) -> io::Result<T>) -> io::Result<T> {
        if self.count_change() {
            // The handler keeps running, but no other node may observe its effects.
            self.drive.world.lock().silence(self.drive.node);
        }
        self.with(act)
    }

    fn count_change(&self) -> bool {
        let state = &mut *self.drive.state.lock();
        if state.incarnation != self.incarnation || state.died {
            return false;
        }
        match state.changes_until_crash {
            None => false,
            Some(0) => {
                state.died = true;
                true
            }
            Some(changes) => {
                state.changes_until_crash = Some(changes - 1);
                false
            }
        }
    }
}

/// Validates a directory name. The empty name is the root.
fn check_directory(directory: &str) -> io::Result<()> {
    if directory.is_empty() { Ok(()) } else { check_name(directory) }
}

impl Disk for SimulatedDisk {
    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        check_name(name)?;
        self.with(|files| Ok(files.find(name)?.bytes.clone()))
    }

    fn write(&self, name: &str, contents: &[u8]) -> io::Result<()> {
        check_name(name)?;
        self.change(|files| {
            files.check_capacity(contents.len())?;
            files.find_or_create(name).replace(contents);
            Ok(())
        })
    }

    fn append(&self, name: &str, contents: &[u8]) -> io::Result<()> {
        check_name(name)?;
        self.change(|files| {
            files.check_capacity(contents.len())?;
            files.find_or_create(name).bytes.extend_from_slice(contents);
            Ok(())
        })
    }

    fn write_at(&self, name: &str, offset: u64, contents: &[u8]) -> io::Result<()> {
        check_name(name)?;
        let offset = usize::try_from(offset).unwrap_or(usize::MAX);
        self.change(|files| {
            let length = files.find(name)?.bytes.len();
            if !contents.is_empty() {
                files.check_capacity(offset.saturating_add(contents.len()).saturating_sub(length))?;
                files.find(name)?.write_at(offset, contents);
            }
            Ok(())
        })
    }

    fn sync(&self, name: &str) -> io::Result<()> {
        check_name(name)?;
        let bytes = self.change(|files| {
            let contents = files.find(name)?;
            contents.sync();
            Ok(contents.bytes.len())
        })?;
        self.drive.note(format_args!("sync {name} {bytes}"));
        Ok(())
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        check_name(from)?;
        check_name(to)?;
        self.change(|files| files.rename(from, to))
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        check_name(name)?;
        self.change(|files| files.remove(name))
    }

    fn sync_dir(&self, directory: &str) -> io::Result<()> {
        check_directory(directory)?;
        self.change(|files| {
            files.sync_dir(directory);
            Ok(())
        })?;
        self.drive.note(format_args!("sync {directory}/"));
        Ok(())
    }

    fn list(&self, directory: &str) -> io::Result<Vec<String>> {
        check_directory(directory)?;
        self.with(|files| Ok(files.list(directory)))
    }
}

impl fmt::Debug for SimulatedDisk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SimulatedDisk").field("node", &self.drive.node).finish_non_exhaustive()
    }
}

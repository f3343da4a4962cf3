//! The copies of the checkpoints that are behind. They are in the runtime directory, which is usually in memory
//! and survives a restart of the agent. All functions that access files block.

use std::collections::HashMap;
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use mesos_updates::checkpoint::Change;
use mesos_workload::{Layout, records};

use crate::disk;

/// A tree that mirrors the checkpoint directory.
#[derive(Debug, Clone)]
pub(crate) struct Fallback {
    /// The directory with the trees of all work directories.
    top: Arc<Path>,
    root: Arc<Path>,
    meta: Arc<Path>,
}

impl Fallback {
    pub(crate) fn new(runtime_dir: &Path, layout: &Layout) -> Self {
        let (top, meta) = (runtime_dir.join("checkpoints"), layout.meta());
        let names: PathBuf = meta.components().filter(|part| matches!(part, Component::Normal(_))).collect();
        Fallback { root: top.join(names).into(), top: top.into(), meta: meta.into() }
    }

    /// Returns the content of each copy, by the path of the checkpoint that it stands in for.
    pub(crate) fn read(&self) -> io::Result<HashMap<PathBuf, Vec<u8>>> {
        let (mut copies, mut directories) = (HashMap::new(), vec![PathBuf::new()]);
        while let Some(directory) = directories.pop() {
            let entries = match fs::read_dir(self.root.join(&directory)) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                entries => entries?,
            };
            for entry in entries {
                let entry = entry?;
                let name = directory.join(entry.file_name());
                if entry.file_type()?.is_dir() {
                    directories.push(name);
                } else if name.extension().is_none_or(|end| end != "tmp") {
                    let content = fs::read(entry.path())?;
                    if !(content.is_empty() && records::is_never_empty(&name)) {
                        copies.insert(self.meta.join(name), content);
                    }
                }
            }
        }
        Ok(copies)
    }

    /// Changes the copy of a checkpoint.
    pub(super) fn apply(&self, checkpoint: &Path, change: &Change) -> io::Result<()> {
        let path = self.root.join(checkpoint.strip_prefix(&self.meta).map_err(io::Error::other)?);
        disk::apply(&path, change)?;
        let mut parents = path.ancestors().skip(1).take_while(|parent| parent.starts_with(&self.top));
        // This stops at the first directory that is not empty.
        let _ = parents.try_for_each(fs::remove_dir);
        Ok(())
    }

    /// Returns whether the directory of a checkpoint has been garbage collected.
    pub(super) fn is_collected(&self, checkpoint: &Path) -> bool {
        checkpoint
            .parent()
            .is_some_and(|parent| *parent != *self.meta && matches!(parent.try_exists(), Ok(false)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copies_belong_to_one_work_directory_and_leave_nothing_behind() {
        let runtime = tempfile::tempdir().unwrap();
        let [own, other] = ["/w", "/other"].map(|work| Fallback::new(runtime.path(), &Layout::new(work)));
        let path = Layout::new("/w").meta().join("slaves").join("task.updates");
        own.apply(&path, &Change::Replace(b"records".to_vec())).unwrap();
        assert_eq!(own.read().unwrap(), HashMap::from([(path.clone(), b"records".to_vec())]));
        assert_eq!(other.read().unwrap(), HashMap::new());
        own.apply(&path, &Change::Remove).unwrap();
        assert_eq!(fs::read_dir(runtime.path()).unwrap().count(), 0);
    }
}

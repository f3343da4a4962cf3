//! The mapping from virtual paths to real paths.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use super::{Access, FilesError, Lookup};

/// The attached paths, by virtual path.
#[derive(Debug, Default)]
pub(super) struct Table {
    entries: BTreeMap<String, Entry>,
}

#[derive(Debug)]
struct Entry {
    path: PathBuf,
    access: Option<Access>,
}

/// An unresolved path below an attached path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Target {
    root: PathBuf,
    rest: PathBuf,
}

/// A resolved path that is still inside the attached path after following all symbolic links.
#[derive(Clone, Debug)]
pub(super) struct Located {
    pub(super) root: PathBuf,
    pub(super) relative: PathBuf,
}

impl Table {
    pub(super) fn attach(&mut self, virtual_path: &str, path: PathBuf, access: Option<Access>) {
        self.detach(virtual_path);
        self.entries.insert(normal(virtual_path), Entry { path, access });
    }

    pub(super) fn detach(&mut self, virtual_path: &str) {
        let own = normal(virtual_path);
        let below = format!("{own}/");
        self.entries.remove(&own);
        // Keys with a common prefix are contiguous, starting at that prefix.
        let range = self.entries.range(below.clone()..).map(|(path, _)| path);
        let below: Vec<String> = range.take_while(|path| path.starts_with(&below)).cloned().collect();
        below.iter().for_each(|path| drop(self.entries.remove(path)));
    }

    pub(super) fn detach_if_at(&mut self, virtual_path: &str, path: &Path) {
        if self.entries.get(&normal(virtual_path)).is_some_and(|entry| entry.path == path) {
            self.detach(virtual_path);
        }
    }

    /// Returns the longest attached path that is a prefix of the virtual path, with the remainder.
    pub(super) fn find(&self, virtual_path: &str) -> Option<Target> {
        let normal = normal(virtual_path);
        let (entry, rest) =
            prefixes(&normal).find_map(|(prefix, rest)| Some((self.entries.get(prefix)?, rest)))?;
        Some(Target { root: entry.path.clone(), rest: PathBuf::from(rest) })
    }

    /// Returns the permission required to read the virtual path.
    pub(super) fn access(&self, virtual_path: &str) -> Option<Access> {
        let normal = normal(virtual_path);
        prefixes(&normal).find_map(|(prefix, _)| self.entries.get(prefix)?.access.clone())
    }

    /// Returns an iterator over the virtual paths and their real paths.
    pub(super) fn iter(&self) -> impl Iterator<Item = (&str, &Path)> {
        self.entries.iter().map(|(virtual_path, entry)| (virtual_path.as_str(), entry.path.as_path()))
    }
}

/// Returns the longest prefix of the virtual path that one of `lookups` knows, with the remainder.
pub(super) fn look_up(lookups: &[Lookup], virtual_path: &str) -> Option<(Target, Access)> {
    let normal = normal(virtual_path);
    prefixes(&normal).find_map(|(prefix, rest)| {
        let (root, access) = lookups.iter().find_map(|lookup| lookup(prefix))?;
        Some((Target { root, rest: PathBuf::from(rest) }, access))
    })
}

impl Target {
    /// Resolves the path. Anything outside the attached path is reported as not found.
    pub(super) fn locate(&self) -> Result<Located, FilesError> {
        let root = canonical(&self.root)?;
        let path = if self.rest.is_empty() {
            root.clone()
        } else {
            canonical(&crate::os::resolve(&root, &self.rest))?
        };
        match path.strip_prefix(&root) {
            Ok(relative) => Ok(Located { relative: relative.to_owned(), root }),
            Err(_) => Err(FilesError::NotFound),
        }
    }
}

fn canonical(path: &Path) -> Result<PathBuf, FilesError> {
    mesos_os::canonicalize(path).map_err(|error| match error.kind() {
        io::ErrorKind::NotFound | io::ErrorKind::NotADirectory | io::ErrorKind::InvalidInput => {
            FilesError::NotFound
        }
        _ => FilesError::Failed(format!("failed to resolve {}: {error}", path.display())),
    })
}

/// Removes empty and `.` components, keeping any leading slash. `..` is left for the file system to resolve.
fn normal(path: &str) -> String {
    let path = stout::path::Style::NATIVE.with_slashes(path);
    let parts: Vec<&str> = path.split('/').filter(|part| !part.is_empty() && *part != ".").collect();
    let slash = if path.starts_with('/') { "/" } else { "" };
    format!("{slash}{}", parts.join("/"))
}

/// Returns a normalized path and its ancestors, longest first, each with the remainder of the path.
fn prefixes(path: &str) -> impl Iterator<Item = (&str, &str)> {
    let cuts = path.rmatch_indices('/').map(|(at, _)| (&path[..at], &path[at + 1..]));
    std::iter::once((path, "")).chain(cuts)
}

#[cfg(test)]
mod tests {
    use mesos_access::{Action, Object};

    use super::*;

    fn access(name: &str) -> Option<Access> {
        Some(Access { action: Action::AccessSandbox, object: Object::of_value(name) })
    }

    #[test]
    fn longest_attached_prefix_wins() {
        let mut table = Table::default();
        table.attach("/a/", PathBuf::from("/real/a"), access("a"));
        table.attach("/a/b", PathBuf::from("/real/b"), None);
        table.attach("/a/b/c", PathBuf::from("/real/c"), access("c"));
        let check = |table: &Table, path: &str, root: &str, rest: &str, name: &str| {
            let target = Target { root: PathBuf::from(root), rest: PathBuf::from(rest) };
            assert_eq!(table.find(path), Some(target), "{path}");
            assert_eq!(table.access(path).unwrap().object, Object::of_value(name), "{path}");
        };
        check(&table, "/a", "/real/a", "", "a");
        check(&table, "/a/x/y/", "/real/a", "x/y", "a");
        check(&table, "/a//./b/x", "/real/b", "x", "a");
        check(&table, "/a/b/c/../x", "/real/c", "../x", "c");
        for path in ["", "/", "/b", "a", "/ab", "/../a"] {
            assert_eq!(table.find(path), None, "{path}");
        }
        table.detach("/a/b/c/");
        check(&table, "/a/b/c/x", "/real/b", "c/x", "a");
        assert_eq!(table.iter().count(), 2);
    }

    #[test]
    fn attach_and_detach_remove_nested_attachments() {
        let mut table = Table::default();
        for path in ["/run", "/run/data", "/run/data/deep", "/run-2", "/rum"] {
            table.attach(path, PathBuf::from("/real").join(path.trim_start_matches('/')), None);
        }
        let left = |table: &Table| table.iter().map(|(path, _)| path.to_owned()).collect::<Vec<_>>();
        table.attach("/run", PathBuf::from("/real/newer"), None);
        assert_eq!(left(&table), ["/rum", "/run", "/run-2"]);
        table.attach("/run/data", PathBuf::from("/real/data"), None);
        table.detach("/run");
        assert_eq!(left(&table), ["/rum", "/run-2"]);
    }

    #[cfg(unix)]
    #[test]
    fn paths_outside_the_root_are_not_found() {
        let dir = tempfile::tempdir().unwrap();
        std::fs::create_dir_all(dir.path().join("inside/deep")).unwrap();
        std::fs::create_dir(dir.path().join("inside-out")).unwrap();
        std::fs::write(dir.path().join("secret"), "s").unwrap();
        let root = dir.path().join("inside");
        std::os::unix::fs::symlink("../secret", root.join("escape")).unwrap();
        std::os::unix::fs::symlink("deep", root.join("link")).unwrap();
        let locate = |rest: &str| Target { root: root.clone(), rest: PathBuf::from(rest) }.locate();
        for rest in
            ["../secret", "escape", "absent", "../inside-out", "deep/../../secret", "a\0b", "link/../.."]
        {
            assert_eq!(locate(rest).unwrap_err(), FilesError::NotFound, "{rest:?}");
        }
        assert_eq!(locate("link").unwrap().relative, PathBuf::from("deep"));
        assert_eq!(locate("link/../deep").unwrap().relative, PathBuf::from("deep"));
    }
}

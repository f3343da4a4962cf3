//! The `/files` endpoints, which serve daemon and task files over HTTP.
//!
//! A daemon attaches files and directories at virtual paths, such as its log at `/master/log`, and clients
//! read and browse them. Neither `..` nor symbolic links can escape an attached path, and each path can
//! require authorization.
//!
//! ```
//! use std::sync::Arc;
//! use mesos_access::Subject;
//! use mesos_auth::LocalAuthorizer;
//! use mesos_daemon::files::Files;
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! # let sandbox = tempfile::tempdir()?;
//! let node = libprocess::Node::builder().start().await?;
//! let files = Files::start(&node, Arc::new(LocalAuthorizer::default()))?;
//! std::fs::write(sandbox.path().join("stdout"), "hello")?;
//! files.attach("/sandbox", sandbox.path(), None);
//!
//! let subject = Subject::unknown();
//! let chunk = files.read("/sandbox/stdout", 1, None, subject.clone()).await??;
//! assert_eq!((chunk.size, chunk.data.as_slice()), (5, &b"ello"[..]));
//! assert!(files.browse("/sandbox/../..", subject).await?.is_err());
//! # node.shutdown().await;
//! # Ok(()) })
//! # }
//! ```

mod content;
mod error;
mod handlers;
mod listing;
mod process;
mod table;
#[cfg(test)]
mod tests;

use std::path::PathBuf;
use std::sync::Arc;

use libprocess::{Future, Node, Pid, SpawnError};
use mesos_access::{Action, Object, Subject};
use mesos_api::v1::FileInfo;
use mesos_auth::Authorizer;

pub use content::{Chunk, READ_BYTES_MAX};
pub use error::FilesError;
pub use listing::LISTING_MAX;

use process::FilesProcess;

/// The permission required to read an attached path.
#[derive(Clone, Debug)]
pub struct Access {
    /// The action to authorize.
    pub action: Action,
    /// The object to authorize it on.
    pub object: Object,
}

/// Returns the real path and the permission for exactly the given virtual path, if it knows one. It may block.
pub type Lookup = Arc<dyn Fn(&str) -> Option<(PathBuf, Access)> + Send + Sync>;

/// A handle to the files that a daemon serves. Clones share the same state.
#[derive(Clone, Debug)]
pub struct Files {
    pid: Pid<FilesProcess>,
}

impl Files {
    /// Starts serving `/files` on the node.
    ///
    /// # Errors
    ///
    /// Fails if the node already serves it.
    pub fn start(node: &Node, authorizer: Arc<dyn Authorizer>) -> Result<Files, SpawnError> {
        Ok(Files { pid: node.spawn_as("files", FilesProcess::new(authorizer))? })
    }

    /// Serves the file or directory at `path`, which need not exist yet, at a virtual path, replacing
    /// anything attached at or below it. Without `access`, the permission of the nearest attached ancestor
    /// applies; if there is none, no authorization is required.
    pub fn attach(&self, virtual_path: impl Into<String>, path: impl Into<PathBuf>, access: Option<Access>) {
        let (virtual_path, path) = (virtual_path.into(), path.into());
        self.pid.tell(move |process, _cx| process.attach(&virtual_path, path, access));
    }

    /// Stops serving everything at and below the virtual path.
    pub fn detach(&self, virtual_path: impl Into<String>) {
        let virtual_path = virtual_path.into();
        self.pid.tell(move |process, _cx| process.detach(&virtual_path));
    }

    /// Detaches those of the virtual paths at which `path` is still attached.
    pub fn detach_if_at(&self, virtual_paths: Vec<String>, path: PathBuf) {
        self.pid.tell(move |process, _cx| {
            virtual_paths.iter().for_each(|virtual_path| process.table.detach_if_at(virtual_path, &path));
        });
    }

    /// Adds a source of paths that are too many to attach. It is asked about requests that no attached path covers.
    pub fn add_lookup(&self, lookup: Lookup) {
        self.pid.tell(move |process, _cx| process.lookups.push(lookup));
    }

    /// Lists a directory, sorted by path. The listing of a file is empty.
    ///
    /// The future fails only if the process has terminated.
    pub fn browse(
        &self,
        path: impl Into<String>,
        subject: Subject,
    ) -> Future<Result<Vec<FileInfo>, FilesError>> {
        let path = path.into();
        self.pid.ask_future(move |process, cx| {
            let node = cx.node().clone();
            node.run(process.browse(node.clone(), path, subject))
        })
    }

    /// Reads a file from `offset`, up to its end, `length` or [`READ_BYTES_MAX`], whichever comes first.
    ///
    /// The future fails only if the process has terminated.
    pub fn read(
        &self,
        path: impl Into<String>,
        offset: u64,
        length: Option<u64>,
        subject: Subject,
    ) -> Future<Result<Chunk, FilesError>> {
        let path = path.into();
        self.pid.ask_future(move |process, cx| {
            let node = cx.node().clone();
            node.run(process.read(node.clone(), path, offset, length, subject))
        })
    }
}

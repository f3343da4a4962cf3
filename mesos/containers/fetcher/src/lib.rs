//! Fetches a task's URIs and extracts archives.
//!
//! [`fetch()`] processes the URIs of a command in order. It copies local files (`/path`, `file:///path`, or a
//! path relative to `--frameworks_home`), downloads HTTP and FTP URIs, and passes other schemes to the
//! Hadoop client. If a URI ends in `#sha256=` or `#sha512=` and a digest, the file is verified against that
//! digest. Files named like archives are extracted into the sandbox unless the URI disables extraction.
//!
//! Archives are extracted in this process. An entry that would escape the sandbox is rejected, which fails
//! the fetch.
//!
//! [`fetch`] reads local files with the caller's privileges. To fetch on behalf of a user, call it in a
//! process that runs as that user, as the containerizer does.
//!
//! A URI with `cache` set is fetched once per user. The [`Cache`] is managed by a process with the agent's
//! privileges and accessed through a [`CacheLink`].
//!
//! ```
//! use mesos_api::v1::command_info::Uri;
//! use mesos_fetcher::{FetchPlan, fetch};
//!
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! # let directory = tempfile::tempdir()?;
//! # let (sandbox, notes) = (directory.path().join("sandbox"), directory.path().join("notes.txt"));
//! # std::fs::create_dir(&sandbox)?;
//! std::fs::write(&notes, "hello")?;
//! let uri = Uri { value: notes.display().to_string(), ..Default::default() };
//! let plan = FetchPlan::new(vec![uri], &sandbox);
//! fetch(&plan, None, |event| println!("{event:?}")).await?;
//! assert_eq!(std::fs::read_to_string(sandbox.join("notes.txt"))?, "hello");
//! # Ok::<(), Box<dyn std::error::Error>>(()) })?;
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#![forbid(unsafe_code)]

mod archive;
mod cache;
mod checksum;
mod download;
mod error;
mod fetch;
mod item;
mod local;
mod options;
mod os;
mod progress;

pub use archive::{ArchiveError, ArchiveLimits, restore_tar, restore_tar_leaving_room};
pub use cache::{Cache, CacheLink};
pub use download::Proxies;
pub use error::FetchError;
pub use fetch::{FetchPlan, fetch, needs_hadoop, validate};
pub use options::FetchOptions;
pub use progress::{Download, Event};

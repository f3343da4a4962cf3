//! Fuzz targets for the parsers of Mesos. Each panics if its parser panics or violates an invariant.
//!
//! `cargo test` runs them on the files in `corpus` and on seeded mutations; `.ci/fuzz` searches for new inputs.

#![forbid(unsafe_code)]

mod access;
mod files;
mod messages;
mod shapes;
mod text;

use std::sync::LazyLock;

use tokio::runtime::{Builder, Runtime};

/// Runs one parser on the given bytes.
pub type Feed = fn(&[u8]);

/// The targets, by the name of their corpus directory.
pub const TARGETS: [(&str, Feed); 17] = [
    ("json", messages::json),
    ("protobuf", messages::protobuf),
    ("flags", text::flags),
    ("resources", text::resources),
    ("images", text::images),
    ("jobs", text::jobs),
    ("job-shapes", shapes::job_files),
    ("templates", shapes::templates),
    ("imports", shapes::imports),
    ("dns", shapes::dns),
    ("acls", access::acls),
    ("jwt", access::jwt),
    ("cram-md5", access::cram_md5),
    ("checkpoints", files::checkpoints),
    ("log-store", files::log_store),
    ("leveldb", files::leveldb),
    ("archives", files::archives),
];

/// The targets that build an input of up to its size limit from their bytes. `tests/shapes.rs` caps their memory.
pub const STRUCTURED: [&str; 4] = ["job-shapes", "templates", "imports", "dns"];

static RUNTIME: LazyLock<Runtime> =
    LazyLock::new(|| Builder::new_current_thread().enable_all().build().expect("a runtime"));

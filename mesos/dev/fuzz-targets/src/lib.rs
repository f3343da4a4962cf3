//! Fuzz targets for the parsers of Mesos. Each panics if its parser panics or violates an invariant.
//!
//! `cargo test` runs them on the files in `corpus` and on seeded mutations; `.ci/fuzz` searches for new inputs.

#![forbid(unsafe_code)]

mod access;
mod files;
mod messages;
mod text;

use std::sync::LazyLock;

use tokio::runtime::{Builder, Runtime};

/// Runs one parser on the given bytes.
pub type Feed = fn(&[u8]);

/// The targets, by the name of their corpus directory.
pub const TARGETS: [(&str, Feed); 13] = [
    ("json", messages::json),
    ("protobuf", messages::protobuf),
    ("flags", text::flags),
    ("resources", text::resources),
    ("images", text::images),
    ("jobs", text::jobs),
    ("acls", access::acls),
    ("jwt", access::jwt),
    ("cram-md5", access::cram_md5),
    ("checkpoints", files::checkpoints),
    ("log-store", files::log_store),
    ("leveldb", files::leveldb),
    ("archives", files::archives),
];

static RUNTIME: LazyLock<Runtime> =
    LazyLock::new(|| Builder::new_current_thread().enable_all().build().expect("a runtime"));

#[cfg(test)]
mod tests {
    use rand::rngs::Xoshiro256PlusPlus;
    use rand::{RngExt, SeedableRng};

    #[test]
    fn invariants_hold_for_the_corpus_and_its_mutations() {
        for (target, feed) in super::TARGETS {
            for entry in std::fs::read_dir(format!("{}/corpus/{target}", env!("CARGO_MANIFEST_DIR"))).unwrap()
            {
                let path = entry.unwrap().path();
                for seed in 0..50 {
                    let (mut bytes, mut rng) =
                        (std::fs::read(&path).unwrap(), Xoshiro256PlusPlus::seed_from_u64(seed));
                    for _ in 0..seed.min(2) {
                        let start = rng.random_range(0..=bytes.len());
                        let end = bytes.len().min(start + rng.random_range(0..3));
                        bytes.splice(start..end, [rng.random()]);
                    }
                    assert!(
                        std::panic::catch_unwind(|| feed(&bytes)).is_ok(),
                        "{} with seed {seed}",
                        path.display()
                    );
                }
            }
        }
    }
}

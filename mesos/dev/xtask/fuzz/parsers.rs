//! Fuzzes the parser selected by `FUZZ_TARGET`.

#![no_main]

use std::sync::LazyLock;

use libprocess::fuzz::{Feed, TARGETS};

static FEED: LazyLock<Feed> = LazyLock::new(|| {
    let target = std::env::var("FUZZ_TARGET").expect("FUZZ_TARGET must be set");
    let mut all = TARGETS.into_iter().chain(mesos_fuzz_targets::TARGETS);
    all.find(|(name, _)| *name == target).expect("FUZZ_TARGET must name a parser").1
});

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| FEED(bytes));

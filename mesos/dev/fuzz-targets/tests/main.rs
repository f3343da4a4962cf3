//! Feeds the corpus and seeded shapes to the targets.

use std::alloc::{GlobalAlloc, Layout, System};
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Mutex, PoisonError};

use mesos_fuzz_targets::{STRUCTURED, TARGETS};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

/// The inputs have at most 256 kB, so anything quadratic exceeds this by far.
const PEAK_BYTES_MAX: usize = 96 << 20;

static BYTES: AtomicUsize = AtomicUsize::new(0);
static PEAK: AtomicUsize = AtomicUsize::new(0);

/// The tests take turns, because the counters include all threads.
static ALONE: Mutex<()> = Mutex::new(());

struct Counting;

#[global_allocator]
static ALLOCATOR: Counting = Counting;

// SAFETY: every call is forwarded unchanged to the system allocator.
unsafe impl GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        PEAK.fetch_max(BYTES.fetch_add(layout.size(), Relaxed) + layout.size(), Relaxed);
        // SAFETY: the caller upholds the system allocator's contract.
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        BYTES.fetch_sub(layout.size(), Relaxed);
        // SAFETY: as in `alloc`; the pointer came from the system's allocator.
        unsafe { System.dealloc(pointer, layout) }
    }
}

#[test]
fn memory_and_stack_stay_within_their_caps() {
    let _alone = ALONE.lock().unwrap_or_else(PoisonError::into_inner);
    for (target, feed) in TARGETS.into_iter().filter(|(target, _)| STRUCTURED.contains(target)) {
        for seed in 0..150 {
            let bytes: [u8; 32] = Xoshiro256PlusPlus::seed_from_u64(seed).random();
            PEAK.store(0, Relaxed);
            assert!(std::panic::catch_unwind(|| feed(&bytes)).is_ok(), "{target} with seed {seed}");
            let peak = PEAK.load(Relaxed);
            assert!(peak <= PEAK_BYTES_MAX, "{target} with seed {seed} takes {peak} bytes");
        }
    }
}

#[test]
fn invariants_hold_for_the_corpus_and_its_mutations() {
    let _alone = ALONE.lock().unwrap_or_else(PoisonError::into_inner);
    for (target, feed) in TARGETS {
        for entry in std::fs::read_dir(format!("{}/corpus/{target}", env!("CARGO_MANIFEST_DIR"))).unwrap() {
            let path = entry.unwrap().path();
            for seed in 0..if STRUCTURED.contains(&target) { 3 } else { 50 } {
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

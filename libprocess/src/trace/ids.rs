//! Generation of unique trace and span ids.

use std::cell::Cell;
use std::hash::{BuildHasher, DefaultHasher, Hash, Hasher, RandomState};

use crate::Node;

/// The generator's increment. It is odd, so the state visits every value before repeating.
const STEP: u64 = 0x9e37_79b9_7f4a_7c15;

thread_local! {
    static STATE: Cell<u64> = Cell::new(RandomState::new().build_hasher().finish());
}

/// Returns an unpredictable number.
pub(super) fn random() -> u64 {
    STATE.with(|state| {
        state.set(state.get().wrapping_add(STEP));
        mixed(state.get())
    })
}

/// Returns a number for a message handled on this node. Under a custom scheduler, it is deterministic.
pub(super) fn next(node: &Node) -> u64 {
    if !node.runtime().is_own() {
        return random();
    }
    let mut hasher = DefaultHasher::new();
    node.address().hash(&mut hasher);
    mixed(hasher.finish().wrapping_add(node.next_number().wrapping_mul(STEP)))
}

/// The SplitMix64 output function, which is a bijection.
fn mixed(state: u64) -> u64 {
    let state = (state ^ (state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let state = (state ^ (state >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    state ^ (state >> 31)
}

/// Returns a span id, skipping the invalid value 0.
pub(super) fn span(next: impl Fn() -> u64) -> u64 {
    loop {
        let id = next();
        if id != 0 {
            return id;
        }
    }
}

/// Returns a trace id.
pub(super) fn trace(next: impl Fn() -> u64) -> u128 {
    (u128::from(span(&next)) << 64) | u128::from(next())
}

//! The lock-free mailbox, which also determines which thread may run an actor.
//!
//! This is the only module of the crate with `unsafe` code. A [`Cell`] is an actor's allocation. It holds the
//! state shared by the actor's handles, its mailbox, and its body, which only the thread running the actor
//! may access. All synchronization goes through one atomic word, which is in one of three states:
//!
//! * `IDLE`: the mailbox is empty and the actor is not running. The word holds a reference that keeps the
//!   actor alive.
//! * A pointer to the newest message: the actor is running or scheduled. Each message links to the previous
//!   one.
//! * `CLOSED`: the actor has terminated and accepts no more messages.
//!
//! A send is a single compare-and-swap on that word. The sender that finds the actor idle receives the
//! [`Turn`]: the exclusive right, and the obligation, to run the actor. While the actor runs, the word keeps
//! pointing to the newest message taken. Messages pushed since then form a list from the word down to that
//! message, newest first, which the consumer reverses. Taking a batch is therefore one load, and going idle
//! is one compare-and-swap, which fails if a message has arrived. The node that the word points to is not
//! freed until then, so that no other message can reuse its address (the ABA problem).
//!
//! The unused upper bits of the pointer count the pushes, which gives the mailbox depth.
//!
//! While an async handler waits, the turn is [suspended](suspension): the word still says that the actor is
//! running, so senders only queue their messages.
//!
//! `mailbox/models.rs` has loom models that check the mailbox and the [slot](slot) under all interleavings.

mod body;
mod cell_pool;
mod node;
mod ready;
mod slab;
pub(crate) mod slot;
mod suspension;
mod sync;
mod turn;

#[cfg(all(test, libprocess_loom))]
mod models;
#[cfg(all(test, not(libprocess_loom)))]
mod tests;

use std::mem::MaybeUninit;
use std::ops::Deref;
use std::ptr::{self};
use std::sync::Arc;

use node::Node;
use sync::{AtomicBool, AtomicPtr, AtomicU8, AtomicU32, AtomicU64, Ordering, UnsafeCell};

pub(crate) use body::{BodyRef, HandlerFuture};
pub(crate) use cell_pool::recycle;
pub(crate) use node::Envelope;
pub(crate) use ready::{Drive, Host, Ready};
pub(crate) use turn::{Inbox, SelfRef, Turn};

const _: () =
    assert!(usize::BITS == 64, "the mailbox stores a counter in the upper bits of a 64-bit pointer");

/// The bit offset of the push counter.
const COUNT_SHIFT: u32 = 48;
const ADDRESS_MASK: usize = (1 << COUNT_SHIFT) - 1;
/// Nodes are aligned, so neither this value nor `CLOSED` is a valid node address.
const IDLE: usize = 1;
const CLOSED: usize = 2;

/// An actor's allocation. `S` is the state shared by its handles, and `B` is its body.
///
/// The field order keeps senders and the running actor from writing to the same cache line.
#[repr(C)]
pub(crate) struct Cell<S, B> {
    /// The state, with the push counter in the upper bits.
    word: AtomicPtr<Node<B>>,
    /// The number of times the push counter has wrapped around.
    wraps: AtomicU32,
    terminates_now: AtomicBool,
    /// The [suspension](suspension) state.
    wakeup: AtomicU8,
    shared: S,
    /// The total number of messages taken. Only the holder of the turn writes it.
    taken: AtomicU64,
    /// Owned by the holder of the turn.
    owned: UnsafeCell<Owned<B>>,
}

struct Owned<B> {
    /// Messages taken from the list but not yet handled, oldest first.
    batch: *mut Node<B>,
    /// The message that the word pointed to when the last batch was taken. Null before the first batch.
    last: *mut Node<B>,
    /// The async handler in progress. It borrows `body`, and is declared first so that it is dropped first.
    handler: Option<HandlerFuture<'static>>,
    body: Option<B>,
}

// SAFETY: only the holder of the turn accesses `owned`, and the turn is transferred with release/acquire
// ordering, so the body and the messages are sent between threads but never shared.
unsafe impl<S: Send + Sync, B: Send> Sync for Cell<S, B> {}
// SAFETY: as above.
unsafe impl<S: Send + Sync, B: Send> Send for Cell<S, B> {}

/// Prefetches an address for writing. Recycled memory was usually freed by another core, and the
/// compare-and-swap that follows a write to it stalls until the cache line has been transferred.
#[inline]
fn prefetch_for_write(address: usize) {
    #[cfg(target_arch = "x86_64")]
    // SAFETY: a prefetch is only a hint. It has no side effects and does not fault on any address.
    unsafe {
        std::arch::asm!("prefetchw [{}]", in(reg) address, options(nomem, nostack, preserves_flags));
    }
    let _ = address;
}

/// Asks the kernel to populate the pages of `memory` in advance.
pub(crate) fn prefault(memory: &mut [MaybeUninit<u8>]) {
    #[cfg(target_os = "linux")]
    {
        use rustix::mm::{Advice, madvise};
        // This may fail with larger pages, and fails before Linux 5.14. The pages then fault in one by one.
        const PAGE_BYTES: usize = 4096;
        let Some(pages) = memory.get_mut(memory.as_ptr().align_offset(PAGE_BYTES)..) else { return };
        let bytes = pages.len() / PAGE_BYTES * PAGE_BYTES;
        // SAFETY: the pages are borrowed, and this advice does not change their contents.
        let _ = unsafe { madvise(pages.as_mut_ptr().cast(), bytes, Advice::LinuxPopulateWrite) };
    }
    #[cfg(not(target_os = "linux"))]
    let _ = memory;
}

fn address<B>(word: *mut Node<B>) -> usize {
    word.addr() & ADDRESS_MASK
}

/// Returns the node pointer in a word that is neither idle nor closed.
fn node<B>(word: *mut Node<B>) -> *mut Node<B> {
    word.map_addr(|word| word & ADDRESS_MASK)
}

fn count<B>(word: *mut Node<B>) -> usize {
    word.addr() >> COUNT_SHIFT
}

fn with_count<B>(node: *mut Node<B>, count: usize) -> *mut Node<B> {
    node.map_addr(|address| address | (count << COUNT_SHIFT))
}

impl<S, B> Deref for Cell<S, B> {
    type Target = S;

    fn deref(&self) -> &S {
        &self.shared
    }
}

impl<S, B> Cell<S, B> {
    /// Allocates an actor without a body and returns its turn. The actor becomes idle when the turn is
    /// parked.
    #[inline(always)] // Otherwise the cell is built on the stack and copied twice.
    pub(crate) fn with_turn(shared: S) -> Turn<S, B> {
        let owned = Owned { batch: ptr::null_mut(), last: ptr::null_mut(), handler: None, body: None };
        let cell = cell_pool::make(Self {
            word: AtomicPtr::new(ptr::null_mut()),
            wraps: AtomicU32::new(0),
            terminates_now: AtomicBool::new(false),
            wakeup: AtomicU8::new(suspension::ACTIVE),
            taken: AtomicU64::new(0),
            owned: UnsafeCell::new(owned),
            shared,
        });
        Turn(cell)
    }

    /// Enqueues a message. If this returns a turn, the caller must run or schedule the actor.
    ///
    /// # Errors
    ///
    /// Returns the message if the actor has terminated.
    #[inline]
    pub(crate) fn push(&self, message: Envelope<B>) -> Result<Option<Turn<S, B>>, Envelope<B>> {
        let new = message.into_node();
        let mut word = self.word.load(Ordering::Relaxed);
        while address(word) != CLOSED {
            let idle = address(word) == IDLE;
            let next = if idle { ptr::null_mut() } else { node(word) };
            // SAFETY: the node is not published yet, so only this thread can access it.
            unsafe { (*new.as_ptr()).next = next };
            let pushed = count(word).wrapping_add(1) & (usize::MAX >> COUNT_SHIFT);
            let desired = with_count(new.as_ptr(), pushed);
            // Release publishes the message. Acquire pairs with `Turn::park` if the actor was idle. Every
            // update is a read-modify-write, so a thread that acquires one message has also acquired all
            // earlier ones.
            match self.word.compare_exchange_weak(word, desired, Ordering::AcqRel, Ordering::Relaxed) {
                Ok(_) => {
                    if pushed == 0 {
                        self.wraps.fetch_add(1, Ordering::Relaxed);
                    }
                    // SAFETY: this exchange left the idle state, so no other thread holds the turn.
                    return Ok(if idle { Some(unsafe { self.wake(word) }) } else { None });
                }
                Err(now) => word = now,
            }
        }
        // SAFETY: the node was not published.
        Err(unsafe { Envelope::from_node(new) })
    }

    /// Creates the turn of an actor that was idle.
    ///
    /// # Safety
    ///
    /// The caller must have just moved the word out of the idle state `word`.
    #[inline]
    unsafe fn wake(&self, word: *mut Node<B>) -> Turn<S, B> {
        // `Turn::park` stored a reference in the word, with its address replaced. Restore the address.
        let own = word.cast_const().cast::<Self>().with_addr(ptr::from_ref(self).addr());
        // SAFETY: by the caller's guarantee, this thread now owns that reference.
        Turn(unsafe { Arc::from_raw(own) })
    }

    /// Makes the actor terminate after the current message, skipping queued ones. The caller must then send a
    /// message to wake it, and resume it.
    pub(crate) fn terminate_now(&self) {
        self.terminates_now.store(true, Ordering::Release);
    }

    pub(crate) fn terminates_now(&self) -> bool {
        self.terminates_now.load(Ordering::Relaxed)
    }

    pub(crate) fn is_closed(&self) -> bool {
        address(self.word.load(Ordering::Relaxed)) == CLOSED
    }

    /// Returns the number of messages taken so far.
    pub(crate) fn taken(&self) -> u64 {
        self.taken.load(Ordering::Relaxed)
    }

    /// Returns the number of queued messages, including the rest of the current batch.
    pub(crate) fn depth(&self) -> u64 {
        let taken = self.taken();
        let wraps = u64::from(self.wraps.load(Ordering::Relaxed));
        let word = self.word.load(Ordering::Relaxed);
        if address(word) == CLOSED {
            return 0;
        }
        let pushed = (wraps << (usize::BITS - COUNT_SHIFT)) + count(word) as u64;
        // The sender that wraps the counter records the wraparound slightly later.
        let missing = if pushed < taken { 1 << (usize::BITS - COUNT_SHIFT) } else { 0 };
        (pushed + missing).saturating_sub(taken)
    }
}

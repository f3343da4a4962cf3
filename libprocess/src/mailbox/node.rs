//! Mailbox nodes. Each holds one closure, inline if it is small enough.

use std::mem::{self, ManuallyDrop, MaybeUninit};
use std::ptr::{self, NonNull};

use super::slab;

/// The inline capacity of a node in words. Larger closures are boxed.
const WORDS: usize = 6;

/// A message and its link in the mailbox's list, sized to one cache line.
#[repr(C, align(64))]
pub(super) struct Node<B> {
    /// Owned by the sender until the node is published, and by the mailbox's consumer afterward.
    pub(super) next: *mut Node<B>,
    /// A pointer to a static vtable.
    actions: *const Actions<B>,
    payload: MaybeUninit<[u64; WORDS]>,
}

const _: () = assert!(mem::size_of::<Node<()>>() == slab::NODE_BYTES);
const _: () = assert!(mem::align_of::<Node<()>>() == slab::NODE_BYTES);

/// The vtable for one payload type. Both functions consume the payload. If `free` is set they free the node
/// first, so that messages sent by the payload can reuse it.
struct Actions<B> {
    call: unsafe fn(NonNull<Node<B>>, free: bool, &mut B),
    discard: unsafe fn(NonNull<Node<B>>, free: bool),
    reported: bool,
}

/// Returns `true` if a closure of type `F` can be stored inline.
const fn fits<F>() -> bool {
    mem::size_of::<F>() <= mem::size_of::<[u64; WORDS]>() && mem::align_of::<F>() <= mem::align_of::<u64>()
}

/// A message that is not queued yet. It hides the type of its closure, so the code that sends it is compiled once
/// for each actor type, not for each closure.
pub(crate) struct Envelope<B>(NonNull<Node<B>>);

// SAFETY: an envelope owns its node, whose closure is `Send`. Any thread may free a node.
unsafe impl<B> Send for Envelope<B> {}

impl<B: 'static> Envelope<B> {
    /// `REPORTED` says whether closing the mailbox counts the message as lost.
    #[inline]
    pub(crate) fn new<const REPORTED: bool, F: FnOnce(&mut B) + Send + 'static>(f: F) -> Self {
        if const { fits::<F>() } {
            Self::inline::<REPORTED, _>(f)
        } else {
            Self::inline::<REPORTED, _>(Box::new(f))
        }
    }

    #[inline]
    fn inline<const REPORTED: bool, F: FnOnce(&mut B) + Send + 'static>(f: F) -> Self {
        if const { !fits::<F>() } {
            unreachable!("the caller must box a closure that does not fit inline");
        }
        let actions: &'static _ =
            const { &Actions::<B> { call: call::<B, F>, discard: discard::<B, F>, reported: REPORTED } };
        let node = Node::allocate(actions);
        // SAFETY: the node is exclusively owned, and `f` fits the payload's size and alignment.
        unsafe { (&raw mut (*node.as_ptr()).payload).cast::<F>().write(f) };
        Self(node)
    }
}

impl<B> Envelope<B> {
    /// Gives up ownership of the node.
    #[inline]
    pub(super) fn into_node(self) -> NonNull<Node<B>> {
        ManuallyDrop::new(self).0
    }

    /// # Safety
    ///
    /// The node must come from [`Envelope::into_node`], and must not have been published.
    pub(super) unsafe fn from_node(node: NonNull<Node<B>>) -> Self {
        Self(node)
    }

    /// Runs the closure.
    pub(crate) fn call(self, body: &mut B) {
        // SAFETY: the envelope owned the node and its payload.
        unsafe { Message::new(self.into_node(), true) }.call(body);
    }
}

impl<B> Drop for Envelope<B> {
    fn drop(&mut self) {
        // SAFETY: the envelope owns the node and its payload, and is not used again.
        drop(unsafe { Message::new(self.0, true) });
    }
}

impl<B> Node<B> {
    /// Allocates a node whose payload is uninitialized.
    #[inline]
    fn allocate(actions: &'static Actions<B>) -> NonNull<Self> {
        let node = slab::take().cast::<Self>();
        // SAFETY: `slab::take` returns exclusively owned memory with the size and alignment of a node (asserted
        // above).
        unsafe {
            (&raw mut (*node.as_ptr()).next).write(ptr::null_mut());
            (&raw mut (*node.as_ptr()).actions).write(actions);
        }
        node
    }
}

/// Moves the payload out, and frees the node if `free` is set.
///
/// # Safety
///
/// The node must hold a payload of type `F` that is taken only once, and must not be used after it is freed.
#[inline]
unsafe fn payload<B, F>(node: NonNull<Node<B>>, free: bool) -> F {
    // SAFETY: guaranteed by the caller.
    unsafe {
        let f = (&raw const (*node.as_ptr()).payload).cast::<F>().read();
        if free {
            slab::release(node.cast());
        }
        f
    }
}

/// # Safety
///
/// See [`payload`].
unsafe fn call<B, F: FnOnce(&mut B)>(node: NonNull<Node<B>>, free: bool, body: &mut B) {
    // SAFETY: guaranteed by the caller.
    let f: F = unsafe { payload(node, free) };
    f(body);
}

/// # Safety
///
/// See [`payload`].
unsafe fn discard<B, F>(node: NonNull<Node<B>>, free: bool) {
    // SAFETY: guaranteed by the caller.
    drop(unsafe { payload::<B, F>(node, free) });
}

/// A dequeued message, which is either called or dropped.
pub(crate) struct Message<B> {
    node: NonNull<Node<B>>,
    /// Whether to free the node. False for the last node of a batch, which marks where newer messages begin.
    free: bool,
}

impl<B> Message<B> {
    /// # Safety
    ///
    /// The node must hold a payload that the caller owns. If `free` is set, the caller must also own the
    /// node.
    #[inline]
    pub(super) unsafe fn new(node: NonNull<Node<B>>, free: bool) -> Self {
        Self { node, free }
    }

    /// Returns `true` if dropping the message counts as a loss.
    pub(super) fn is_reported(&self) -> bool {
        // SAFETY: the node stays allocated until the message is consumed, and its vtable is static.
        unsafe { (*(*self.node.as_ptr()).actions).reported }
    }

    /// Runs the closure.
    #[inline]
    pub(crate) fn call(self, body: &mut B) {
        let message = ManuallyDrop::new(self);
        // SAFETY: the caller of `Message::new` guaranteed a payload, and this message is not used again.
        unsafe { ((*(*message.node.as_ptr()).actions).call)(message.node, message.free, body) }
    }
}

impl<B> Drop for Message<B> {
    fn drop(&mut self) {
        // SAFETY: as in `call`.
        unsafe { ((*(*self.node.as_ptr()).actions).discard)(self.node, self.free) }
    }
}

//! The exclusive right to run an actor, and the access to its mailbox and body that this grants.

use std::mem::ManuallyDrop;
use std::ops::Deref;
use std::ptr::{self, NonNull};
use std::sync::Arc;

use super::node::{Message, Node};
use super::sync::Ordering;
use super::{BodyRef, CLOSED, Cell, IDLE, count, node, slab, with_count};
use crate::panic::{self, Panic};

/// The exclusive right, and the obligation, to run an actor. Every actor that is not idle has exactly one
/// turn, which passes from the thread that wakes the actor, through a run queue, to the thread that runs it.
///
/// Dropping the turn terminates the actor, dropping its body and its queued messages.
pub(crate) struct Turn<S, B>(pub(super) Arc<Cell<S, B>>);

impl<S, B> Turn<S, B> {
    pub(crate) fn cell(&self) -> &Arc<Cell<S, B>> {
        &self.0
    }

    /// Initializes the actor's body. `make` receives the body's handle to its own actor.
    pub(crate) fn init_body(&mut self, make: impl FnOnce(SelfRef<S, B>) -> B) {
        // SAFETY: the copy is not counted and is never dropped. See `SelfRef` for why it remains valid.
        let own = SelfRef(ManuallyDrop::new(unsafe { ptr::read(&self.0) }));
        let body = make(own);
        self.parts().1.set(body);
    }

    /// Returns the actor's inbox and body.
    #[inline]
    pub(crate) fn parts(&mut self) -> (Inbox<'_, S, B>, BodyRef<'_, B>) {
        let cell: &Cell<S, B> = &self.0;
        // SAFETY: the turn owns `owned` and stays borrowed for as long as the references live. No reference
        // covers the body, which a handler may have borrowed.
        cell.owned.with_mut(|owned| unsafe {
            let inbox = Inbox { cell, batch: &mut (*owned).batch, last: &mut (*owned).last };
            (inbox, BodyRef::new(&raw mut (*owned).body, &mut (*owned).handler))
        })
    }

    /// Makes the actor idle until the next message arrives.
    ///
    /// # Errors
    ///
    /// Returns the turn if messages are queued.
    #[inline]
    pub(crate) fn park(self) -> Result<(), Self> {
        let cell = Arc::as_ptr(&self.0);
        // SAFETY: this thread holds the turn and therefore owns `owned`. The reference that keeps the cell
        // alive is first in `self` and then in the word.
        unsafe {
            let word = (*cell).word.load(Ordering::Relaxed);
            let (batch, last) = (*cell).owned.with_mut(|owned| ((*owned).batch, (*owned).last));
            if !batch.is_null() || node(word) != last {
                return Err(self);
            }
            let own = Arc::into_raw(self.into_cell());
            (*cell).owned.with_mut(|owned| (*owned).last = ptr::null_mut());
            let idle = with_count(own.cast_mut().cast::<Node<B>>().with_addr(IDLE), count(word));
            // Release publishes everything the turn owns to the thread that wakes the actor. After this
            // exchange the actor may be freed at any time.
            match (*cell).word.compare_exchange(word, idle, Ordering::Release, Ordering::Relaxed) {
                Ok(_) => {
                    if let Some(last) = NonNull::new(last) {
                        // The payload has been consumed, and the word no longer points to this node.
                        slab::release(last.cast());
                    }
                    Ok(())
                }
                Err(_) => {
                    (*cell).owned.with_mut(|owned| (*owned).last = last);
                    Err(Self(Arc::from_raw(own)))
                }
            }
        }
    }

    /// Consumes the turn of an actor whose [inbox is closed](Inbox::close) and whose body has been dropped.
    /// Returns the cell, which other handles may still reference.
    pub(crate) fn end(self) -> Arc<Cell<S, B>> {
        debug_assert!(self.0.is_closed(), "the mailbox is still open");
        self.into_cell()
    }

    /// Closes the mailbox. See [`Inbox::close`].
    #[cfg(test)]
    pub(crate) fn close(&mut self, panicked: impl FnMut(Panic)) -> usize {
        self.parts().0.close(panicked)
    }

    /// Unwraps the cell without terminating the actor. The caller must recreate the turn later.
    pub(super) fn into_cell(self) -> Arc<Cell<S, B>> {
        let turn = ManuallyDrop::new(self);
        // SAFETY: the turn is neither used nor dropped afterward.
        unsafe { ptr::read(&turn.0) }
    }
}

impl<S, B> Drop for Turn<S, B> {
    fn drop(&mut self) {
        let (mut inbox, mut body) = self.parts();
        inbox.close(drop);
        let _ = panic::catch(|| body.cancel());
        let _ = panic::catch(|| body.clear());
    }
}

/// The handle from an actor's body to its own cell. It is not reference counted and so costs nothing. This is
/// sound because a body is only reachable through a [`Turn`] and is dropped before the last turn is. Code
/// that lets a handler mutate the body must verify, before releasing the turn, that this handle still points
/// to the same actor.
pub(crate) struct SelfRef<S, B>(ManuallyDrop<Arc<Cell<S, B>>>);

impl<S, B> Deref for SelfRef<S, B> {
    type Target = Arc<Cell<S, B>>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

/// The queued messages of the running actor, in FIFO order per sender.
pub(crate) struct Inbox<'a, S, B> {
    cell: &'a Cell<S, B>,
    batch: &'a mut *mut Node<B>,
    last: &'a mut *mut Node<B>,
}

impl<'a, S, B> Inbox<'a, S, B> {
    pub(crate) fn cell(&self) -> &'a Cell<S, B> {
        self.cell
    }

    /// Dequeues the next message.
    #[inline]
    pub(crate) fn next(&mut self) -> Option<Message<B>> {
        if self.batch.is_null() {
            let newest = node(self.cell.word.load(Ordering::Acquire));
            if newest == *self.last {
                return None;
            }
            self.take_batch(newest);
        }
        self.pop()
    }

    fn pop(&mut self) -> Option<Message<B>> {
        let next = NonNull::new(*self.batch)?;
        // SAFETY: this inbox owns the nodes of the batch. The last node stays allocated because the word may
        // point to it. Every other node is freed with its message.
        let message = unsafe {
            *self.batch = (*next.as_ptr()).next;
            Message::new(next, next.as_ptr() != *self.last)
        };
        // There is no other writer.
        self.cell.taken.store(self.cell.taken.load(Ordering::Relaxed) + 1, Ordering::Relaxed);
        Some(message)
    }

    /// Takes the messages from `newest` back to the end of the previous batch as the next batch.
    fn take_batch(&mut self, newest: *mut Node<B>) {
        // SAFETY: the list was loaded from the word with acquire ordering. The previous batch is exhausted,
        // so the payload of its last node has been consumed, and the word no longer points to that node.
        unsafe {
            *self.batch = reversed(newest, *self.last);
            if let Some(last) = NonNull::new(std::mem::replace(self.last, newest)) {
                slab::release(last.cast());
            }
        }
    }

    /// Closes the mailbox to new messages and drops the queued ones. Returns the number of reported
    /// messages among them.
    pub(crate) fn close(&mut self, mut panicked: impl FnMut(Panic)) -> usize {
        let mut dropped = 0;
        while let Some(message) = self.close_and_next() {
            dropped += usize::from(message.is_reported());
            if let Err(panic) = panic::catch(|| drop(message)) {
                panicked(panic);
            }
        }
        dropped
    }

    /// Closes the mailbox if it is open, then dequeues the next remaining message.
    fn close_and_next(&mut self) -> Option<Message<B>> {
        if !self.cell.is_closed() {
            let closed = ptr::without_provenance_mut(CLOSED);
            let newest = node(self.cell.word.swap(closed, Ordering::AcqRel));
            // The word no longer points to a node, so from now on every node is freed with its message.
            let last = std::mem::take(self.last);
            // SAFETY: the list was loaded from the word with acquire ordering. The last node is either in the
            // batch or its payload has been consumed.
            unsafe {
                let later = reversed(newest, last);
                match NonNull::new(*self.batch) {
                    Some(_) => (*last).next = later,
                    None => {
                        *self.batch = later;
                        if let Some(last) = NonNull::new(last) {
                            slab::release(last.cast());
                        }
                    }
                }
            }
        }
        self.pop()
    }
}

/// Reverses the list from `newest` up to, but excluding, `end`.
///
/// # Safety
///
/// The caller must hold the mailbox's turn and must have loaded the list from its word.
unsafe fn reversed<B>(newest: *mut Node<B>, end: *mut Node<B>) -> *mut Node<B> {
    let (mut node, mut oldest) = (newest, ptr::null_mut());
    while node != end {
        // SAFETY: guaranteed by the caller. Only the holder of the turn accesses `next` of a published node.
        let next = unsafe { std::mem::replace(&mut (*node).next, oldest) };
        oldest = node;
        node = next;
    }
    oldest
}

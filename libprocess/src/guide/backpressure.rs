//! Bounded mailboxes, and messages that are not delivered.
//!
//! # Backpressure and bounded mailboxes
//!
//! Mailboxes are unbounded by default, so `tell` never waits. That suits most actors, but the mailbox grows
//! without limit if senders produce messages faster than the actor handles them. A sender that awaits each
//! `ask` gets backpressure automatically. For other senders, give the actor a [bounded
//! mailbox](crate::bounded) and choose what happens when it is full:
//!
//! * [`Bound::wait`](crate::bounded::Bound::wait) makes the sender wait for capacity.
//! * [`Bound::refuse`](crate::bounded::Bound::refuse) rejects the message and returns it to the sender.
//! * [`Bound::drop_oldest`](crate::bounded::Bound::drop_oldest) evicts the oldest queued message.
//!
//! ```
//! use libprocess::bounded::Bound;
//! use libprocess::{Node, Process};
//!
//! struct Writer(Vec<u32>);
//! impl Process for Writer {}
//!
//! # tokio::runtime::Runtime::new().unwrap().block_on(async {
//! # let node = Node::builder().start().await.unwrap();
//! let writer = node.spawn_bounded(Writer(Vec::new()), Bound::wait(10));
//! for value in 0..1000 {
//!     // Waits while ten messages are queued, so the sender cannot outrun the actor.
//!     writer.send(move |writer, _cx| writer.0.push(value)).await.unwrap();
//! }
//! assert_eq!(writer.ask(|writer, _cx| writer.0.len()).await, Ok(1000));
//! # });
//! ```
//!
//! For messages to another node, call [`Node::wait_for_capacity`](crate::Node::wait_for_capacity) between
//! sends.
//!
//! # Delivery and dead letters
//!
//! A queued message is lost if its actor terminates first, so
//! only the reply to an ask proves that a message was handled. Dropped messages are
//! [dead letters](crate::DeadLetter), which the node counts in a metric and passes to a
//! [hook](crate::NodeBuilder::on_dead_letter).
//!
//! A [`Recipient`](crate::Recipient) accepts one message type and hides the type of its actor. A
//! [`Topic`](crate::Topic) publishes to many recipients, within their mailbox limits. A
//! [`WeakPid`](crate::WeakPid) can be upgraded only while its actor is alive.

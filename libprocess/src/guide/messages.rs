//! Messages and replies: async handlers, timeouts, retries, deadlocks and cancellation.
//!
//! # Request and reply
//!
//! [`tell`](crate::Pid::tell) is fire-and-forget. [`ask`](crate::Pid::ask) returns a
//! [`Future`](crate::Future) of the closure's result, which code outside an actor can await:
//!
//! ```
//! # use libprocess::{Node, Process};
//! # struct Account { cents: u64 }
//! # impl Process for Account {}
//! # tokio::runtime::Runtime::new().unwrap().block_on(async {
//! # let node = Node::builder().start().await.unwrap();
//! # let account = node.spawn(Account { cents: 500 });
//! let cents = account.ask(|account, _cx| account.cents).await;
//! assert_eq!(cents, Ok(500));
//! # });
//! ```
//!
//! # Ways to send
//!
//! A `Pid`, a bounded mailbox, a supervised child, a group, a pool and a keyed actor all take the same verbs. They come
//! from the [`Address`](crate::Address) trait, which is in the [prelude](crate::prelude). Take an `impl Address<P>` to
//! accept any of these handles.
//!
//! | To | Synchronous handler | Async handler |
//! |---|---|---|
//! | send without waiting | [`tell`](crate::Address::tell) | [`tell_async`](crate::Address::tell_async) |
//! | send, waiting for room in a [bounded mailbox](super::backpressure) | [`send`](crate::Address::send) | [`send_async`](crate::Address::send_async) |
//! | get a reply | [`ask`](crate::Address::ask) | [`ask_async`](crate::Address::ask_async) |
//! | get a reply that the handler defers | [`ask_future`](crate::Address::ask_future) | |
//! | get a reply within a time limit | [`ask_timeout`](crate::Address::ask_timeout) | [`ask_async_timeout`](crate::Address::ask_async_timeout) |
//!
//! # Async handlers
//!
//! [`ask_async`](crate::Pid::ask_async) and [`tell_async`](crate::Pid::tell_async) take an async closure. It holds
//! the actor's state across each `await`, and the mailbox waits until it returns. Operations therefore finish in
//! order, and a [bounded mailbox](super::backpressure) limits how many are pending.
//!
//! [`on_start`](crate::Process::on_start) and [`on_stop`](crate::Process::on_stop) are async and can fail.
//! [`started`](crate::Pid::started) reports a failed start to the spawner.
//!
//! ```
//! use libprocess::{Context, Failure, Node, Process};
//! use tokio::fs::File;
//! use tokio::io::AsyncWriteExt;
//!
//! struct Journal {
//!     file: File,
//!     lines: u64,
//! }
//!
//! impl Process for Journal {
//!     async fn on_start(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
//!         Ok(self.file.write_all(b"opened\n").await?)
//!     }
//!
//!     async fn on_stop(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
//!         Ok(self.file.sync_all().await?)
//!     }
//! }
//!
//! impl Journal {
//!     async fn append(&mut self, line: &str) -> std::io::Result<u64> {
//!         self.file.write_all(line.as_bytes()).await?;
//!         self.lines += 1;
//!         Ok(self.lines)
//!     }
//! }
//!
//! # libprocess::run(async {
//! # let (node, file) = (Node::builder().start().await?, File::from_std(tempfile::tempfile()?));
//! let journal = node.spawn(Journal { file, lines: 0 }).started().await?;
//! let lines = journal.ask_async(async |journal, _cx| journal.append("hello\n").await).await??;
//! assert_eq!(lines, 1);
//! # Ok::<(), Box<dyn std::error::Error>>(()) }).unwrap().unwrap();
//! ```
//!
//! A synchronous handler, such as that of a timer or a route, can go on with an async one through
//! [`Context::continue_async`](crate::Context::continue_async).
//!
//! To keep handling messages while waiting, use a [task](super::tasks) instead.
//!
//! # Timeouts and retries
//!
//! A plain `ask` waits for as long as the actor takes. [`ask_timeout`](crate::Address::ask_timeout) and its
//! [async](crate::Address::ask_async_timeout) and [deferred](crate::Address::ask_future_timeout) forms cannot hang. Their
//! [error](crate::TimedAskError) says whether the handler may have run. If it has not, it never will, and a retry is safe.
//! [`Node::retry`](crate::Node::retry) repeats only such asks, with a backoff.
//!
//! ```
//! # use std::time::Duration;
//! # use libprocess::prelude::*;
//! # use libprocess::supervision::Backoff;
//! # struct Account { cents: u64 }
//! # impl Process for Account {}
//! # libprocess::run(async {
//! # let node = Node::builder().start().await.unwrap();
//! # let account = node.spawn(Account { cents: 0 });
//! let backoff = Backoff::exponential(Duration::from_millis(10), Duration::from_secs(1));
//! let deposit = || account.ask_timeout(Duration::from_secs(5), |account, _cx| account.cents += 500);
//! let deposited = node.retry(5, &backoff, deposit).await;
//! # deposited.unwrap();
//! # }).unwrap();
//! ```
//!
//! # Deadlocks
//!
//! An async handler holds its actor, so two that await asks to each other's actors could never finish. The node
//! finds such a cycle within 100 milliseconds, through any local handle and in start and stop hooks. One of the
//! asks fails with a [`Deadlock`](crate::Deadlock) that names the actors, its handler never runs, and all actors
//! go on. That also happens if a timeout or a `select!` would have ended the wait later. To avoid the cycle, let one side
//! `tell`, or wait in a [task](super::tasks).
//!
//! The node sees only asks among its own actors that a handler awaits itself. Use a timeout if a cycle can pass
//! through a task, a channel, a `send` to a full mailbox, or a key that waits for
//! [room to start](crate::keyed::KeyedBuilder::max_active). Remote and cluster asks always have one.
//!
//! # Cancellation
//!
//! A handler that has started finishes, even if its caller times out, loses a `select!` or disconnects. A queued
//! handler runs too, unless the ask has a timeout, comes through a [tower service](crate::ActorService), or is
//! marked with [`withdraw_on_drop`](crate::bounded::Ask::withdraw_on_drop).
//!
//! Add [`cancel_on_drop`](crate::Future::cancel_on_drop) to interrupt a handler when its caller goes away. This
//! works for every [`Future`](crate::Future), including the calls of `libprocess-grpc`.
//!
//! ```
//! # use std::time::Duration;
//! # use libprocess::prelude::*;
//! # struct Index;
//! # impl Process for Index {}
//! # impl Index { async fn search(&mut self) { std::future::pending().await } }
//! # libprocess::run(async {
//! # let index = Node::builder().start().await.unwrap().spawn(Index);
//! let found = index.ask_async_timeout(Duration::from_millis(10), async |index, _cx| index.search().await);
//! assert!(found.cancel_on_drop().await.is_err());
//! # }).unwrap();
//! ```
//!
//! A queued handler is skipped, and a running async handler is dropped at its current `await`. The actor goes on
//! with its next message, so a cancelable handler must keep the state consistent at every `await`.
//!
//! To cancel an operation and still see its outcome, [discard](crate::Future::discard) its future. The request
//! propagates through any chained futures to the producer, which decides whether to stop. If the producer goes
//! away, the future completes as [abandoned](crate::FutureError::Abandoned) instead of staying pending forever.
//!
//! For any other future, use [`Clock::timeout`](crate::Clock::timeout), which also works with [virtual time](super::testing).

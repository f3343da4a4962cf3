//! Asynchronous synchronization primitives: queues, locks, sequences and rate limiters.
//!
//! Nothing here blocks a thread, so all of it is safe to use inside an actor. An operation that cannot
//! complete yet returns a pending [`Future`](crate::Future), and a callback created with
//! [`Pid::defer`](crate::Pid::defer) delivers the result to the actor. Waiters are served in FIFO order. To
//! cancel a wait, discard or drop its future.
//!
//! ```
//! use libprocess::sync::Mutex;
//!
//! # tokio::runtime::Runtime::new().unwrap().block_on(async {
//! let account = Mutex::new(100);
//! let mut held = account.lock().await?;
//! let waiting = account.lock();
//! *held -= 30;
//! assert!(waiting.is_pending());
//! drop(held);
//! assert_eq!(*waiting.await?, 70);
//! # Ok::<(), libprocess::FutureError>(())
//! # }).unwrap();
//! ```

mod limiter;
mod mutex;
mod once;
mod queue;
mod rate;
mod rate_limiter;
mod read_write_lock;
mod sequence;
pub(crate) mod waiters;

pub use limiter::{Limit, Limiter, OverCapacity};
pub use mutex::{Mutex, MutexGuard};
pub use once::Once;
pub use queue::Queue;
pub use rate::{ParseRateError, Rate};
pub use rate_limiter::RateLimiter;
pub use read_write_lock::{ReadGuard, ReadWriteLock, WriteGuard};
pub use sequence::Sequence;

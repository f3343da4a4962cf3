//! The names that most programs need: `use libprocess::prelude::*;`.
//!
//! It omits [`Future`](crate::Future), which would shadow the standard trait of that name.
//!
//! ```
//! use libprocess::prelude::*;
//!
//! struct Clerk;
//! impl Process for Clerk {}
//!
//! fn greeting(clerk: &Pid<Clerk>) -> impl Future<Output = Option<&'static str>> {
//!     let reply = clerk.ask(|_clerk, _cx| "hello");
//!     async { reply.await.ok() }
//! }
//! ```

#[doc(no_inline)]
pub use crate::{Address, Context, Failure, Node, Pid, Process, Promise};

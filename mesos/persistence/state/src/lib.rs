//! Versioned variables, for programs whose state must survive them.
//!
//! A [`State`] has named [`Variable`]s. Who stores one says which version it was made from, by storing the variable that
//! was fetched: if another one was stored meanwhile, nothing happens, and he hears of it. Where variables are kept is
//! a [`Storage`]: in memory, or in a [log](LogStorage) that several machines agree on.
//!
//! ```
//! use mesos_state::{InMemoryStorage, State};
//!
//! # #[tokio::main]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! let state = State::new(InMemoryStorage::default());
//! let (one, other) = (state.fetch("leader").await?, state.fetch("leader").await?);
//! assert!(state.store(one.with("me")).await?.is_some());
//! assert!(state.store(other.with("no, me")).await?.is_none());
//! assert_eq!(state.fetch("leader").await?.value(), "me");
//! # Ok(())
//! # }
//! ```

#![forbid(unsafe_code)]

mod log;
mod memory;
mod state;
mod svndiff;
#[cfg(test)]
mod tests;

pub use log::LogStorage;
pub use memory::InMemoryStorage;
pub use state::{State, Storage, Variable, Version};

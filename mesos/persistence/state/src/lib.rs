//! Versioned variables for state that must outlive a process.
//!
//! A [`State`] holds named [`Variable`]s. Storing is a compare-and-swap: a variable carries the version at
//! which it was fetched, and if another version has been stored since, the store has no effect and reports
//! that. A [`Storage`] keeps the variables, either in memory or in a [replicated log](LogStorage).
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

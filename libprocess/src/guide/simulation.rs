//! Deterministic simulation: many nodes, faults and schedules, reproducible from a seed.
//!
//! The `libprocess-test` crate, in the directory `libprocess/test`, runs unmodified actors on one thread, without sockets
//! or sleeping. A seed decides the order in which actors run, the latency of each message, and every fault. Its
//! documentation and `examples/actors/simulation.rs` have complete tests.
//!
//! # Writing a test
//!
//! 1. Give `check` a range of seeds and a function that takes a `Simulation`.
//! 2. Add each machine with `Simulation::node`. Its closure spawns the machine's actors, and runs again after a crash.
//! 3. Let time pass with `run_for`. In between, inject faults such as `crash`, `pause` and `cut`, and draw every choice from the
//!    simulation, as with `chance` and `pick`.
//! 4. Assert invariants inside the actors, so that they are checked during the faults. At the end, heal everything and
//!    assert that the system recovers.
//!
//! A failure prints the command that replays its seed. `sweep` runs many seeds on all cores.
//!
//! # Keeping actors deterministic
//!
//! | Instead of | Use |
//! |---|---|
//! | `Instant::now`, `tokio::time` | [`Context::now`](crate::Context::now), the node's [`Clock`](crate::Clock) |
//! | `tokio::spawn` | [`Context::spawn`](crate::Context::spawn) |
//! | `std::fs` | the [`Disk`](crate::disk::Disk) trait, whose simulated form loses unsynced writes in a crash |
//! | sockets | [remote messages](super::remote), or an in-memory [gRPC](super::grpc) server |
//! | iterating over a `HashMap` | a `BTreeMap` |
//! | `tokio::select!`, which picks among ready branches at random | `tokio::select!` with `biased;` |

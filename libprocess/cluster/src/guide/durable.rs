//! Actors whose state, reminders and watchers survive a move, a crash and a restart.
//!
//! `cargo run -p libprocess-cluster --example auction` runs the program [below](#the-example), which needs no server.
//!
//! 1. Declare each request with [`request!`](libprocess::request), and the kind with
//!    [`kind!(durable ...)`](crate::kind!).
//! 2. Implement [`Durable`](crate::Durable), which says which part of the actor is stored.
//! 3. [Register](crate::Cluster::register) the kind, and [join](crate::Cluster::join).
//!
//! # Where the state is
//!
//! | Nodes | Lease store | State store |
//! |---|---|---|
//! | one | none | by default the SQLite file `actors.sqlite` in the working directory |
//! | several | etcd or ZooKeeper | PostgreSQL, or on one machine a shared SQLite file |
//!
//! Set another with [`state_store`](crate::ClusterBuilder::state_store). A node without a lease store has its
//! database to itself, and a member whose database differs from that of the others cannot join. The module
//! [`state`](crate::state) has the stores and their tables.
//!
//! # State
//!
//! The actor's state is loaded before its first request. When a handler returns, the state is saved if it has
//! changed, and only then is the reply sent and the next request taken. The saves of different keys share a commit.
//!
//! * A change is saved whatever the reply is, so check a request before you change anything.
//! * A save is repeated for 20 seconds while the store is unavailable. If it fails, the ask fails and
//!   [may have run](libprocess::remote::AskError::handler_may_have_run). The actor then ends, as it does after a
//!   panic, and its successor loads what is really stored. A load is repeated for as long as requests wait.
//! * Each load and save carries the actor's [fencing token](crate::FencingToken), so an actor that has been replaced
//!   cannot overwrite anything.
//! * No caller can interrupt a handler.
//! * A load writes the token, so it needs a store that accepts writes. The row of a key that has no state, because it
//!   never changed or was [deleted](crate::Turn::delete), is removed when its actor stops. A crash leaves such rows until
//!   their keys are used again.
//! * What a handler sends is sent at once, before the save. To send only if the change is saved, set a reminder
//!   without a delay, and send from its handler.
//!
//! # Changing the state's type
//!
//! A load fails, and changes nothing, if the stored state has a field or a [version](crate::Durable::VERSION) that
//! the program does not know. An older program therefore never drops what a newer one has saved. Such a key is
//! unavailable while an older member owns it, which a rollback or a restart during an upgrade can cause.
//!
//! | Change | Do |
//! |---|---|
//! | Add a field | Give it `#[serde(default)]`. To keep a way back, add `skip_serializing_if`, and begin to set it only in the next release. |
//! | Remove or rename a field, or change its meaning | Raise the version, and convert the JSON in [`migrate`](crate::Durable::migrate). There is no way back. |
//!
//! A key is stored in the new form with its next change. serde does not report the unknown fields of flattened
//! structs, or of untagged and internally tagged enums, so raise the version when you change those. A migration
//! fails for an integer of more than 64 bits, so store those as strings.
//!
//! # Reminders
//!
//! A [reminder](crate::Turn::remind) is a request that a key sends to itself at a later time, once or
//! [periodically](crate::Turn::remind_every). It is saved in the same write as the state.
//!
//! * It fires at least once, and not before its time on the clock of the key's owner. It starts the key's actor if
//!   necessary. Other requests can come first, so a handler that enforces a deadline also reads the time.
//! * It is removed in the same write as the changes of its handler. Those happen once, but after a crash the
//!   handler's other effects can happen again. To try something again later, set the reminder again.
//! * Periods that pass while it cannot fire count as one.
//! * A key's reminders fire oldest first, each in a turn of its own.
//! * One that cannot be handled is put off, with a warning: by 10 seconds if its request is unknown, its handler panics
//!   or its result cannot be stored, and by up to five minutes if its key cannot be loaded.
//!
//! Each member reads the due reminders from the store once a second. The others use no memory.
//!
//! # Watching a key
//!
//! [`watch`](crate::TypedPid::watch) returns a stream of a key's saved states, on any member or client. It starts with
//! the current one, follows the key when it moves, and neither keeps the actor running nor delays a handover.
//!
//! A watcher that is slow, or whose key has moved or was out of reach, can skip states. Its next update says
//! [how many](crate::Update::missed), and it always arrives at the latest. If it needs every event, keep the recent
//! ones in the state.
//!
//! # Limits
//!
//! | What | Limit | Beyond it |
//! |---|---|---|
//! | The JSON of a key's state and reminders, which each save writes whole | 16 MiB, and 127 levels | the save fails |
//! | Reminders of a key | 1,000 | the save fails |
//! | States that wait for a watcher | 1,024, or 1 MiB | the oldest are missed |
//!
//! A state that JSON cannot hold also fails the save: a number that is not finite, or a map whose keys are not
//! strings or numbers.
//!
//! # Testing
//!
//! In a simulation, serve a [`state::SimulatedStore`](crate::state::SimulatedStore) on a node of its own, as for the
//! [lease store](super#testing). `tests/durable/faults.rs` in this crate crashes, pauses and partitions the members and
//! both stores.
//!
//! # The example
//!
#![doc = concat!("```no_run\n", include_str!("../../examples/auction.rs"), "```")]

//! What happens to a request on its way to a key, and how to change requests in a running cluster.
//!
//! A request runs at most once. A caller that wants to repeat one that
//! [may have run](libprocess::remote::AskError::handler_may_have_run) needs an idempotent handler, for example one
//! that stores an ID of each request. Two keys whose async handlers ask each other wait until one ask times out.
//!
//! # Tells
//!
//! A node's [tells](crate::ClusterPid::try_tell) to one key run in order, and before that node's later asks to the
//! key. Up to 256 share a round trip. A handover, a broken connection, a lapse of the lease or a full queue on the
//! owner only delays them.
//!
//! If the owner crashes or loses its lease, or the key moves while the sender cannot reach it, the tells of the last
//! round trip may or may not have run. They count as failed, and the rest goes to the next owner. Queued tells are in
//! the sender's memory, and end with it. For a message that survives a crash, use a
//! [reminder](super::durable#reminders).
//!
//! # Rolling upgrades
//!
//! Replace the members one at a time. A new kind or request needs no separate step:
//!
//! | Situation | An ask | A tell |
//! |---|---|---|
//! | Some members have the kind | goes to one of them | the same |
//! | No member has it | waits, and at its timeout fails with the name of the kind | waits |
//! | The owner has no handler for the request | fails with `NoHandler` | waits for the key's next owner |
//! | The owner cannot decode it | fails with `InvalidRequest` | the same |
//!
//! A tell that waits holds up its node's later requests to that key. If its owner cannot handle it, it is given up with
//! a warning after 15 minutes without a change of the members, or at once if the owner is the sending node.
//!
//! # Changing a message
//!
//! While members of two versions run, each receives the requests and replies of the other.
//!
//! | Change | Do |
//! |---|---|
//! | Add a field to a request | Give it `#[serde(default)]`, and `skip_serializing_if` so that requests which do not use it still reach old members. |
//! | Add a field to a reply | Give it `#[serde(default)]`. |
//! | Anything else | Add a request with a new name. Remove the old one in a later upgrade, once no queued tell or stored reminder has it. |
//!
//! An old member refuses a field that it does not know if [`request!`](libprocess::request) has defined the struct.
//! Give other types, and those of the fields, `#[serde(deny_unknown_fields)]` from the start. Otherwise it handles the
//! request as if the field were missing.
//!
//! # Limits
//!
//! | What | Limit | Beyond it |
//! |---|---|---|
//! | An encoded request | [1 MiB](crate::ClusterBuilder::max_request_bytes) | `InvalidRequest` |
//! | A key or the name of a kind | 1,024 bytes | `InvalidRequest` |
//! | Requests that wait for one key on its owner | [32,768](libprocess::keyed#full-queues) | `Overloaded` |
//! | Requests that a node has received and not answered | 65,536 | `Overloaded` |
//! | Tells that a node has queued for one key | 16,384, or 8 MiB | `Overloaded` |
//! | The same, while the node's queue is half full | 64, or 64 KiB | `Overloaded` |
//! | Tells that a node has queued in all | 131,072, or 64 MiB | `Overloaded` |
//! | Keys whose tells an owner handles at once | 8,192 | the others wait on their senders |

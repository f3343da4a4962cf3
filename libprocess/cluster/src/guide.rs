//! How to spread a service over machines, and what the cluster guarantees.
//!
//! # A bank
//!
//! `cargo run -p libprocess-cluster --example bank` runs the program [below](#the-example). It has an actor for each
//! account, and needs no server. To run it as a cluster, start etcd, and then the program in three terminals:
//!
//! ```sh
//! LEASE_STORE=etcd://127.0.0.1:2379/bank cargo run -p libprocess-cluster --example bank
//! ```
//!
//! A service has four steps:
//!
//! 1. Start a node. Across machines, it must [bind](libprocess::NodeBuilder::bind) to an address that the other
//!    members can reach, and say [who can connect](libprocess::guide::http#who-can-connect): with TLS, an access
//!    policy or [`open_to_anyone`](libprocess::NodeBuilder::open_to_anyone).
//! 2. Build a [`Cluster`](crate::Cluster) on a [store](crate::store), and register each kind of actor with
//!    [`keyed`](crate::Cluster::keyed) or [`singleton`](crate::Cluster::singleton). The actors are ordinary ones, with
//!    handlers for [requests](libprocess::remote::Request).
//! 3. [Join](crate::Cluster::join), and [ask](crate::ClusterPid::ask) any key from any node. An actor gets handles to
//!    others from its [`Activation`](crate::Activation::keys).
//! 4. [Leave](crate::Cluster::leave) before the program exits. A
//!    [graceful shutdown](libprocess::Node::shutdown_gracefully) of the node includes that.
//!
//! # Who owns a key
//!
//! A key belongs to one of a fixed number of shards, by its hash. Rendezvous hashing of the members' addresses says who
//! should own each shard, so a join moves only the new member's share. A node serves a shard only while the store has an
//! entry for it under that node's lease.
//!
//! | Event | What happens | What callers see |
//! |---|---|---|
//! | A member joins or leaves | The old owner handles the requests that it has accepted, runs each actor's `on_stop`, and only then gives up the shard. | A delay. |
//! | All members leave at once | The last to begin takes over the shards until the others have delivered their tells. | Tells that the last handlers and stop hooks send have no receiver. The leave reports them. |
//! | A member crashes | Its shards move when its lease has expired. `on_stop` does not run. | Requests in flight fail, and [may have run](libprocess::remote::AskError::handler_may_have_run). Later ones wait. |
//! | A member cannot reach the store | It terminates its actors before the lease can expire, and joins again when it can. | The same. |
//! | The store is down for more than half of the TTL | All members may stop serving until it is back. | The same. |
//! | A member reaches the store, but not other members | It keeps its shards. | Requests across the partition fail. |
//!
//! A request runs at most once. A caller that wants to repeat one that may have run needs an idempotent handler, for
//! example one that stores an ID of each request.
//!
//! The [stop timeout](crate::ClusterBuilder::stop_timeout) limits a handover. An `on_stop` should not ask other
//! keys, because they may be waiting for the same handover.
//!
//! # Stopping a node
//!
//! In a graceful shutdown, the keys stop before the node's other actors, whose stop hooks therefore cannot rely on any
//! key. Send the last requests of such an actor in a [handover](libprocess::Node::add_handover) that you add after
//! building the cluster, so that it runs before the cluster's own.
//!
//! To stop a whole service, let the clients leave first: the last member waits only for nodes that have begun to leave,
//! which in a graceful shutdown is after your own handovers.
//! A tell that is queued for a key whose actor is stopping starts that actor again on the last member. Allow a timeout
//! of twice the time of a stop hook for that.
//!
//! # Loading and saving
//!
//! A lease cannot stop a process that is suspended between a check and a write, or a write that is still in the network.
//! For a moment, an old actor can then overlap with its successor. The database must therefore decide, with the
//! [fencing token](crate::Activation::token) of each actor:
//!
//! ```sql
//! -- In on_start: raise the token and read the state in one step.
//! INSERT INTO accounts (name, token, balance) VALUES ($1, $2, 0)
//!     ON CONFLICT (name) DO UPDATE SET token = $2 WHERE accounts.token <= $2 RETURNING balance;
//! -- In a handler, before it replies.
//! UPDATE accounts SET balance = $3 WHERE name = $1 AND token = $2;
//! ```
//!
//! If a statement affects no row, a newer actor exists. Compare tokens bytewise, as with `COLLATE "C"`.
//!
//! * Reply only after the save. What is saved only in `on_stop` survives a handover, but not a crash.
//! * After a save that has failed or timed out, terminate the actor. Its successor has a greater token, so a late write
//!   cannot overwrite anything, and it loads what is really stored.
//! * A caller that times out or disconnects does not interrupt a handler in the middle of its save. Do not use
//!   [`cancel_on_drop`](crate::ClusterPid::cancel_on_drop) for such requests.
//!
//! # Limits
//!
//! | What | Limit | Beyond it |
//! |---|---|---|
//! | An encoded request | [1 MiB](crate::ClusterBuilder::max_request_bytes) | `InvalidRequest` |
//! | A key or the name of a kind | 1,024 bytes | `InvalidRequest` |
//! | Requests that a node has received and not answered | 65,536 | `Overloaded` |
//! | [Tells](crate::ClusterPid::try_tell) that a node has queued | 65,536, or 64 MiB | `Overloaded` |
//!
//! All members must have the same kinds and handlers. To add one, deploy it everywhere before anything sends to it. To
//! change the number of shards, stop all nodes.
//!
//! # Testing
//!
//! With a [`SimulatedStore`](crate::store::SimulatedStore), the cluster runs in a seeded simulation of `libprocess-test`,
//! where you can crash, pause and partition the members and the store. `tests/faults.rs` in this crate does that to a bank.
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess_cluster::Cluster;
//! use libprocess_cluster::store::SimulatedStore;
//!
//! libprocess_test::check(0..10, |sim| {
//!     let store = SimulatedStore::new();
//!     let served = store.clone();
//!     sim.node("store", move |boot| served.serve(&boot.node));
//!     let [(first, _), (second, cluster)] = ["first", "second"].map(|name| {
//!         let id = sim.node(name, |_boot| ());
//!         let cluster = Cluster::builder().store(store.clone()).spawn(sim.get(id).unwrap()).unwrap();
//!         sim.wait(Duration::from_secs(60), cluster.join()).unwrap().unwrap();
//!         (id, cluster)
//!     });
//!     sim.pause(first);
//!     sim.run_for(Duration::from_secs(15));
//!     assert_eq!(cluster.owner("alice"), Some(sim.address(second)));
//! });
//! ```
//!
//! # The example
//!
#![doc = concat!("```no_run\n", include_str!("../examples/bank.rs"), "```")]

pub mod durable;

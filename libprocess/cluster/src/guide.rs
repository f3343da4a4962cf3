//! How to spread a service over machines, and what the cluster guarantees.
//!
//! | Page | Subject |
//! |---|---|
//! | this one | joining and leaving, who owns a key, actors that use a database of their own, and tests |
//! | [`durable`] | state that the library stores, reminders and watchers; start here for a stateful service |
//! | [`messages`] | asks, tells, their limits, and rolling upgrades |
//! | [`operations`] | etcd, ZooKeeper, PostgreSQL, SQLite and the metrics |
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
//!    handlers for [requests](libprocess::remote::Request). To have the compiler check the requests, declare a
//!    [typed kind](crate::kind!).
//! 3. [Join](crate::Cluster::join), and [ask](crate::ClusterPid::ask) any key from any node. An actor gets handles to
//!    others from its [`Activation`](crate::Activation::keys).
//! 4. [Leave](crate::Cluster::leave) before the program exits. A
//!    [graceful shutdown](libprocess::Node::shutdown_gracefully) of the node includes that.
//!
//! Each kind is one [`Keyed`](libprocess::keyed) on each member, with the same defaults.
//! [`keyed_with`](crate::Cluster::keyed_with) takes its builder.
//!
//! # Who owns a key
//!
//! A key belongs to one of a fixed number of shards, by its hash. Rendezvous hashing of the members' addresses says who
//! should own each shard, so a join moves only the new member's share. The keys of a kind go only to members that have
//! it. To change the number of shards, stop all nodes.
//!
//! A member claims a shard with an entry in the lease store, and serves it once its claim is the oldest. It hands the
//! shard over after a successor has claimed it. A node claims nothing until a member, if there is one, has reached it
//! at its address. After a crash of all members, a join therefore waits until their leases have expired.
//!
//! | Event | What happens | What callers see |
//! |---|---|---|
//! | A member joins or leaves | The old owner handles the requests that it has accepted, runs each actor's `on_stop`, and only then gives up the shard. | A delay. |
//! | All members leave at once | The last to begin takes over the shards until the others have delivered their tells. | Tells that the last handlers and stop hooks send have no receiver. The leave reports them. |
//! | A member crashes | Its shards move when its lease has expired. `on_stop` does not run. | Requests in flight fail, and [may have run](libprocess::remote::AskError::handler_may_have_run). Later ones wait. |
//! | A member cannot reach the store for more than half of the TTL | It admits no requests and stops its singletons, but keeps its other actors. It resumes if its lease has survived. Otherwise it runs their `on_stop`, and joins again. | Requests wait. |
//! | The store is full, or refuses writes | Members keep serving. `join` and `leave` fail, and a graceful shutdown still runs the stop hooks. | The keys of a member that stops or crashes wait until the store accepts writes. |
//! | The store is restored or replaced | Members whose entries are gone run `on_stop`, and join again. [Tokens](#loading-and-saving) keep rising. | A delay. |
//! | A member reaches the store, but no longer the other members | It keeps its shards. | Requests across the partition fail. |
//!
//! # Handovers
//!
//! A handover is cut off only where nothing progresses.
//!
//! * Stops are [paced](libprocess::keyed#many-stops-at-once). While they queue for a database, further shards wait for
//!   their turn and keep serving. An `on_stop` should not ask other keys, which may be waiting for the same handover.
//! * A shard keeps serving until its slow handlers have returned. An actor that stays in one handler for the
//!   [stop timeout](crate::ClusterBuilder::stop_timeout) is terminated, and its queued requests go to the next owner.
//! * A deferred reply whose caller is waiting gets about 15 seconds. Instead of a long poll, use a
//!   [watch](durable#watching-a-key), or set [`REPLIES_WHEN_STOPPING`](libprocess::Process::REPLIES_WHEN_STOPPING).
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
//! [Durable actors](durable) do this for you. This section is for actors with tables of their own.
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
//! A token starts with an epoch, which the lease store keeps. A member raises it when it joins, resumes or sees the
//! store go back: above every epoch that it has seen, and to at least the Unix time in seconds. Tokens therefore keep
//! rising after a restore. Only if no member survives it and the clocks are behind the last epoch must you set
//! [`token_generation`](crate::ClusterBuilder::token_generation). Durable actors do not need that either.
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
pub mod messages;
pub mod operations;

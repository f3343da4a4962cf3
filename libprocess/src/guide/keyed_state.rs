//! Loading and saving the state of keyed actors.
//!
//! Load in [`on_start`](crate::Process::on_start) and save in [`on_stop`](crate::Process::on_stop). A key has one actor at
//! a time, so a successor loads what its predecessor has saved. Make the store an earlier child of the same supervisor:
//! it then starts first and stops last.
//!
//! ```
//! use std::collections::HashMap;
//! use std::time::Duration;
//!
//! use libprocess::Failure;
//! use libprocess::keyed::Keyed;
//! use libprocess::prelude::*;
//! use libprocess::supervision::{Child, ChildSpec, Strategy, Supervisor};
//!
//! /// Stands in for a database connection.
//! #[derive(Default)]
//! struct Store(HashMap<u64, u32>);
//! impl Process for Store {}
//!
//! struct Cart {
//!     user: u64,
//!     items: u32,
//!     store: Child<Store>,
//! }
//!
//! impl Process for Cart {
//!     async fn on_start(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
//!         let user = self.user;
//!         self.items = self.store.ask(move |store, _cx| store.0.get(&user).copied().unwrap_or(0)).await?;
//!         Ok(())
//!     }
//!
//!     async fn on_stop(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
//!         let (user, items) = (self.user, self.items);
//!         self.store.ask(move |store, _cx| store.0.insert(user, items)).await?;
//!         Ok(())
//!     }
//! }
//!
//! # libprocess::run(async {
//! # let node = Node::builder().start().await?;
//! let store_child = ChildSpec::new("store", Store::default);
//! let store = store_child.handle();
//! let create = move |user: &u64| Cart { user: *user, items: 0, store: store.clone() };
//! let (carts, carts_child) = Keyed::builder(Duration::from_secs(600), create)
//!     .max_active(10_000)
//!     .on_unclean_exit(|user, exit| eprintln!("cart {user} was not saved: {exit:?}"))
//!     .supervised(&node, "carts");
//! node.spawn(Supervisor::new(Strategy::OneForOne).child(store_child).child(carts_child)).started().await?;
//!
//! carts.get(7).tell(|cart, _cx| cart.items += 1);
//! carts.stop(&7).await?;
//! assert_eq!(carts.get(7).ask(|cart, _cx| cart.items).await?, 1);
//!
//! let is_all_saved = node.shutdown_gracefully(Duration::from_secs(60)).await;
//! assert!(is_all_saved);
//! # Ok::<(), Box<dyn std::error::Error>>(()) }).unwrap().unwrap();
//! ```
//!
//! # When the store is down
//!
//! A load that fails, or hangs for 30 seconds, is [repeated](crate::keyed#failed-starts) for as long as messages wait.
//! Tells stay queued until the store is back. An ask waits until its deadline, or for about 30 seconds if it has none,
//! and then fails with the cause; its handler has not run. A key's queue holds
//! [32,768 messages](crate::keyed#full-queues).
//!
//! # When a save can be lost
//!
//! Stops are [paced](crate::keyed#many-stops-at-once), so a slow store loses nothing when many keys go idle together.
//! The changes since the last save are lost if a handler panics, if `on_stop` fails or stalls, or if the program is killed.
//! While the program runs, each loss is passed to [`on_unclean_exit`](crate::keyed::KeyedBuilder::on_unclean_exit) and
//! counted in a [metric](super::observability), and a shutdown in which it happens does not report success.
//!
//! If a reply must mean that a change is durable, save it in an [async handler](super::messages#async-handlers) before
//! you return.
//!
//! # Limits to set
//!
//! | Setting | Without it |
//! |---|---|
//! | [`max_active`](crate::keyed::KeyedBuilder::max_active) | memory grows with the keys used within the idle timeout |
//! | [`shutdown`](crate::keyed::KeyedBuilder::shutdown) | a save is cut off, and reported as lost, after 30 seconds in which no other has got ahead |

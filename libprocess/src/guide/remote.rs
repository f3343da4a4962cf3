//! Messages and calls between machines.
//!
//! # Remote actors
//!
//! Closures cannot cross the network, so actors on different nodes exchange wire messages. A wire message has
//! a name and a body, and an actor installs a handler for each name that it accepts. The
//! [`WireMessage`](crate::WireMessage) trait defines a type's name and encoding, and is usually implemented
//! by generated code. A [`Upid`](crate::Upid), written `id@ip:port`, addresses an actor from any node.
//!
//! ```
//! use libprocess::{Context, Node, Process, Promise, Upid, WireMessage};
//!
//! /// The number of items ordered.
//! struct Order(u32);
//!
//! impl WireMessage for Order {
//!     fn wire_name() -> &'static str {
//!         "shop.Order"
//!     }
//!
//!     fn encode_wire(&self) -> Vec<u8> {
//!         self.0.to_string().into_bytes()
//!     }
//!
//!     fn decode_wire(bytes: &[u8]) -> Result<Self, String> {
//!         let text = std::str::from_utf8(bytes).map_err(|error| error.to_string())?;
//!         text.parse().map(Order).map_err(|error| format!("invalid quantity: {error}"))
//!     }
//! }
//!
//! struct Kitchen {
//!     served: Option<Promise<u32>>,
//! }
//!
//! impl Process for Kitchen {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.install(|kitchen: &mut Kitchen, _cx, _from, order: Order| {
//!             if let Some(served) = kitchen.served.take() {
//!                 served.set(order.0);
//!             }
//!         });
//!     }
//! }
//!
//! struct Waiter {
//!     kitchen: Upid,
//! }
//!
//! impl Process for Waiter {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.send(&self.kitchen, &Order(3));
//!     }
//! }
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! // Two nodes in one program behave like two machines.
//! let (here, there) = (Node::builder().start().await?, Node::builder().start().await?);
//! let served = Promise::new();
//! let count = served.future();
//! let kitchen = there.spawn_as("kitchen", Kitchen { served: Some(served) })?;
//! here.spawn(Waiter { kitchen: kitchen.upid().clone() });
//! assert_eq!(count.await?, 3);
//! # Ok(()) })
//! # }
//! ```
//!
//! Delivery is at most once, and messages from one actor to another arrive in order. If a connection breaks,
//! some messages may be lost, but later messages never overtake the ones that are delivered. A
//! [monitor](crate::Context::monitor) reports a broken connection and the exit of the remote actor. Enable [`tls`](crate::tls) to encrypt all traffic.
//!
//! A node that binds an address other than loopback must say [who can connect](super::http#who-can-connect).
//! A message names its own sender. To verify senders, or to filter requests for a whole node, install an
//! [`AccessPolicy`](crate::http::AccessPolicy).
//!
//! # Remote calls
//!
//! To get a reply from another node, declare a [`Request`](crate::remote::Request) with its reply type, install a
//! handler for it, and ask through a [`RemotePid`](crate::remote::RemotePid). serde types use the `Json` codec;
//! prost messages use `Protobuf`, with the `prost` feature.
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess::remote::{Json, RemotePid, Request};
//! use libprocess::{Context, Node, Process};
//! use serde::{Deserialize, Serialize};
//!
//! #[derive(Serialize, Deserialize)]
//! struct Withdraw(u64);
//!
//! #[derive(Serialize, Deserialize, Debug, PartialEq)]
//! struct InsufficientFunds;
//!
//! impl Request for Withdraw {
//!     const NAME: &'static str = "bank.Withdraw";
//!     type Reply = Result<u64, InsufficientFunds>;
//!     type Codec = Json;
//! }
//!
//! struct Account(u64);
//!
//! impl Process for Account {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.install_request(|account, _cx, Withdraw(cents)| {
//!             account.0 = account.0.checked_sub(cents).ok_or(InsufficientFunds)?;
//!             Ok(account.0)
//!         });
//!     }
//! }
//!
//! # libprocess::run(async {
//! let (here, there) = (Node::builder().start().await?, Node::builder().start().await?);
//! there.spawn_as("account", Account(300))?;
//! let address = format!("account@localhost:{}", there.address().port());
//! let account = RemotePid::parse(&here, &address)?.with_timeout(Duration::from_secs(10));
//! assert_eq!(account.ask(&Withdraw(200)).await?, Ok(100));
//! assert_eq!(account.ask(&Withdraw(200)).await?, Err(InsufficientFunds));
//! # Ok::<(), Box<dyn std::error::Error>>(()) }).unwrap().unwrap();
//! ```
//!
//! A request is sent at most once, and its error says whether the
//! [handler may have run](crate::remote::AskError::handler_may_have_run). A restarted caller never receives a
//! reply meant for its predecessor. Remote calls work over TLS and in the simulator, but not with C++ nodes.
//!
//! `Json` delivers exactly the numbers that it was given. JSON has no NaN or infinity, so a request or reply
//! that contains one fails.
//!
//! # When the caller goes away
//!
//! A caller goes away when it drops the future, times out, loses its connection or crashes.
//!
//! | Setting | A queued request | A handler that has started |
//! |---|---|---|
//! | None | is skipped | finishes |
//! | [`Request::CANCEL_ON_DROP`](crate::remote::Request::CANCEL_ON_DROP), by the handler's author | is skipped | is dropped at its current `await` |
//! | [`cancel_on_drop`](crate::remote::RemotePid::cancel_on_drop), by the caller | is skipped | is dropped at its current `await` |
//! | [`run_to_completion`](crate::remote::RemotePid::run_to_completion), by the caller | runs, unless it times out | always finishes |
//!
//! An actor that keeps the promises of long polls should drop those that are no longer
//! [wanted](crate::Promise::is_wanted). Until then, they count toward the node's 65,536 requests in flight.
//!
//! # One connection
//!
//! Two nodes share one connection in both directions:
//!
//! * The reply to an ask returns on the caller's connection, so a caller needs no reachable port.
//! * [Heartbeats](crate::NodeBuilder::heartbeat_timeout) break the links to a node that has been silent for 20
//!   seconds. They start with the first message, and never wait behind handlers.
//! * A node that this one connects to can send it messages, which pass the
//!   [access policy](crate::NodeBuilder::access_policy).
//!
//! Messages other than replies use an incoming connection only once its address is proven. Either the access
//! policy [vouches](crate::http::AccessPolicy::proves_address) for it, or this node connects to the address, and
//! the two nodes close one of their two connections. Until then, a reply can overtake a message that its
//! handler has sent.
//!
//! A node offers this in a header of its first message, and does not wait for the answer. C++ libprocess and
//! [simplex](crate::NodeBuilder::simplex) nodes ignore the header. Each side then sends on a connection that it has
//! opened, without heartbeats, so both must [bind](crate::NodeBuilder::bind) to an address that the other can reach.
//!
//! # One owner for each key
//!
//! The `libprocess-cluster` crate, in the directory `libprocess/cluster`, finds the nodes of a service and spreads
//! [keyed actors](crate::keyed) and singletons over them. It also stores their state and reminders. Its own
//! guide has a complete example.

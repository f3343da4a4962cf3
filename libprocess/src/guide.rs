//! A guide to libprocess, from a first actor to a distributed system.
//!
//! * [Your first actor](#your-first-actor)
//! * [Request and reply](#request-and-reply)
//! * [Async handlers](#async-handlers)
//! * [Cancellation and timeouts](#cancellation-and-timeouts)
//! * [Async tasks, blocking work and timers](#async-tasks-blocking-work-and-timers)
//! * [Failure handling and supervision](#failure-handling-and-supervision)
//! * [An actor per key](#an-actor-per-key)
//! * [Graceful shutdown](#graceful-shutdown)
//! * [Named actors and groups](#named-actors-and-groups)
//! * [Backpressure and bounded mailboxes](#backpressure-and-bounded-mailboxes)
//! * [Delivery and dead letters](#delivery-and-dead-letters)
//! * [HTTP](#http)
//! * [tower and axum](#tower-and-axum)
//! * [Remote actors](#remote-actors)
//! * [Remote calls](#remote-calls)
//! * [Distributed tracing](#distributed-tracing)
//! * [Testing with virtual time](#testing-with-virtual-time)
//! * [Feature flags](#feature-flags)
//! * [Coming from kameo, ractor or actix](#coming-from-kameo-ractor-or-actix)
//! * [Coming from C++ libprocess](#coming-from-c-libprocess)
//!
//! # Your first actor
//!
//! An actor is a struct that implements [`Process`](crate::Process). As in Erlang and C++ libprocess, the API
//! calls actors *processes*; they are not operating system processes. You write an actor's behavior as
//! ordinary methods on `&mut self` and spawn it on a [`Node`](crate::Node), which returns a
//! [`Pid`](crate::Pid). Other code uses the `Pid` to send closures to the actor's mailbox, and the node runs
//! them one at a time.
//!
//! ```
//! use libprocess::{Node, Process};
//!
//! #[derive(Default)]
//! struct Account {
//!     cents: u64,
//! }
//!
//! impl Process for Account {}
//!
//! fn main() -> Result<(), Box<dyn std::error::Error>> {
//!     libprocess::run(async {
//!         let node = Node::builder().start().await?;
//!         let account = node.spawn(Account::default());
//!         account.tell(|account, _cx| account.cents += 500);
//!         let cents = account.ask(|account, _cx| account.cents).await?;
//!         println!("{cents} cents");
//!         node.shutdown_gracefully(std::time::Duration::from_secs(5)).await;
//!         Ok(())
//!     })?
//! }
//! ```
//!
//! There are no message types to declare. The closure is the message: the compiler type-checks it, and its
//! logic is visible at the call site. Closures from one sender run in the order they were sent.
//!
//! This is a complete program, and `libprocess` is its only dependency. [`run`](crate::run) starts a tokio
//! runtime for programs that do not otherwise use one. A node also starts in any existing tokio runtime, such
//! as the one from `#[tokio::main]`.
//!
//! # Request and reply
//!
//! [`tell`](crate::Pid::tell) is fire-and-forget. [`ask`](crate::Pid::ask) returns a
//! [`Future`](crate::Future) of the closure's result, which code outside an actor can await:
//!
//! ```
//! # use libprocess::{Node, Process};
//! # struct Account { cents: u64 }
//! # impl Process for Account {}
//! # tokio::runtime::Runtime::new().unwrap().block_on(async {
//! # let node = Node::builder().start().await.unwrap();
//! # let account = node.spawn(Account { cents: 500 });
//! let cents = account.ask(|account, _cx| account.cents).await;
//! assert_eq!(cents, Ok(500));
//! # });
//! ```
//!
//! # Async handlers
//!
//! [`ask_async`](crate::Pid::ask_async) and [`tell_async`](crate::Pid::tell_async) take an async closure. It holds
//! the actor's state across each `await`, and the mailbox waits until it returns. Operations therefore finish in
//! order, and a [bounded mailbox](#backpressure-and-bounded-mailboxes) limits how many are pending.
//!
//! [`on_start`](crate::Process::on_start) and [`on_stop`](crate::Process::on_stop) are async and can fail.
//! [`started`](crate::Pid::started) reports a failed start to the spawner.
//!
//! ```
//! use libprocess::{Context, Failure, Node, Process};
//! use tokio::fs::File;
//! use tokio::io::AsyncWriteExt;
//!
//! struct Journal {
//!     file: File,
//!     lines: u64,
//! }
//!
//! impl Process for Journal {
//!     async fn on_start(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
//!         Ok(self.file.write_all(b"opened\n").await?)
//!     }
//!
//!     async fn on_stop(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
//!         Ok(self.file.sync_all().await?)
//!     }
//! }
//!
//! impl Journal {
//!     async fn append(&mut self, line: &str) -> std::io::Result<u64> {
//!         self.file.write_all(line.as_bytes()).await?;
//!         self.lines += 1;
//!         Ok(self.lines)
//!     }
//! }
//!
//! # libprocess::run(async {
//! # let (node, file) = (Node::builder().start().await?, File::from_std(tempfile::tempfile()?));
//! let journal = node.spawn(Journal { file, lines: 0 }).started().await?;
//! let lines = journal.ask_async(async |journal, _cx| journal.append("hello\n").await).await??;
//! assert_eq!(lines, 1);
//! # Ok::<(), Box<dyn std::error::Error>>(()) }).unwrap().unwrap();
//! ```
//!
//! A synchronous handler, such as that of a timer or a route, can go on with an async one through
//! [`Context::continue_async`](crate::Context::continue_async).
//!
//! An async handler deadlocks if it awaits an ask to its own actor, or to one that is waiting for it.
//! [`NodeBuilder::watch_asks`](crate::NodeBuilder::watch_asks) detects such cycles. To keep handling messages
//! while waiting, use a [task](#async-tasks-blocking-work-and-timers). A long loop whose awaits are always ready also
//! belongs in a task, or needs `tokio::task::yield_now`: a handler can be interrupted only where it waits.
//!
//! A synchronous handler may run on a tokio thread, so it must not [block on tokio](crate::runtime#using-tokio), for
//! example with `block_on` or `blocking_lock`.
//!
//! # Cancellation and timeouts
//!
//! An ask runs even if its future is dropped. Add [`cancel_on_drop`](crate::Future::cancel_on_drop) to have a
//! timeout, a `select!` or a disconnecting client cancel it. This works for every [`Future`](crate::Future),
//! including the calls of `libprocess-grpc`.
//!
//! ```
//! # use std::time::Duration;
//! # use libprocess::{Node, Process};
//! # struct Index;
//! # impl Process for Index {}
//! # impl Index { async fn search(&mut self) { std::future::pending().await } }
//! # libprocess::run(async {
//! # let index = Node::builder().start().await.unwrap().spawn(Index);
//! let found = index.ask_async(async |index, _cx| index.search().await).cancel_on_drop();
//! assert!(tokio::time::timeout(Duration::from_millis(10), found).await.is_err());
//! # }).unwrap();
//! ```
//!
//! A queued handler is skipped, and a running async handler is dropped at its current `await`. The actor goes on
//! with its next message, so a cancelable handler must keep the state consistent at every `await`.
//!
//! To cancel an operation and still see its outcome, [discard](crate::Future::discard) its future. The request
//! propagates through any chained futures to the producer, which decides whether to stop. If the producer goes
//! away, the future completes as [abandoned](crate::FutureError::Abandoned) instead of staying pending forever.
//!
//! Unlike tokio's timeout, [`Clock::timeout`](crate::Clock::timeout) and [`Future::after`](crate::Future::after)
//! also work with [virtual time](#testing-with-virtual-time).
//!
//! # Async tasks, blocking work and timers
//!
//! These methods start work that runs concurrently with the actor, and deliver its results as messages:
//!
//! | Method | Runs |
//! |---|---|
//! | [`Context::spawn`](crate::Context::spawn) | a future |
//! | [`spawn_stream`](crate::Context::spawn_stream) | a stream, with backpressure |
//! | [`spawn_blocking`](crate::Context::spawn_blocking) | blocking or CPU-intensive work |
//! | [`spawn_timer`](crate::Context::spawn_timer), [`spawn_interval`](crate::Context::spawn_interval) | a timer on the node's clock |
//!
//! The actor owns this work. It is canceled through its [`TaskHandle`](crate::TaskHandle) or when the actor exits,
//! and a panic in it fails the actor.
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess::{Context, Process};
//!
//! struct Banner(String);
//!
//! impl Process for Banner {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.spawn_interval(Duration::from_secs(60), |_banner, cx| {
//!             cx.spawn(tokio::fs::read_to_string("banner.txt"), |banner, _cx, text| {
//!                 banner.0 = text.unwrap_or_default();
//!             });
//!         });
//!     }
//! }
//! ```
//!
//! [`Context::run`](crate::Context::run), [`run_blocking`](crate::Context::run_blocking) and
//! [`delay`](crate::Context::delay) are the detached forms. They cost less and outlive the actor, which suits a
//! cleanup that must finish, or large numbers of short timers.
//!
//! # Failure handling and supervision
//!
//! A panic terminates only the actor that panicked; other actors and the program keep running. Pending asks
//! are abandoned, its [tasks](crate::Context::spawn) are dropped, and every actor
//! [linked](crate::Context::link) to it is notified through
//! [`Process::exited`](crate::Process::exited). For a remote actor, the same method is called when its node
//! shuts down or the connection breaks.
//!
//! ```
//! use libprocess::{Context, FutureError, Node, Process, Promise, Upid};
//!
//! struct Clumsy;
//! impl Process for Clumsy {}
//!
//! struct Watcher {
//!     watched: Upid,
//!     gone: Option<Promise<Upid>>,
//! }
//!
//! impl Process for Watcher {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         let watched = self.watched.clone();
//!         cx.link(&watched);
//!     }
//!
//!     fn exited(&mut self, _cx: &mut Context<Self>, pid: &Upid) {
//!         if let Some(gone) = self.gone.take() {
//!             gone.set(pid.clone());
//!         }
//!     }
//! }
//!
//! # tokio::runtime::Runtime::new().unwrap().block_on(async {
//! # let node = Node::builder().start().await.unwrap();
//! let clumsy = node.spawn(Clumsy);
//! let gone = Promise::new();
//! let exited = gone.future();
//! node.spawn(Watcher { watched: clumsy.upid().clone(), gone: Some(gone) });
//!
//! let answer = clumsy.ask(|_clumsy, _cx| -> u32 { panic!("oops") });
//! assert_eq!(answer.await, Err(FutureError::Abandoned));
//! assert_eq!(exited.await.as_ref(), Ok(clumsy.upid()));
//! # });
//! ```
//!
//! To learn why an actor exited, use a [monitor](crate::Context::monitor). It receives an
//! [`Exit`](crate::Exit): normal termination, a failure, a panic message, or a lost connection. Outside an
//! actor, [`Pid::exit`](crate::Pid::exit) returns a future of the same value.
//!
//! Usually the best way to handle a failure is to restart from a known good state. A
//! [supervisor](crate::supervision) starts its children in order and restarts them when they exit, following
//! a strategy that describes how they depend on each other. It backs off after repeated failures and
//! eventually fails itself, which escalates the problem to its own supervisor.
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess::supervision::{Backoff, ChildSpec, Strategy, Supervisor};
//! use libprocess::{Clock, Node, Process, Time};
//!
//! #[derive(Default)]
//! struct Cache {
//!     entries: Vec<&'static str>,
//! }
//! impl Process for Cache {}
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! let clock = Clock::paused(Time::EPOCH);
//! let node = Node::builder().clock(clock.clone()).start().await?;
//! let spec = ChildSpec::new("cache", Cache::default);
//! let cache = spec.handle();
//! let second = Duration::from_secs(1);
//! let backoff = Backoff::exponential(second, 60 * second);
//! node.spawn(Supervisor::new(Strategy::OneForOne).backoff(backoff).child(spec));
//!
//! let first = cache.up().await?;
//! first.tell(|cache, _cx| cache.entries.push("bad"));
//! first.tell(|_cache, _cx| panic!("an entry is bad"));
//! clock.settle().await;
//! assert_eq!(cache.pid(), None, "the restart is delayed by one second");
//! clock.advance(second).await;
//! assert_eq!(cache.ask(|cache, _cx| cache.entries.len()).await?, 0);
//! # Ok(()) })
//! # }
//! ```
//!
//! # An actor per key
//!
//! For one actor per user, device or session, start children on demand under a
//! [keyed supervisor](crate::supervision::Supervisor::keyed). [`get_or_start`](crate::Pid::get_or_start) returns
//! the existing child of a name, also during a restart backoff, or starts one. A child that keeps failing is
//! removed without affecting the others.
//!
//! | To | Configure the [`ChildSpec`](crate::supervision::ChildSpec) with |
//! |---|---|
//! | keep queued messages across a restart | `keep_mailbox()` |
//! | let an idle child terminate itself | `restart(Restart::Transient)` |
//! | use names that come from clients | `unnamed()`, so that they cannot collide with other actors' ids |
//!
//! A message that races with the normal exit of a child is abandoned, as is one whose handler panics. If it is
//! safe to repeat, call `get_or_start` again to retry.
//! `examples/actors/chat` is a complete service.
//!
//! # Graceful shutdown
//!
//! [`Node::shutdown_gracefully`](crate::Node::shutdown_gracefully) rejects new requests, lets the actors handle
//! their queued messages, and runs their shutdown hooks, all within a timeout. [`Pid::shutdown`](crate::Pid::shutdown)
//! stops one actor or supervision tree in that way. [`Node::shutdown`](crate::Node::shutdown) and
//! [`Pid::terminate`](crate::Pid::terminate) drop queued messages instead.
//!
//! # Named actors and groups
//!
//! An actor that is [spawned with an id](crate::Node::spawn_as) can be [looked up](crate::Node::find) by that
//! id and its type. A [group](crate::Group) collects actors of one type under a name, so that you can
//! broadcast to them or distribute work round-robin. An actor leaves its groups when it terminates. To reach
//! an actor on another machine, you only need its id and its node's address; see [Remote
//! actors](#remote-actors).
//!
//! ```
//! use libprocess::{Context, Node, Process};
//!
//! struct Worker;
//!
//! impl Process for Worker {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.node().group("workers").join(&cx.pid());
//!     }
//! }
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! # let node = Node::builder().start().await?;
//! let worker = node.spawn_as("worker", Worker)?;
//! worker.ask(|_worker, _cx| ()).await?; // Wait until it has joined.
//! assert_eq!(node.find::<Worker>("worker"), Some(worker.clone()));
//! assert_eq!(node.group::<Worker>("workers").members(), [worker]);
//! # Ok(()) })
//! # }
//! ```
//!
//! # Backpressure and bounded mailboxes
//!
//! Mailboxes are unbounded by default, so `tell` never waits. That suits most actors, but the mailbox grows
//! without limit if senders produce messages faster than the actor handles them. A sender that awaits each
//! `ask` gets backpressure automatically. For other senders, give the actor a [bounded
//! mailbox](crate::bounded) and choose what happens when it is full:
//!
//! * [`Bound::wait`](crate::bounded::Bound::wait) makes the sender wait for capacity.
//! * [`Bound::refuse`](crate::bounded::Bound::refuse) rejects the message and returns it to the sender.
//! * [`Bound::drop_oldest`](crate::bounded::Bound::drop_oldest) evicts the oldest queued message.
//!
//! ```
//! use libprocess::bounded::Bound;
//! use libprocess::{Node, Process};
//!
//! struct Writer(Vec<u32>);
//! impl Process for Writer {}
//!
//! # tokio::runtime::Runtime::new().unwrap().block_on(async {
//! # let node = Node::builder().start().await.unwrap();
//! let writer = node.spawn_bounded(Writer(Vec::new()), Bound::wait(10));
//! for value in 0..1000 {
//!     // Waits while ten messages are queued, so the sender cannot outrun the actor.
//!     writer.send(move |writer, _cx| writer.0.push(value)).await.unwrap();
//! }
//! assert_eq!(writer.ask(|writer, _cx| writer.0.len()).await, Ok(1000));
//! # });
//! ```
//!
//! For messages to another node, call [`Node::wait_for_capacity`](crate::Node::wait_for_capacity) between
//! sends.
//!
//! # Delivery and dead letters
//!
//! `tell` does not report failure. [`try_tell`](crate::Pid::try_tell) reports an actor that has terminated, and
//! only the reply to an ask proves that a message was handled. Dropped messages are
//! [dead letters](crate::DeadLetter), which the node counts in a metric and passes to a
//! [hook](crate::NodeBuilder::on_dead_letter).
//!
//! A [`Recipient`](crate::Recipient) accepts one message type and hides the type of its actor. A
//! [`Topic`](crate::Topic) publishes to many recipients, within their mailbox limits. A
//! [`WeakPid`](crate::WeakPid) can be upgraded only while its actor is alive.
//!
//! # HTTP
//!
//! A node runs an HTTP server unless it is [local only](crate::NodeBuilder::local_only), and every actor can add
//! routes under its id. A
//! [`route`](crate::Context::route) handler runs on the actor and has access to its state. A
//! [`serve`](crate::Context::serve) handler runs on the connection's task; use it for shared, read-only data,
//! so that readers do not compete with the actor's other work.
//!
//! ```
//! use libprocess::http::{Client, HeaderMap, Method, Response};
//! use libprocess::{Context, Node, Process};
//!
//! struct Visits {
//!     count: u64,
//! }
//!
//! impl Process for Visits {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.route("count", "Counts requests.", |visits, _cx, _request| {
//!             visits.count += 1;
//!             Response::text(visits.count.to_string())
//!         });
//!     }
//! }
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! let node = Node::builder().start().await?;
//! node.spawn_as("visits", Visits { count: 0 })?;
//!
//! let url = format!("http://{}/visits/count", node.address());
//! let response = Client::new().request(Method::GET, &url, HeaderMap::new(), "").await?;
//! assert_eq!(response.bytes(100).await?, "1");
//! # Ok(()) })
//! # }
//! ```
//!
//! Use a [`pipe`](crate::http::pipe) for a streaming response, such as an event stream, and
//! [`files`](crate::http::files) to serve a directory. [`Limits`](crate::http::Limits) caps the resources
//! that a client can consume. [`Logging`](crate::Logging) adds `/logging/toggle`, which lets an operator
//! raise the log level temporarily. `/help` lists all routes, `/__processes__` all actors, and
//! `/metrics/snapshot` all metrics.
//!
//! # tower and axum
//!
//! A `Pid` works in any tokio task, including the handlers of your own axum server. To share the node's port,
//! TLS and graceful shutdown instead, [mount](crate::Node::mount) the router. In the other direction,
//! [`Pid::service`](crate::Pid::service) turns an actor into a `tower::Service`.
//!
//! ```
//! use axum::{Router, http::StatusCode, routing::get};
//! use libprocess::http::Route;
//! use libprocess::{Node, Process};
//!
//! struct Visits(u64);
//! impl Process for Visits {}
//!
//! # libprocess::run(async {
//! let node = Node::builder().start().await?;
//! let visits = node.spawn(Visits(7));
//! let count = async move || {
//!     let count = visits.ask(|visits, _cx| visits.0.to_string()).cancel_on_drop();
//!     count.await.map_err(|_| StatusCode::SERVICE_UNAVAILABLE)
//! };
//! node.mount(Route::new("/api"), Router::new().route("/count", get(count))); // GET /api/count
//! # std::io::Result::Ok(()) }).unwrap().unwrap();
//! ```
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
//! some messages may be lost, but later messages never overtake the ones that are delivered. To detect a
//! broken connection, link to the remote actor. To learn why a remote actor exited, use a
//! [monitor](crate::Context::monitor). Enable [`tls`](crate::tls) to encrypt all traffic.
//!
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
//! A request is sent at most once, and an [`AskError`](crate::remote::AskError) says whether its handler may have
//! run. A timeout or a dropped future cancels the request on the other node. A restarted caller never receives a
//! reply meant for its predecessor. Remote calls work over TLS and in the simulator, but not with C++ nodes.
//!
//! Replies arrive on the caller's own port. Across machines, both nodes must therefore
//! [bind](crate::NodeBuilder::bind) to a reachable address instead of the default, which is loopback.
//!
//! # Distributed tracing
//!
//! Tracing shows which message caused which. When a [`tracing`] subscriber enables
//! [`trace::TARGET`](crate::trace::TARGET) at level `TRACE`, each message is handled in a span whose parent
//! is the span it was sent from. This covers `tell`, `ask`, `delay`, `defer`, wire messages, HTTP requests,
//! and the results of [`Context::run`](crate::Context::run). A handler's events are therefore nested under
//! everything that led to them, including any spans that handlers open themselves.
//!
//! Trace ids are propagated in the [W3C Trace Context](https://www.w3.org/TR/trace-context/) format with
//! messages to other nodes and with HTTP client requests, and are accepted on incoming HTTP requests.
//! [`current`](crate::trace::current) returns a handler's trace context, so that you can log it or pass it to
//! another system. [`scope`](crate::trace::TraceContext::scope) continues a trace that started elsewhere.
//!
//! ```standalone_crate
//! use libprocess::trace::{TraceContext, current};
//! use libprocess::{Node, Process};
//!
//! struct Oven;
//! impl Process for Oven {}
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! // Many programs take this filter from RUST_LOG=libprocess::message=trace.
//! tracing_subscriber::fmt().with_env_filter("libprocess::message=trace").init();
//!
//! let node = Node::builder().start().await?;
//! let oven = node.spawn(Oven);
//! let order: TraceContext = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01".parse()?;
//! let baking = order.scope(|| oven.ask(|_oven, _cx| current()));
//! let context = baking.await?.expect("tracing is enabled");
//! assert_eq!(context.trace_id(), order.trace_id());
//! assert_ne!(context.span_id(), order.span_id());
//! # Ok(()) })
//! # }
//! ```
//!
//! Without a subscriber, the overhead is negligible. `examples/actors/trace.rs` prints a trace that spans two
//! nodes.
//!
//! To diagnose latency, `/__processes__` reports each actor's queue lengths (`dispatches`, `messages`,
//! `http_requests`), the time spent in its handlers (`busy_secs`), and the time it was runnable but waiting
//! for a worker (`waited_secs`). Both times are sampled every 10 ms. A total of one second is accurate to
//! about a tenth of a second and a total of one minute to about a second; a single short run or wait usually
//! counts as zero.
//!
//! # Testing with virtual time
//!
//! In a test, give the node a paused clock. [`advance`](crate::Clock::advance) moves the clock forward and
//! fires the timers that expire, and [`settle`](crate::Clock::settle) waits until all actors are idle.
//! Neither sleeps, so a test that covers an hour finishes almost instantly, with the same result on every
//! run.
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess::{Clock, Context, Node, Process, Time};
//!
//! struct Session {
//!     open: bool,
//! }
//!
//! impl Process for Session {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.delay(Duration::from_secs(3600), |session, _cx| session.open = false);
//!     }
//! }
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! let clock = Clock::paused(Time::EPOCH);
//! let node = Node::builder().clock(clock.clone()).start().await?;
//! let session = node.spawn(Session { open: true });
//! clock.settle().await; // The actor has now set its timer.
//!
//! clock.advance(Duration::from_secs(3599)).await;
//! assert!(session.ask(|session, _cx| session.open).await?);
//! clock.advance(Duration::from_secs(1)).await;
//! assert!(!session.ask(|session, _cx| session.open).await?);
//! # Ok(()) })
//! # }
//! ```
//!
//! The `libprocess-test` crate adds deterministic simulation: many nodes, network faults, crashes and loss of
//! unsynced disk writes, all reproducible from one seed.
//!
//! # Feature flags
//!
//! HTTP, remote messaging, TLS and metrics are [Cargo features](crate#features), enabled by default. To
//! use only the actor core, disable them:
//!
//! ```toml
//! libprocess = { version = "0.1", default-features = false }
//! ```
//!
//! Actors behave the same with any set of features. Without `http`, a node does not listen on a socket.
//! Without `remote`, the network appears to be down: messages to other nodes are dropped, and a link to a
//! remote actor reports that it has exited.
//!
//! # Coming from kameo, ractor or actix
//!
//! | kameo | ractor | actix | libprocess |
//! |---|---|---|---|
//! | `Actor` | `Actor` and its `State` | `Actor` | [`Process`](crate::Process) |
//! | `Message<M>` | a `Msg` enum | `Handler<M>` | a closure |
//! | `ActorRef` | `ActorRef` | `Addr` | [`Pid`](crate::Pid) |
//! | `tell` | `cast` | `do_send`, `try_send` | [`tell`](crate::Pid::tell), [`try_tell`](crate::Pid::try_tell) |
//! | `ask` | `call` | `send` | [`ask`](crate::Pid::ask) |
//! | `async fn handle` | `async fn handle` | `AtomicResponse`, `wait` | [`ask_async`](crate::Pid::ask_async), [`continue_async`](crate::Context::continue_async) |
//! | `DelegatedReply` | `RpcReplyPort` | `ResponseFuture` | [`ask_future`](crate::Pid::ask_future), [`Promise`](crate::Promise) |
//! | `on_start` | `pre_start` | `started` | [`initialize`](crate::Process::initialize), [`on_start`](crate::Process::on_start) |
//! | `on_stop` | `post_stop` | `stopped` | [`on_stop`](crate::Process::on_stop), [`finalize`](crate::Process::finalize) |
//! | `stop_gracefully`, `kill` | `drain`, `kill` | `stop`, `terminate` | [`shutdown`](crate::Pid::shutdown), [`terminate`](crate::Pid::terminate) |
//! | `attach_stream` | | `spawn`, `add_stream` | [`spawn`](crate::Context::spawn), [`spawn_stream`](crate::Context::spawn_stream) |
//! | `send_after` | `send_after`, `send_interval` | `run_later`, `run_interval` | [`spawn_timer`](crate::Context::spawn_timer), [`spawn_interval`](crate::Context::spawn_interval) |
//! | `on_link_died` | `handle_supervisor_evt` | `Supervised` | [`monitor`](crate::Context::monitor), [`supervision`](crate::supervision) |
//! | `mailbox::bounded` | | `set_mailbox_capacity` | [`bounded`](crate::bounded) |
//! | `WeakActorRef` | | `WeakAddr` | [`WeakPid`](crate::WeakPid) |
//! | `Recipient` | `DerivedActorRef` | `Recipient` | [`Recipient`](crate::Recipient) |
//! | `PubSub` | `OutputPort`, `pg` | | [`Topic`](crate::Topic), [`Group`](crate::Group) |
//! | `register`, `lookup` | `where_is` | `Registry` | [`spawn_as`](crate::Node::spawn_as), [`find`](crate::Node::find) |
//! | `RemoteActorRef` | `ractor_cluster` | | [`RemotePid`](crate::remote::RemotePid) |
//!
//! Unlike in kameo and actix, mailboxes are unbounded by default, and an actor keeps running when its last handle
//! is dropped.
//!
//! # Coming from C++ libprocess
//!
//! | C++ | Rust |
//! |---|---|
//! | `PID<T>`, `UPID` | [`Pid`](crate::Pid), [`Upid`](crate::Upid) |
//! | `dispatch`, `defer` | [`tell`](crate::Pid::tell) and [`ask`](crate::Pid::ask), [`defer`](crate::Pid::defer) |
//! | `initialize`, `exited`, `finalize` | the same methods of [`Process`](crate::Process) |
//! | `install`, `send`, `link`, `route`, `delay` | the same methods of [`Context`](crate::Context) |
//! | `Clock::pause`, `advance`, `settle` | the same methods, on a [`Clock`](crate::Clock) owned by the test |
//!
//! There are three main differences from C++ libprocess. A process belongs to a node, so there is no global
//! state and a test can run several nodes. A future has a single consumer, which takes ownership of the
//! value. And there is no blocking `Future::get` or `process::wait`; you await both instead.

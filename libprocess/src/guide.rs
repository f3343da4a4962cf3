//! A guide to libprocess, from a first actor to a distributed system.
//!
//! * [Your first actor](#your-first-actor)
//! * [Request and reply](#request-and-reply)
//! * [Cancellation and timeouts](#cancellation-and-timeouts)
//! * [Async tasks, blocking work and timers](#async-tasks-blocking-work-and-timers)
//! * [Failure handling and supervision](#failure-handling-and-supervision)
//! * [Named actors and groups](#named-actors-and-groups)
//! * [Backpressure and bounded mailboxes](#backpressure-and-bounded-mailboxes)
//! * [HTTP](#http)
//! * [Remote actors](#remote-actors)
//! * [Distributed tracing](#distributed-tracing)
//! * [Testing with virtual time](#testing-with-virtual-time)
//! * [Feature flags](#feature-flags)
//! * [Coming from actix, ractor, kameo or C++ libprocess](#coming-from-actix-ractor-kameo-or-c-libprocess)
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
//!         node.shutdown().await;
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
//! Handlers are synchronous and never await, because an actor that waited could not handle other messages.
//! Instead, a handler passes the future and a callback to [`Context::run`](crate::Context::run) and returns.
//! The reply arrives later as another message:
//!
//! ```
//! use libprocess::{Context, Node, Pid, Process, Promise};
//!
//! struct Account {
//!     cents: u64,
//! }
//!
//! impl Process for Account {}
//!
//! struct Shop {
//!     customer: Pid<Account>,
//!     sold: u32,
//! }
//!
//! impl Process for Shop {}
//!
//! impl Shop {
//!     fn sell(&mut self, cx: &mut Context<Self>, price: u64, done: Promise<bool>) {
//!         let paid = self.customer.ask(move |account, _cx| {
//!             let enough = account.cents >= price;
//!             account.cents -= if enough { price } else { 0 };
//!             enough
//!         });
//!         cx.run(paid, |shop, _cx, paid| {
//!             // An error means that the customer has terminated.
//!             let paid = paid.unwrap_or(false);
//!             shop.sold += u32::from(paid);
//!             done.set(paid);
//!         });
//!     }
//! }
//!
//! # tokio::runtime::Runtime::new().unwrap().block_on(async {
//! # let node = Node::builder().start().await.unwrap();
//! let customer = node.spawn(Account { cents: 300 });
//! let shop = node.spawn(Shop { customer, sold: 0 });
//! let buy = |price| {
//!     let promise = Promise::new();
//!     let bought = promise.future();
//!     shop.tell(move |shop, cx| shop.sell(cx, price, promise));
//!     bought
//! };
//! assert_eq!(buy(200).await, Ok(true));
//! assert_eq!(buy(200).await, Ok(false));
//! # });
//! ```
//!
//! Because handlers never block, two actors can ask each other without deadlocking. However, if each reply
//! depends on the other one, neither ever arrives.
//! [`NodeBuilder::watch_asks`](crate::NodeBuilder::watch_asks) detects such cycles.
//!
//! # Cancellation and timeouts
//!
//! To cancel an operation, [discard](crate::Future::discard) its future. Cancellation is cooperative: the
//! request propagates back through any chained futures to the producer, which decides whether to stop.
//! Dropping a future does not cancel it. If the producer goes away, the future completes as
//! [abandoned](crate::FutureError::Abandoned) instead of staying pending forever.
//!
//! To set a timeout, use [`Clock::timeout`](crate::Clock::timeout) in `async` code or
//! [`Future::after`](crate::Future::after) in a chain of futures. Both take their time from a
//! [`Clock`](crate::Clock), so they also work with [virtual time](#testing-with-virtual-time).
//!
//! # Async tasks, blocking work and timers
//!
//! A handler should return quickly. Hand off anything slow, and receive the result as a message:
//!
//! * [`Context::run`](crate::Context::run) runs any `std` future, such as a request to a server.
//! * [`Context::run_blocking`](crate::Context::run_blocking) runs blocking or CPU-intensive work on the
//!   blocking thread pool.
//! * [`Context::delay`](crate::Context::delay) sets a timer on the node's clock.
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess::{Context, Process};
//!
//! struct Heartbeat {
//!     beats: u64,
//! }
//!
//! impl Process for Heartbeat {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         self.beat(cx);
//!     }
//! }
//!
//! impl Heartbeat {
//!     fn beat(&mut self, cx: &mut Context<Self>) {
//!         self.beats += 1;
//!         cx.delay(Duration::from_secs(1), Self::beat);
//!     }
//! }
//! ```
//!
//! # Failure handling and supervision
//!
//! A panic terminates only the actor that panicked; other actors and the program keep running. The actor's
//! pending futures are abandoned, and every actor [linked](crate::Context::link) to it is notified through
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
//! # HTTP
//!
//! Every node runs an HTTP server, and every actor can add routes under its id. A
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
//! HTTP, remote messaging, TLS and metrics are [Cargo features](crate#features), all enabled by default. To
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
//! # Coming from actix, ractor, kameo or C++ libprocess
//!
//! | Other libraries | libprocess |
//! |---|---|
//! | `Actor`, `ractor::Actor` | [`Process`](crate::Process) |
//! | a message struct and `Handler<M>`, an enum of messages | a closure, type-checked at the call site |
//! | `Addr<A>`, `ActorRef<A>`, `PID<T>` | [`Pid<P>`](crate::Pid); untyped, across machines: [`Upid`](crate::Upid) |
//! | `do_send`, `cast`, `tell`, `dispatch` without a result | [`Pid::tell`](crate::Pid::tell) |
//! | `send`, `call`, `ask`, `dispatch` | [`Pid::ask`](crate::Pid::ask) |
//! | `ctx.spawn`, `wait`, async handlers | [`Context::run`](crate::Context::run): the handler returns, and the result arrives as a message |
//! | `run_later`, `send_after`, `delay` | [`Context::delay`](crate::Context::delay) |
//! | `started`, `pre_start`, `on_start`, `initialize` | [`Process::initialize`](crate::Process::initialize) |
//! | `stopped`, `post_stop`, `on_stop`, `finalize` | [`Process::finalize`](crate::Process::finalize) |
//! | supervision events, links, `exited` | [`Context::link`](crate::Context::link) and [`Process::exited`](crate::Process::exited) |
//! | Erlang's monitors, `handle_supervisor_evt` | [`Context::monitor`](crate::Context::monitor), which reports the exit reason |
//! | Erlang's supervisors, `Supervised`, restart policies | [`supervision`](crate::supervision): [`Supervisor`](crate::supervision::Supervisor), [`ChildSpec`](crate::supervision::ChildSpec) |
//! | `Registry`, `SystemService`, named actors | [`Node::spawn_as`](crate::Node::spawn_as) and [`Node::find`](crate::Node::find) |
//! | process groups, `pg` | [`Group`](crate::Group) |
//! | `set_mailbox_capacity`, bounded mailboxes, `try_send` | [`bounded`](crate::bounded) |
//! | `Arbiter`, a runtime for each actor | not needed: all actors share one pool of worker threads |
//! | `defer(self(), ...)` | [`Pid::defer`](crate::Pid::defer) |
//! | `Clock::pause`, `advance`, `settle` | the same methods, on a [`Clock`](crate::Clock) owned by the test |
//! | `install<M>`, `send`, `route` | [`Context::install`](crate::Context::install), [`send`](crate::Context::send), [`route`](crate::Context::route) |
//!
//! There are three main differences from C++ libprocess. A process belongs to a node, so there is no global
//! state and a test can run several nodes. A future has a single consumer, which takes ownership of the
//! value. And there is no blocking `Future::get` or `process::wait`; you await both instead.

//! Logs, distributed tracing and queue statistics.
//!
//! # Logs
//!
//! At any log level, a handler runs in the [`tracing`] span that its message was sent from. The log lines of a request
//! therefore keep its id as it passes through actors, with no set-up.
//!
//! # Distributed tracing
//!
//! Tracing shows which message caused which. When a [`tracing`] subscriber enables
//! [`trace::TARGET`](crate::trace::TARGET) at level `TRACE`, each message is handled in a span whose parent
//! is the span it was sent from. This covers `tell`, `ask`, `delay`, `defer`, wire messages, HTTP requests,
//! and the results of [`Context::run`](crate::Context::run). A handler's events are therefore nested under
//! everything that led to them, including any spans that handlers open themselves. After 16 messages, a span is
//! linked to its sender's instead, so that a loop does not nest without limit.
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
//! `backlog` counts the messages that wait for a [keyed actor](crate::keyed) or a pool. No page shows a key, because it
//! may be a secret. The actor's logs and [dead letters](crate::DeadLetter::key) have it. The totals are metrics:
//!
//! | Metric | Counts |
//! |---|---|
//! | `libprocess/keyed/active`, `libprocess/pools/workers` | actors that are starting, running or stopping |
//! | `libprocess/keyed/queued`, `libprocess/pools/queued` | messages that wait for them |
//! | `libprocess/keyed/evictions` | actors that were stopped to make room |
//! | `libprocess/keyed/unclean_exits` | actors that exited without completing `on_stop` |

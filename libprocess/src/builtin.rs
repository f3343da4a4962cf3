//! The built-in pages of a node.
//!
//! They never show the key of an actor, which may be a secret such as a session token.

mod help;

use std::sync::Arc;

use serde_json::json;

use crate::http::{Reply, Request, Response, Route};
use crate::node::WeakNode;
use crate::{Context, Node, Process};

/// Spawns the processes behind `/metrics`, `/system`, `/help` and `/__processes__`.
pub(crate) fn spawn(node: &Node) {
    let in_realm = |route| node.in_pages_realm(route);
    let help_endpoints = {
        let (all, one) = (node.downgrade(), node.downgrade());
        let all_help = "Lists the endpoints of this node. Use format=json for machine-readable output.";
        Endpoints::new("help")
            .page(Route::new("").help(all_help), move |request| help::page(&all, &request))
            .page(Route::new("{process}").help("Lists the endpoints of one process."), move |request| {
                help::page(&one, &request)
            })
    };
    let table = {
        let node = node.downgrade();
        let help = "Lists the processes of this node with their queued events, the number of events handled \
             (handled), the time spent in handlers (busy_secs), and the time spent runnable but waiting \
             to be scheduled (waited_secs). Both times are sampled every 10 ms, so they are correct on \
             average, with an error of about sqrt(10 ms * time). A keyed actor or a worker of a pool also has \
             the number of messages in its queue (backlog).";
        Endpoints::new("__processes__").page(in_realm(Route::new("").help(help)), move |_| processes(&node))
    };
    let profiler = {
        let refuse = |_| Response::bad_request(NO_PROFILER).into();
        let page =
            |path| in_realm(Route::new(path).help("Not supported: this program has no built-in profiler."));
        Endpoints::new("profiler").page(page("start"), refuse).page(page("stop"), refuse)
    };
    for pages in metrics_endpoints(node, in_realm).into_iter().chain([help_endpoints, table, profiler]) {
        let id = pages.id;
        // The node is new, so these ids are not in use.
        node.spawn_as(id, pages).expect("the ids of the built-in endpoints are unused on a new node");
    }
}

/// C++ libprocess returns a similar error when it is built without a profiler.
const NO_PROFILER: &str = "this program has no built-in profiler; use 'perf record -g -p PID' instead\n";

#[cfg(feature = "metrics")]
fn metrics_endpoints(node: &Node, in_realm: impl Fn(Route) -> Route) -> Vec<Endpoints> {
    use crate::http::metrics;

    let (text, json) = (node.metrics().clone(), node.metrics().clone());
    let text_help = "Returns all metrics of this node in the Prometheus text format.";
    let json_help =
        "Returns all metrics of this node as JSON. The timeout parameter limits the wait for slow metrics.";
    let pages = Endpoints::new("metrics")
        .page(
            in_realm(
                Route::new("")
                    .help(text_help)
                    .operations(&[crate::http::Operation::new("GET").returns("text/plain", "Text")]),
            ),
            move |request| metrics::text(&text, request),
        )
        .page(
            in_realm(Route::new("snapshot").help(json_help).operations(&[
                crate::http::Operation::new("GET").query(&["timeout"]).returns("application/json", "Metrics"),
            ])),
            move |request| metrics::snapshot(&json, request),
        );
    let help = "Returns the load average, CPU count and memory of this machine as JSON.";
    let machine = Endpoints::new("system").page(
        in_realm(
            Route::new("stats.json")
                .help(help)
                .operations(&[crate::http::Operation::new("GET").returns("application/json", "Metrics")]),
        ),
        |request| {
            Response::jsonp(crate::metrics::system_stats().to_string(), request.query.get("jsonp")).into()
        },
    );
    vec![pages, machine]
}

#[cfg(not(feature = "metrics"))]
fn metrics_endpoints(_node: &Node, _in_realm: impl Fn(Route) -> Route) -> Vec<Endpoints> {
    Vec::new()
}

type Handler = Arc<dyn Fn(Request) -> Reply + Send + Sync>;

/// A process that only serves routes.
struct Endpoints {
    id: &'static str,
    pages: Vec<(Route, Handler)>,
}

impl Endpoints {
    fn new(id: &'static str) -> Self {
        Self { id, pages: Vec::new() }
    }

    fn page(mut self, route: Route, handler: impl Fn(Request) -> Reply + Send + Sync + 'static) -> Self {
        self.pages.push((route, Arc::new(handler)));
        self
    }
}

impl Process for Endpoints {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        for (route, handler) in self.pages.drain(..) {
            cx.serve_with(Route { is_builtin: true, ..route }, move |request| handler(request));
        }
    }
}

fn processes(node: &WeakNode) -> Reply {
    let Some(node) = node.upgrade() else { return Response::service_unavailable("shutting down").into() };
    let rows: Vec<_> = node
        .processes()
        .iter()
        .map(|process| {
            let queued = process.queued();
            let mut row = json!({
                "id": process.shared().upid().id(),
                "dispatches": queued.dispatches,
                "messages": queued.messages,
                "http_requests": queued.http_requests,
                "handled": process.handled(),
                "busy_secs": process.shared().busy().as_secs_f64(),
                "waited_secs": process.shared().waited().as_secs_f64(),
            });
            if let Some(queue) = process.shared().queue() {
                row["backlog"] = json!(queue.backlog());
            }
            row
        })
        .collect();
    Response::json(json!(rows).to_string()).into()
}

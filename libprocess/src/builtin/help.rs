//! The `/help` endpoint, rendered as plain text, HTML or JSON.

use std::fmt::Write;

use serde_json::json;

use crate::http::{Reply, Request, Response, Route};
use crate::node::WeakNode;

/// A process and those of its routes that the request selects.
struct Section {
    process: String,
    routes: Vec<Route>,
}

/// Renders the help for all processes, or for the process or route that the path names.
pub(super) fn page(node: &WeakNode, request: &Request) -> Reply {
    let Some(node) = node.upgrade() else { return Response::service_unavailable("shutting down").into() };
    let below = percent_encoding::percent_decode_str(request.rest.trim_matches('/')).decode_utf8_lossy();
    let (wanted, path) = below.split_once('/').unwrap_or((&below, ""));
    let mut sections = Vec::new();
    for process in node.processes() {
        let id = process.shared().upid().id();
        if !wanted.is_empty() && id != wanted {
            continue;
        }
        let fits = |route: &Route| path.is_empty() || route.path == path;
        let all = process.shared().endpoints();
        let routes = all.iter().map(|endpoint| endpoint.route.clone()).filter(fits).collect();
        let section = Section { process: id.to_owned(), routes };
        if !section.routes.is_empty() {
            sections.push(section);
        }
    }
    if sections.is_empty() {
        let text = format!("no help found for '/{below}'; see '/help' for a list of endpoints\n");
        return Response::not_found().with_text(text).into();
    }
    if request.query.get("format") == Some("json") {
        return Response::json(to_json(&sections)).into();
    }
    if wants_html(request) {
        return Response::ok().with_body("text/html; charset=utf-8", to_html(&sections)).into();
    }
    Response::text(to_text(&sections)).into()
}

/// Detects browsers, the only clients that list HTML explicitly in `Accept`.
fn wants_html(request: &Request) -> bool {
    request.header("accept").is_some_and(|accept| accept.contains("text/html"))
        && request.accepts("text/html")
}

fn to_text(sections: &[Section]) -> String {
    let mut text = String::from("Endpoints of this node:\n\n");
    for (path, route) in sections.iter().flat_map(Section::entries) {
        let _ = writeln!(text, "{path}");
        for line in lines(route) {
            let _ = writeln!(text, "    {line}");
        }
    }
    text
}

fn to_html(sections: &[Section]) -> String {
    let mut html = String::from(
        "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>Help</title></head><body>\n\
         <h1><a href=\"/help\">Endpoints of this node</a></h1>\n",
    );
    for section in sections {
        let process = escape(&section.process);
        let _ = writeln!(html, "<h2><a href=\"/help/{process}\">{process}</a></h2>\n<dl>");
        for (path, route) in section.entries() {
            let path = escape(&path);
            // A path with parameters is a template, so it cannot be linked.
            let _ = match path.contains('{') {
                true => write!(html, "<dt><code>{path}</code></dt><dd>"),
                false => write!(html, "<dt><a href=\"{path}\"><code>{path}</code></a></dt><dd>"),
            };
            let lines: Vec<String> = lines(route).iter().map(|line| escape(line)).collect();
            let _ = writeln!(html, "{}</dd>", lines.join("<br>"));
        }
        html.push_str("</dl>\n");
    }
    html.push_str("</body></html>\n");
    html
}

fn to_json(sections: &[Section]) -> String {
    let endpoint = |route: &Route| {
        let mut endpoint = json!({"name": format!("/{}", route.path), "text": lines(route).join("\n")});
        if !route.operations.is_empty() {
            endpoint["summary"] = json!(route.help);
            endpoint["realm"] = json!(route.realm);
            endpoint["operations"] = route.operations.iter().map(|operation| operation.to_json()).collect();
        }
        endpoint
    };
    let process = |section: &Section| {
        let endpoints: Vec<_> = section.routes.iter().map(endpoint).collect();
        json!({"id": section.process, "endpoints": endpoints})
    };
    json!({"processes": sections.iter().map(process).collect::<Vec<_>>()}).to_string()
}

impl Section {
    /// Returns the routes with their full paths.
    fn entries(&self) -> impl Iterator<Item = (String, &Route)> {
        self.routes.iter().map(|route| {
            let slash = if route.path.is_empty() { "" } else { "/" };
            (format!("/{}{slash}{}", self.process, route.path), route)
        })
    }
}

/// Returns a route's help text, followed by one line for each of its settings.
fn lines(route: &Route) -> Vec<String> {
    let mut lines: Vec<String> = route.help.lines().map(str::to_owned).collect();
    lines.extend(route.realm.as_ref().map(|realm| format!("Authentication realm: '{realm}'.")));
    match route.streamed_media {
        Some(media) => lines.push(format!("Streams request bodies of type {media}.")),
        None if route.streams_body => lines.push("Streams the request body.".to_owned()),
        None => {}
    }
    lines.extend(route.body_bytes_max.map(|bytes| format!("Maximum body size: {bytes} bytes.")));
    lines.extend(route.response_timeout.map(|wait| format!("Response timeout: {wait:?}.")));
    lines.extend(route.concurrent_max.map(|count| format!("Maximum concurrent requests: {count}.")));
    lines
}

/// Escapes text for HTML.
fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            '\'' => escaped.push_str("&#39;"),
            c => escaped.push(c),
        }
    }
    escaped
}

#[cfg(all(test, feature = "metrics"))] // The test expects `/metrics` in the help.
mod tests {
    use super::*;
    use crate::{Context, Node, Process};

    struct Printer;

    impl Process for Printer {
        fn initialize(&mut self, cx: &mut Context<Self>) {
            let jobs = Route::new("jobs/{id}").help("One job.\nOr <none>.").realm("staff").concurrent_max(2);
            cx.route_with(jobs, |_, _, _| Response::ok());
            cx.route("toner", "How much is left.", |_, _, _| Response::ok());
        }
    }

    async fn ask(node: &Node, path: &str, accept: &'static str) -> (u16, String) {
        let mut request = Request::get(path);
        request.headers.insert("accept", accept.parse().unwrap());
        let response = page(&node.downgrade(), &request).response().await;
        let body = response.body.full().unwrap_or_default().to_vec();
        (response.status.as_u16(), String::from_utf8(body).unwrap())
    }

    #[tokio::test]
    async fn help_renders_text_html_or_json_for_all_processes_or_one() {
        let node = Node::builder().start().await.unwrap();
        let printer = node.spawn_as("printer", Printer).unwrap();
        printer.ask(|_, _| ()).await.unwrap();

        let (_, mut text) = ask(&node, "/help", "*/*").await;
        while !text.contains("/metrics/snapshot\n") {
            // The metrics process may not have registered its routes yet.
            tokio::task::yield_now().await;
            (_, text) = ask(&node, "/help", "*/*").await;
        }
        let expected = "/printer/jobs/{id}\n    One job.\n    Or <none>.\n    Authentication realm: 'staff'.\n    Maximum concurrent requests: 2.\n/printer/toner\n    How much is left.\n";
        assert!(text.contains(expected), "{text}");

        let (_, html) = ask(&node, "/help/printer", "text/html,*/*;q=0.8").await;
        assert!(html.contains("<a href=\"/printer/toner\">") && !html.contains("/metrics"), "{html}");
        assert!(
            html.contains("Or &lt;none&gt;.") && html.contains("<code>/printer/jobs/{id}</code>"),
            "{html}"
        );

        let (_, json) = ask(&node, "/help/printer/toner?format=json", "*/*").await;
        let json: serde_json::Value = serde_json::from_str(&json).unwrap();
        let endpoints = json!([{"name": "/toner", "text": "How much is left."}]);
        assert_eq!(json, json!({"processes": [{"id": "printer", "endpoints": endpoints}]}));

        let (status, text) = ask(&node, "/help/plotter", "*/*").await;
        assert_eq!((status, text.contains("'/plotter'")), (404, true));
        node.shutdown().await;
    }
}

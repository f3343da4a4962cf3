//! Routing of request paths to the handlers of a process.

mod actor;
mod context;
mod endpoint;
mod expiry;
mod guard;
mod request_queue;
mod spans;
mod tree;

pub(crate) use endpoint::{Admitted, Endpoint, Progress};
pub(crate) use guard::{Authorization, Guard};
use request_queue::{RequestQueue, Ticket};

use std::sync::Arc;

use parking_lot::RwLock;

use crate::Context;
use crate::http::{Reply, Request, Route};
use tree::Segment;

/// A handler that runs inside the process.
type ActorHandler<P> = Arc<dyn Fn(&mut P, &mut Context<P>, Box<Request>) -> Reply + Send + Sync>;

/// A handler as called by the HTTP server, regardless of where it runs.
pub(crate) type Handler = Arc<dyn Fn(Box<Request>) -> Reply + Send + Sync>;

/// The routes of one process.
#[derive(Default)]
pub(crate) struct Routes {
    tree: RwLock<Segment>,
    queue: Arc<RequestQueue>,
}

impl Routes {
    /// Adds a route, replacing any with the same path. `in_process` means that the handler runs inside the
    /// process, where requests are handled in arrival order.
    pub(crate) fn add(&self, route: Route, in_process: bool, handler: Handler) {
        let endpoint = Arc::new(Endpoint::new(route, handler, in_process, Arc::clone(&self.queue)));
        let replaced = self.tree.write().add(endpoint);
        drop(replaced); // Drop outside the lock.
    }

    /// Returns the endpoint whose path is the longest prefix of `path`, in whole segments. The empty path
    /// matches only itself, so a process's root route is not a catch-all.
    pub(crate) fn find(&self, path: &str) -> Option<Arc<Endpoint>> {
        let tree = self.tree.read();
        let path = path.trim_prefix('/');
        // A trailing slash denotes a subpath, so it does not match the same path without the slash.
        let Some(directory) = path.strip_suffix('/') else { return tree.find(path).map(|(found, _)| found) };
        tree.find(directory).and_then(|(found, whole)| (!whole || found.route.directory).then_some(found))
    }

    /// Drops all handlers.
    pub(crate) fn clear(&self) {
        let dropped = std::mem::take(&mut *self.tree.write());
        drop(dropped); // Drop outside the lock: a handler may own something that has routes itself.
    }

    /// Returns all endpoints, sorted by path.
    pub(crate) fn all(&self) -> Vec<Arc<Endpoint>> {
        let mut all = self.tree.read().all();
        all.sort_by(|a, b| a.route.path.cmp(&b.route.path));
        all
    }
}

/// Returns the parameter name, if the path segment has the form `{name}`.
fn parameter(part: &str) -> Option<&str> {
    part.strip_circumfix('{', '}').filter(|name| !name.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::http::Response;

    fn routes(paths: &[&str]) -> Routes {
        let routes = Routes::default();
        for path in paths {
            routes.add(Route::new(path), false, Arc::new(|_| Response::ok().into()));
        }
        routes
    }

    fn check(routes: &Routes, path: &str, expected: Option<&str>) {
        let found = routes.find(path);
        assert_eq!(found.as_ref().map(|endpoint| endpoint.route.path.as_str()), expected, "{path}");
    }

    #[test]
    fn longest_prefix_in_whole_segments_wins() {
        let routes = routes(&["api/v1", "/api/v1/scheduler", "state", "/"]);
        check(&routes, "/api/v1", Some("api/v1"));
        check(&routes, "/api/v1/operator", Some("api/v1"));
        check(&routes, "/api/v1/scheduler", Some("api/v1/scheduler"));
        check(&routes, "/api/v1/", None);
        check(&routes, "/api/v1/operator/", Some("api/v1"));
        check(&routes, "/api//v1", None);
        check(&routes, "/api/v1scheduler", None);
        check(&routes, "/state", Some("state"));
        check(&routes, "//state", Some("state"));
        check(&routes, "/state/", None);
        check(&routes, "/states", None);
        check(&routes, "", Some(""));
        check(&routes, "/", Some(""));
        assert_eq!(routes.all().len(), 4);
        routes.clear();
        check(&routes, "/state", None);
    }

    #[test]
    fn directory_route_matches_a_trailing_slash() {
        let routes = routes(&["app", "state"]);
        routes.add(Route::new("app").directory(), false, Arc::new(|_| Response::ok().into()));
        for path in ["/app", "/app/", "/app/index.html", "/app/sub/"] {
            check(&routes, path, Some("app"));
        }
        check(&routes, "/state/", None);
    }

    #[test]
    fn longer_match_wins_then_literals_over_parameters() {
        let routes = routes(&["tasks/{id}", "tasks/all", "tasks/{id}/logs/{file}", "{any}/x/y", "a/{}"]);
        check(&routes, "/tasks/7", Some("tasks/{id}"));
        check(&routes, "/tasks/all", Some("tasks/all"));
        check(&routes, "/tasks/all/logs/out", Some("tasks/{id}/logs/{file}"));
        check(&routes, "/tasks/x/y", Some("{any}/x/y"));
        check(&routes, "/tasks/x/z", Some("tasks/{id}"));
        check(&routes, "/tasks//z", None);
        check(&routes, "/tasks", None);
        check(&routes, "/a/b", None);
        check(&routes, "/a/{}", Some("a/{}"));
    }

    #[test]
    fn parameters_are_decoded() {
        let routes = routes(&["tasks/{id}/logs/{file}"]);
        let parameters = |path: &str| routes.find(path).unwrap().parameters(path);
        let found = parameters("/tasks/a%20b/logs/out%2Ftxt/more").unwrap();
        assert_eq!((found.get("id"), found.get("file")), (Some("a b"), Some("out/txt")));
        assert_eq!(found.get("other"), None);
        assert_eq!(parameters("/tasks/%zz/logs/x").unwrap_err(), "Malformed % escape in '%zz': '%zz'");
    }

    /// The reference implementation: ranks every route by the number of matching segments, then by which of
    /// them are literal.
    fn find_linearly<'a>(paths: &'a [String], path: &str) -> Option<&'a str> {
        let parts: Vec<&str> = path.trim_start_matches('/').split('/').collect();
        let rank = |route: &str| {
            let names: Vec<&str> = route.split('/').collect();
            let fits = |(name, part): (&&str, &&str)| parameter(name).is_some() || name == part;
            let fit = names.len() <= parts.len() && names.iter().zip(&parts).all(fits);
            fit.then(|| (names.len(), names.iter().map(|name| parameter(name).is_none()).collect::<Vec<_>>()))
        };
        let ranked = paths.iter().filter_map(|route| Some((rank(route)?, route.as_str())));
        ranked.max().map(|(_, route)| route)
    }

    proptest::proptest! {
        #[test]
        fn tree_lookup_matches_a_linear_search(
            paths in proptest::collection::vec("(a|b|\\{x\\})(/(a|b|\\{x\\})){0,3}", 0..12),
            path in "(/(a|b|c)){1,5}",
        ) {
            let names: Vec<&str> = paths.iter().map(String::as_str).collect();
            let found = routes(&names).find(&path);
            let found = found.as_ref().map(|endpoint| endpoint.route.path.as_str());
            proptest::prop_assert_eq!(found, find_linearly(&paths, &path));
        }
    }
}

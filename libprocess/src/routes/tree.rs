//! A trie of path segments.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{Endpoint, parameter};

/// A trie node: one path segment and its children.
#[derive(Default)]
pub(super) struct Segment {
    named: BTreeMap<String, Segment>,
    /// The child for a path parameter, which matches any segment. It is used if no literal child matches as
    /// well.
    any: Option<Box<Segment>>,
    endpoint: Option<Arc<Endpoint>>,
}

impl Segment {
    /// Adds an endpoint and returns the one that it replaces, if any.
    pub(super) fn add(&mut self, endpoint: Arc<Endpoint>) -> Option<Arc<Endpoint>> {
        let mut part = self;
        for name in endpoint.route.path.split('/').filter(|name| !name.is_empty()) {
            part = match parameter(name) {
                Some(_) => part.any.get_or_insert_default(),
                None => part.named.entry(name.to_owned()).or_default(),
            };
        }
        part.endpoint.replace(endpoint)
    }

    /// Returns the endpoint whose path is the longest prefix of `path`, and whether it matches the whole
    /// path.
    pub(super) fn find(&self, path: &str) -> Option<(Arc<Endpoint>, bool)> {
        let path = path.trim_start_matches('/');
        if path.is_empty() {
            return self.endpoint.clone().map(|endpoint| (endpoint, true));
        }
        let RouteMatch { endpoint, depth } = self.longest(Some(path), 0)?;
        (depth > 0).then(|| (Arc::clone(endpoint), depth == path.split('/').count()))
    }

    /// Visits each node at most once. The recursion depth is limited by the longest route.
    fn longest(&self, path: Option<&str>, depth: usize) -> Option<RouteMatch<'_>> {
        let own = self.endpoint.as_ref().map(|endpoint| RouteMatch { endpoint, depth });
        let Some(path) = path else { return own };
        let (first, rest) = match path.split_once('/') {
            Some((first, rest)) => (first, Some(rest)),
            None => (path, None),
        };
        let named = self.named.get(first).and_then(|part| part.longest(rest, depth + 1));
        let any = self.any.as_ref().filter(|_| !first.is_empty());
        let any = any.and_then(|part| part.longest(rest, depth + 1));
        // On a tie, `max_by_key` returns the last element, so literals win.
        [own, any, named].into_iter().flatten().max_by_key(|found| found.depth)
    }

    /// Returns all endpoints in this subtree.
    pub(super) fn all(&self) -> Vec<Arc<Endpoint>> {
        let below = self.named.values().chain(self.any.as_deref());
        self.endpoint.iter().cloned().chain(below.flat_map(Segment::all)).collect()
    }
}

struct RouteMatch<'a> {
    endpoint: &'a Arc<Endpoint>,
    depth: usize,
}

//! Coalescing of equivalent requests.

/// A request whose response can be shared by several clients.
pub(super) trait Request: Clone {
    /// Returns whether the two requests are equivalent except for their version.
    fn is_equivalent(&self, other: &Self) -> bool;

    /// Returns the requested state version. Later versions are higher.
    fn version(&self) -> u64;
}

/// The queued and running requests, each with the clients waiting for its response.
pub(super) struct RequestQueue<R, W> {
    entries: Vec<Entry<R, W>>,
    last_number: u64,
}

struct Entry<R, W> {
    number: u64,
    request: R,
    running: bool,
    waiting: Vec<W>,
}

impl<R: Request, W> RequestQueue<R, W> {
    pub(super) fn new() -> Self {
        Self { entries: Vec::new(), last_number: 0 }
    }

    /// Adds a request. It joins an equivalent request that is still queued, which then uses the newer of the
    /// two versions, or one that is running with the same or a newer version.
    pub(super) fn add(&mut self, request: R, waiter: W) {
        let version = request.version();
        let fits = |entry: &&mut Entry<R, W>| {
            entry.request.is_equivalent(&request) && (!entry.running || entry.request.version() >= version)
        };
        match self.entries.iter_mut().find(fits) {
            Some(entry) => {
                entry.waiting.push(waiter);
                if entry.request.version() < version {
                    entry.request = request;
                }
            }
            None => {
                self.last_number += 1;
                let number = self.last_number;
                self.entries.push(Entry { number, request, running: false, waiting: vec![waiter] });
            }
        }
    }

    /// Starts the oldest queued request that has no equivalent running, which lets later requests coalesce.
    /// Drops requests whose clients have disconnected.
    pub(super) fn begin(&mut self, is_waiting: impl Fn(&W) -> bool) -> Option<(u64, R)> {
        self.entries.retain_mut(|entry| {
            entry.waiting.retain(&is_waiting);
            entry.running || !entry.waiting.is_empty()
        });
        let is_busy = |wanted: &Entry<R, W>| {
            self.entries.iter().any(|entry| entry.running && entry.request.is_equivalent(&wanted.request))
        };
        let next = self.entries.iter().position(|entry| !entry.running && !is_busy(entry))?;
        let entry = &mut self.entries[next];
        entry.running = true;
        Some((entry.number, entry.request.clone()))
    }

    /// Completes a request and returns it with its waiting clients.
    pub(super) fn end(&mut self, number: u64) -> Option<(R, Vec<W>)> {
        let at = self.entries.iter().position(|entry| entry.number == number)?;
        let Entry { request, waiting, .. } = self.entries.remove(at);
        Some((request, waiting))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A document kind and a version.
    impl Request for (char, u64) {
        fn is_equivalent(&self, other: &Self) -> bool {
            self.0 == other.0
        }

        fn version(&self) -> u64 {
            self.1
        }
    }

    type Names = RequestQueue<(char, u64), &'static str>;

    fn begin(entries: &mut Names) -> Option<(u64, (char, u64))> {
        entries.begin(|_| true)
    }

    #[test]
    fn coalesced_requests_get_the_newest_version() {
        let mut entries = Names::new();
        entries.add(('a', 2), "one");
        entries.add(('b', 1), "other");
        entries.add(('a', 3), "two");
        entries.add(('a', 1), "three");
        assert_eq!(begin(&mut entries), Some((1, ('a', 3))));
        assert_eq!(begin(&mut entries), Some((2, ('b', 1))));
        assert_eq!(begin(&mut entries), None);
        assert_eq!(entries.end(1), Some((('a', 3), vec!["one", "two", "three"])));
        assert_eq!(entries.end(1), None);
    }

    #[test]
    fn running_request_is_shared_unless_a_newer_version_is_needed() {
        let mut entries = Names::new();
        entries.add(('a', 2), "one");
        let (first, _) = begin(&mut entries).unwrap();
        entries.add(('a', 2), "same");
        entries.add(('a', 3), "later");
        entries.add(('a', 4), "even later");
        assert_eq!(begin(&mut entries), None, "equivalent requests must not run concurrently");
        assert_eq!(entries.end(first), Some((('a', 2), vec!["one", "same"])));
        assert_eq!(begin(&mut entries), Some((2, ('a', 4))));
        assert_eq!(entries.end(2), Some((('a', 4), vec!["later", "even later"])));
    }

    #[test]
    fn request_without_clients_is_dropped() {
        let mut entries = Names::new();
        entries.add(('a', 1), "gone");
        entries.add(('b', 1), "here");
        assert_eq!(entries.begin(|name| *name == "here"), Some((2, ('b', 1))));
        assert_eq!(entries.end(1), None);
    }
}

//! Coalescing of equivalent requests.

/// A request whose response can be shared by several clients.
pub(super) trait Request: Clone {
    /// Returns whether the two requests are equivalent except for their version.
    fn is_like(&self, other: &Self) -> bool;

    /// Returns the requested state version. Later versions are higher.
    fn moment(&self) -> u64;
}

/// The queued and running requests, each with the clients waiting for its response.
pub(super) struct Flights<R, W> {
    flights: Vec<Flight<R, W>>,
    last_number: u64,
}

struct Flight<R, W> {
    number: u64,
    request: R,
    begun: bool,
    waiting: Vec<W>,
}

impl<R: Request, W> Flights<R, W> {
    pub(super) fn new() -> Self {
        Self { flights: Vec::new(), last_number: 0 }
    }

    /// Adds a request. It joins an equivalent request that is still queued, which then uses the newer of the
    /// two versions, or one that is running with the same or a newer version.
    pub(super) fn add(&mut self, request: R, waits: W) {
        let moment = request.moment();
        let fits = |flight: &&mut Flight<R, W>| {
            flight.request.is_like(&request) && (!flight.begun || flight.request.moment() >= moment)
        };
        match self.flights.iter_mut().find(fits) {
            Some(flight) => {
                flight.waiting.push(waits);
                if flight.request.moment() < moment {
                    flight.request = request;
                }
            }
            None => {
                self.last_number += 1;
                let number = self.last_number;
                self.flights.push(Flight { number, request, begun: false, waiting: vec![waits] });
            }
        }
    }

    /// Starts the oldest queued request that has no equivalent running, which lets later requests coalesce.
    /// Drops requests whose clients have disconnected.
    pub(super) fn begin(&mut self, is_there: impl Fn(&W) -> bool) -> Option<(u64, R)> {
        self.flights.retain_mut(|flight| {
            flight.waiting.retain(&is_there);
            flight.begun || !flight.waiting.is_empty()
        });
        let is_busy = |wanted: &Flight<R, W>| {
            self.flights.iter().any(|flight| flight.begun && flight.request.is_like(&wanted.request))
        };
        let next = self.flights.iter().position(|flight| !flight.begun && !is_busy(flight))?;
        let flight = &mut self.flights[next];
        flight.begun = true;
        Some((flight.number, flight.request.clone()))
    }

    /// Completes a request and returns it with its waiting clients.
    pub(super) fn end(&mut self, number: u64) -> Option<(R, Vec<W>)> {
        let at = self.flights.iter().position(|flight| flight.number == number)?;
        let Flight { request, waiting, .. } = self.flights.remove(at);
        Some((request, waiting))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A document kind and a version.
    impl Request for (char, u64) {
        fn is_like(&self, other: &Self) -> bool {
            self.0 == other.0
        }

        fn moment(&self) -> u64 {
            self.1
        }
    }

    type Names = Flights<(char, u64), &'static str>;

    fn begin(flights: &mut Names) -> Option<(u64, (char, u64))> {
        flights.begin(|_| true)
    }

    #[test]
    fn coalesced_requests_get_the_newest_version() {
        let mut flights = Names::new();
        flights.add(('a', 2), "one");
        flights.add(('b', 1), "other");
        flights.add(('a', 3), "two");
        flights.add(('a', 1), "three");
        assert_eq!(begin(&mut flights), Some((1, ('a', 3))));
        assert_eq!(begin(&mut flights), Some((2, ('b', 1))));
        assert_eq!(begin(&mut flights), None);
        assert_eq!(flights.end(1), Some((('a', 3), vec!["one", "two", "three"])));
        assert_eq!(flights.end(1), None);
    }

    #[test]
    fn running_request_is_shared_unless_a_newer_version_is_needed() {
        let mut flights = Names::new();
        flights.add(('a', 2), "one");
        let (first, _) = begin(&mut flights).unwrap();
        flights.add(('a', 2), "same");
        flights.add(('a', 3), "later");
        flights.add(('a', 4), "even later");
        assert_eq!(begin(&mut flights), None, "equivalent requests must not run concurrently");
        assert_eq!(flights.end(first), Some((('a', 2), vec!["one", "same"])));
        assert_eq!(begin(&mut flights), Some((2, ('a', 4))));
        assert_eq!(flights.end(2), Some((('a', 4), vec!["later", "even later"])));
    }

    #[test]
    fn request_without_clients_is_dropped() {
        let mut flights = Names::new();
        flights.add(('a', 1), "gone");
        flights.add(('b', 1), "here");
        assert_eq!(flights.begin(|name| *name == "here"), Some((2, ('b', 1))));
        assert_eq!(flights.end(1), None);
    }
}

//! Logs and throttles failed HTTP logins.

use std::hash::{BuildHasher, RandomState};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use futures::FutureExt;
use futures::future::BoxFuture;
use libprocess::Failure;
use libprocess::http::{Authentication, Authenticator, Request, Validity, basic_credentials};
use mesos_auth::LoginThrottle;
use parking_lot::Mutex;
use tracing::warn;

/// Limits the log's growth, because anyone can fail.
const LINES_PER_SECOND_MAX: u32 = 10;
const PRINCIPAL_BYTES_MAX: usize = 256;

static FAILURES: AtomicU64 = AtomicU64::new(0);

/// Returns the number of failed logins of this process.
pub(super) fn failures() -> u64 {
    FAILURES.load(Ordering::Relaxed)
}

/// An authenticator whose clients cannot guess quickly. A request without credentials is no failure.
pub(crate) struct Throttled<A> {
    inner: A,
    started: Instant,
    hasher: RandomState,
    throttle: Mutex<LoginThrottle>,
    /// A second since the start, and the lines logged in it.
    logged: Mutex<(u64, u32)>,
}

impl<A: Authenticator> Throttled<A> {
    pub(crate) fn new(inner: A) -> Self {
        Self {
            inner,
            started: Instant::now(),
            hasher: RandomState::new(),
            throttle: Mutex::default(),
            logged: Mutex::default(),
        }
    }

    async fn check(&self, request: &Request, credentials: &str) -> Result<Authentication, Failure> {
        let address = request.peer.ip();
        // A signed token cannot be guessed, and executors with tokens share one address.
        let is_signed =
            super::bearer_token(request).is_some_and(|token| jsonwebtoken::decode_header(token).is_ok());
        let guess = (!is_signed).then(|| self.hasher.hash_one(credentials));
        let wait = guess.and_then(|guess| self.throttle.lock().wait(address, guess, self.started.elapsed()));
        if let Some(wait) = wait {
            self.log(request, "too many failures");
            return Ok(Authentication::Throttled(wait));
        }
        let outcome = self.inner.authenticate(request).await?;
        let now = self.started.elapsed();
        let Authentication::Unauthorized(challenges) = outcome else {
            if let Some(guess) = guess {
                self.throttle.lock().succeed(address, guess, now);
            }
            return Ok(outcome);
        };
        let described = challenges.iter().find_map(|challenge| challenge.split_once("error_description=\""));
        self.log(
            request,
            described.map_or("invalid credentials", |(_, reason)| reason.trim_end_matches('"')),
        );
        let delay = guess.map_or(Duration::ZERO, |guess| self.throttle.lock().fail(address, guess, now));
        Ok(Authentication::Delayed { challenges, delay })
    }

    fn log(&self, request: &Request, reason: &str) {
        FAILURES.fetch_add(1, Ordering::Relaxed);
        let second = self.started.elapsed().as_secs();
        let mut logged = self.logged.lock();
        let lines = if logged.0 == second { logged.1.saturating_add(1) } else { 1 };
        *logged = (second, lines);
        drop(logged);
        if lines <= LINES_PER_SECOND_MAX {
            let principal = basic_credentials(request).map(|(principal, _)| principal);
            let principal = principal.as_deref().map(|it| &it[..it.floor_char_boundary(PRINCIPAL_BYTES_MAX)]);
            warn!(principal, peer = %request.peer, reason, "failed login");
        }
    }
}

impl<A: Authenticator> Authenticator for Throttled<A> {
    fn scheme(&self) -> String {
        self.inner.scheme()
    }

    fn authenticate<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        match request.header("authorization") {
            Some(credentials) => self.check(request, credentials).boxed(),
            None => self.inner.authenticate(request),
        }
    }

    fn validity(&self, request: &Request) -> Option<Validity> {
        self.inner.validity(request)
    }
}

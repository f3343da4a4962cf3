//! How long a user's streams may stay open: until the last token that the user has presented expires.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::SystemTime;

use parking_lot::Mutex;

use super::LEEWAY_SECONDS;
use super::claims::Login;

/// An issuer and a principal.
type User = (String, String);
type ByGroups = BTreeMap<BTreeSet<String>, Weak<Lease>>;

/// A daemon has an authenticator for each realm, and a token that is presented to one counts for all.
static LEASES: Mutex<BTreeMap<User, ByGroups>> = Mutex::new(BTreeMap::new());

/// Shared by the open requests of one user with one set of groups.
pub(super) struct Lease {
    user: User,
    groups: BTreeSet<String>,
    /// In seconds since the Unix epoch.
    expires: AtomicU64,
}

impl Lease {
    /// Returns the lease for a request with a valid token.
    pub(super) fn of(issuer: &str, login: &Login) -> Arc<Self> {
        let user = (issuer.to_owned(), login.name.clone());
        let mut leases = LEASES.lock();
        let by_groups = leases.entry(user.clone()).or_default();
        let lease = by_groups.get(&login.groups).and_then(Weak::upgrade).unwrap_or_else(|| {
            let lease = Arc::new(Self { user, groups: login.groups.clone(), expires: AtomicU64::new(0) });
            by_groups.insert(login.groups.clone(), Arc::downgrade(&lease));
            lease
        });
        lease.expires.fetch_max(login.expires, Ordering::Relaxed);
        lease
    }

    /// Extends the leases of a valid token's user, except those that rest on a group that the user has left.
    pub(super) fn renew(issuer: &str, login: &Login) {
        let leases = LEASES.lock();
        let own = leases.get(&(issuer.to_owned(), login.name.clone())).into_iter().flatten();
        let own = own.filter(|(groups, _)| groups.is_subset(&login.groups));
        let own: Vec<_> = own.filter_map(|(_, lease)| lease.upgrade()).collect();
        // Dropping a lease takes the lock.
        drop(leases);
        for lease in own {
            lease.expires.fetch_max(login.expires, Ordering::Relaxed);
        }
    }

    pub(super) fn is_current(&self) -> bool {
        let end = self.expires.load(Ordering::Relaxed).saturating_add(LEEWAY_SECONDS);
        SystemTime::UNIX_EPOCH.elapsed().is_ok_and(|now| now.as_secs() <= end)
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        let mut leases = LEASES.lock();
        let Some(by_groups) = leases.get_mut(&self.user) else { return };
        // Another request may have replaced it already.
        if by_groups.get(&self.groups).is_some_and(|lease| lease.strong_count() == 0) {
            by_groups.remove(&self.groups);
        }
        if by_groups.is_empty() {
            leases.remove(&self.user);
        }
    }
}

//! Wakes the keys of this node whose reminders are due.
//!
//! The store is the only record of reminders. The node holds just those of the next moments, which it learns from
//! regular scans and from its own saves. Waking a key that has nothing due is harmless.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use futures::future::{AbortHandle, AbortRegistration, Abortable, join, select};
use libprocess::Time;
use libprocess::remote::AskError;
use tracing::debug;

use super::database::Database;
use super::turn::millis;
use crate::Keys;
use crate::shared::{Phase, Shared};
use crate::signal::Signal;
use crate::state::{Due, RowId, StateError};

const SCAN_INTERVAL: Duration = Duration::from_secs(1);
/// How far a scan looks ahead.
const HORIZON: Duration = Duration::from_secs(2);
const PAGE_ROWS: usize = 1024;
/// The limit on the keys that wait for their time, and on those that are being woken.
const KEYS_MAX: usize = 8192;
/// The delay before a key that could not handle its reminders is woken again.
const RETRY_DELAY: Duration = Duration::from_secs(1);

libprocess::request!(
    /// Has a key handle a reminder that is due. The reply is the time of its next one.
    pub(super) struct Wake -> Option<i64> as "libprocess.cluster.Wake"
);

#[derive(Default)]
pub(super) struct Alarms(Signal<Agenda>);

#[derive(Default)]
struct Agenda {
    upcoming: BTreeSet<Due>,
    waking: BTreeMap<RowId, AbortHandle>,
}

impl Agenda {
    /// Returns when the next key can be woken.
    fn next_at(&self) -> Option<i64> {
        self.upcoming.first().filter(|_| self.waking.len() < KEYS_MAX).map(|due| due.at)
    }

    fn take_due(&mut self, now: i64) -> Vec<(RowId, AbortRegistration)> {
        let mut rows = Vec::new();
        while self.next_at().is_some_and(|at| at <= now)
            && let Some(Due { row, .. }) = self.upcoming.pop_first()
        {
            if let Entry::Vacant(entry) = self.waking.entry(row) {
                let (handle, registration) = AbortHandle::new_pair();
                rows.push((entry.key().clone(), registration));
                entry.insert(handle);
            }
        }
        rows
    }
}

impl Alarms {
    /// Records the next reminder of a key, if it comes before a scan is sure to find it.
    pub(super) fn note(&self, due: Due, now: Time) {
        if due.at <= millis(now + HORIZON) {
            self.0.update(|agenda| agenda.upcoming.len() < KEYS_MAX && agenda.upcoming.insert(due));
        }
    }

    /// Stops waking a key that cannot start, which frees its place.
    pub(super) fn call_off(&self, row: &RowId) {
        if let Some(waking) = self.0.read(|agenda| agenda.waking.get(row).cloned()) {
            waking.abort();
        }
    }
}

/// Runs until the node has left.
pub(super) async fn run(shared: Arc<Shared>, database: Arc<Database>) {
    let working = async {
        shared.phase.wait_until(|phase| *phase != Phase::Joining).await;
        join(keep_scanning(&shared, &database), keep_waking(&shared)).await
    };
    select(pin!(shared.phase.wait_until(Phase::has_ended)), pin!(working)).await;
}

async fn keep_scanning(shared: &Shared, database: &Database) {
    loop {
        if let Err(error) = scan(shared, database).await {
            debug!(%error, "cannot read the reminders that are due");
            shared.metrics.reminder_scans_failed.inc();
        }
        let _ = shared.node.clock().sleep(SCAN_INTERVAL).await;
    }
}

/// Passes over all rows that are due, so that those of other members and of keys that keep failing hide none.
async fn scan(shared: &Shared, database: &Database) -> Result<(), StateError> {
    let agenda = &shared.storage.alarms.0;
    let until = millis(shared.node.now() + HORIZON);
    let mut after = None;
    loop {
        let mut page = database.due(after.as_ref(), until, PAGE_ROWS).await?;
        after = page.get(PAGE_ROWS - 1).cloned();
        page.retain(|due| shared.serving(&due.row.kind, &due.row.key).is_some());
        agenda.update(|agenda| agenda.upcoming.extend(page));
        if after.is_none() {
            return Ok(());
        }
        agenda.wait_until(|agenda| agenda.upcoming.len() + PAGE_ROWS <= KEYS_MAX).await;
    }
}

async fn keep_waking(shared: &Arc<Shared>) {
    let agenda = &shared.storage.alarms.0;
    loop {
        let at = agenda.wait_for(Agenda::next_at).await;
        let now = millis(shared.node.now());
        if at > now {
            let changed = agenda.wait_until(|agenda| agenda.next_at() != Some(at));
            shared.node.clock().timeout(Duration::from_millis(at.abs_diff(now)), changed).await;
            continue;
        }
        for (row, call_off) in agenda.update(|agenda| agenda.take_due(now)) {
            shared.node.run(wake(Arc::clone(shared), row, call_off));
        }
    }
}

async fn wake(shared: Arc<Shared>, row: RowId, call_off: AbortRegistration) {
    let next = match Abortable::new(ask(&shared, &row), call_off).await.unwrap_or(Ok(None)) {
        Ok(next) => next,
        Err(error) => {
            debug!(kind = row.kind, key = row.key, %error, "a key has not handled its reminders");
            let _ = shared.node.clock().sleep(RETRY_DELAY).await;
            None
        }
    };
    let alarms = &shared.storage.alarms;
    alarms.0.update(|agenda| agenda.waking.remove(&row));
    if let Some(at) = next {
        alarms.note(Due { at, row }, shared.node.now());
    }
}

async fn ask(shared: &Arc<Shared>, row: &RowId) -> Result<Option<i64>, AskError> {
    if shared.serving(&row.kind, &row.key).is_none() {
        return Ok(None);
    }
    let key = Keys::new(shared, &row.kind, Default::default()).get(&row.key);
    key.ask_for_cluster(&Wake).await
}

//! The rules of a state store, on rows in memory.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use bytes::Bytes;

use crate::FencingToken;
use crate::state::{Action, Due, Outcome, RowId, Write};

#[derive(Debug, Default)]
pub(super) struct Table {
    rows: BTreeMap<RowId, Row>,
    reminders: BTreeSet<Due>,
}

#[derive(Debug)]
struct Row {
    token: FencingToken,
    serial: i64,
    record: Option<Bytes>,
    due: Option<i64>,
}

impl Table {
    pub(super) fn apply(&mut self, write: Write) -> Outcome {
        if !write.is_within_limits() {
            return Outcome::Refused;
        }
        let Write { row: id, token, action } = write;
        match (action, self.rows.entry(id)) {
            (Action::Claim, Entry::Vacant(entry)) => {
                entry.insert(Row { token, serial: 0, record: None, due: None });
                Outcome::Claimed(None)
            }
            (Action::Claim, Entry::Occupied(entry)) => {
                let row = entry.into_mut();
                if row.token >= token {
                    return Outcome::Fenced(Some(row.token));
                }
                row.token = token;
                row.serial = 0;
                Outcome::Claimed(row.record.clone())
            }
            (Action::Save { serial, record, due }, Entry::Occupied(mut entry))
                if entry.get().token == token && entry.get().serial <= serial =>
            {
                let old = entry.insert(Row { token, serial, record: Some(record), due });
                reschedule(&mut self.reminders, entry.key(), old.due, due);
                Outcome::Done
            }
            (Action::Remove, Entry::Occupied(entry)) if entry.get().token == token => {
                let (id, old) = entry.remove_entry();
                reschedule(&mut self.reminders, &id, old.due, None);
                Outcome::Done
            }
            (Action::Remove, Entry::Vacant(_)) => Outcome::Done,
            (Action::Save { .. } | Action::Remove, _) => Outcome::Fenced(None),
        }
    }

    pub(super) fn due(&self, after: Option<&Due>, until: i64, limit: usize) -> Vec<Due> {
        let later = self.reminders.range((after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded));
        later.take_while(|due| due.at <= until).take(limit).cloned().collect()
    }

    pub(super) fn len(&self) -> usize {
        self.rows.len()
    }

    pub(super) fn record(&self, id: &RowId) -> Option<Bytes> {
        self.rows.get(id)?.record.clone()
    }
}

fn reschedule(reminders: &mut BTreeSet<Due>, id: &RowId, old: Option<i64>, new: Option<i64>) {
    if old == new {
        return;
    }
    if let Some(at) = old {
        reminders.remove(&Due { at, row: id.clone() });
    }
    if let Some(at) = new {
        reminders.insert(Due { at, row: id.clone() });
    }
}

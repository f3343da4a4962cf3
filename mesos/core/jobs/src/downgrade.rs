//! Keeps the log readable for release 0.1.1 while no job uses a key that it lacks.
//!
//! That release fails on any definition with such a key, even in a job's history or in an entry that a later one has
//! replaced. Unused versions with such keys therefore go into a field that it ignores, and a snapshot replaces the
//! earlier entries.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::header::{Header, Version};
use crate::spec::{Kind, Network, Promotion, Protocol, Source, Spec, Volume};
use crate::state::{Entry, Record, State};

impl Spec {
    /// Returns the keys in this definition that a job server of release 0.1.1 cannot read.
    pub fn keys_after_format_1(&self) -> Vec<&'static str> {
        let has_id = |volume: &Volume| matches!(volume.source, Source::Local { id: Some(_), .. });
        let is_in_image = |volume: &Volume| volume.is_persistent() && volume.has_absolute_path();
        let keys = [
            ("kind = \"system\"", self.kind == Kind::System),
            ("entrypoint_args", !self.entrypoint_args.is_empty()),
            ("expand", self.expand),
            ("manual", self.manual),
            ("parameters", !self.parameters.is_empty()),
            ("network", self.network != Network::default()),
            ("files", !self.files.is_empty()),
            ("init", !self.init.is_empty()),
            ("sidecars", !self.sidecars.is_empty()),
            ("readiness", self.readiness.is_some()),
            ("health.https", self.health.as_ref().is_some_and(|health| health.https)),
            ("health.headers", self.health.as_ref().is_some_and(|health| !health.headers.is_empty())),
            ("update.canaries", self.update.canaries > 0),
            ("update.promote", self.update.promote != Promotion::default()),
            ("restart.unreachable_delay", self.restart.unreachable_delay.is_some()),
            ("a port's container", self.ports.values().any(|port| port.container.is_some())),
            ("a port's protocol", self.ports.values().any(|port| port.protocol != Protocol::default())),
            ("a volume's id", self.volumes.iter().any(has_id)),
            ("a volume's absolute path", self.volumes.iter().any(is_in_image)),
            ("a temporary volume", self.volumes.iter().any(|volume| volume.source == Source::Temporary)),
        ];
        keys.into_iter().filter(|(_, is_used)| *is_used).map(|(key, _)| key).collect()
    }
}

fn is_newer(version: &Version) -> bool {
    !version.spec.keys_after_format_1().is_empty()
}

impl Header {
    pub(crate) fn to_stored(&self) -> Box<Self> {
        let mut stored = Box::new(self.clone());
        if stored.is_purged {
            Arc::make_mut(&mut stored.current.spec).volumes.iter_mut().for_each(identify_by_path);
        } else if !self.versions_in_use().any(is_newer) {
            stored.newer_history = stored.history.extract_if(.., |version| is_newer(version)).collect();
        }
        stored
    }

    pub(crate) fn from_stored(mut stored: Self) -> Self {
        stored.history.append(&mut stored.newer_history);
        stored.history.sort_by_key(|version| version.number);
        stored
    }
}

/// Only the identity of a purged job's volume matters, which a path can express too.
fn identify_by_path(volume: &mut Volume) {
    volume.path = volume.local_id();
    if let Source::Local { id, .. } = &mut volume.source {
        *id = None;
    }
}

/// The jobs with a record in the log that release 0.1.1 cannot read.
#[derive(Debug, Default)]
pub(crate) struct NewerRecords(BTreeSet<String>);

impl NewerRecords {
    pub(crate) fn note(&mut self, name: &str, stored: &Header) {
        if stored.versions().any(is_newer) {
            self.0.insert(name.to_owned());
        }
    }

    /// Returns whether an entry replaces the last such record of a job.
    pub(crate) fn are_superseded_by(&mut self, entry: &Entry) -> bool {
        let mut are_superseded = false;
        for record in &entry.0 {
            match record {
                Record::Job(name, stored) if stored.versions().any(is_newer) => self.note(name, stored),
                Record::Job(name, _) | Record::Removed(name) => are_superseded |= self.0.remove(name),
                Record::Reset | Record::Identity(_) | Record::Instances(..) => {}
            }
        }
        are_superseded
    }
}

impl State {
    /// Returns whether the replayed log has such records that a snapshot would not have.
    pub(crate) fn take_superseded_records(&mut self) -> bool {
        let names = &mut self.newer_records.0;
        let count = names.len();
        names.retain(|name| {
            self.jobs.get(name).is_some_and(|job| job.header.to_stored().versions().any(is_newer))
        });
        names.len() < count
    }
}

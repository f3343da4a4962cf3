//! Keeps the log readable for an earlier release while no job uses a key that it lacks.
//!
//! Such a release fails on any definition with such a key, even in a job's history or in an entry that a later one has
//! replaced. Unused versions with such keys therefore go into a field that it ignores, and a snapshot replaces the
//! earlier entries.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::header::Header;
use crate::spec::{Edition, File, Kind, Network, OnChange, Promotion, Protocol, Source, Spec, Volume};
use crate::state::{Entry, Record, State};
use crate::view::Status;

/// A release with a job server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Release {
    /// 0.1.1, which wrote format 1.
    V0_1_1,
    /// 0.1.2.
    V0_1_2,
    /// This one.
    V0_1_3,
}

fn used(keys: impl IntoIterator<Item = (&'static str, bool)>) -> Vec<&'static str> {
    keys.into_iter().filter(|(_, is_used)| *is_used).map(|(key, _)| key).collect()
}

impl Spec {
    /// Returns the keys in this definition that the job server of a release cannot read.
    pub fn keys_after(&self, release: Release) -> Vec<&'static str> {
        match release {
            Release::V0_1_1 => [self.keys_of_0_1_2(), self.keys_of_0_1_3()].concat(),
            Release::V0_1_2 => self.keys_of_0_1_3(),
            Release::V0_1_3 => Vec::new(),
        }
    }

    /// Returns the first release that can read it.
    fn first_release(&self) -> Release {
        let mut earlier = [Release::V0_1_1, Release::V0_1_2].into_iter();
        earlier.find(|release| self.keys_after(*release).is_empty()).unwrap_or(Release::V0_1_3)
    }

    fn shares_a_port(&self) -> bool {
        let mut numbers = std::collections::BTreeSet::new();
        self.ports.values().any(|port| port.host != 0 && !numbers.insert(port.host))
    }

    fn keys_of_0_1_3(&self) -> Vec<&'static str> {
        let of_server = used([
            ("edition = 2", self.has_oci_images()),
            ("one port for TCP and UDP", self.shares_a_port()),
            ("priority", self.priority != 0),
            ("update.stop_first", self.update.stop_first),
            ("a check's args", self.probes().any(|(_, probe)| !probe.args.is_empty())),
            ("schedule.every", self.schedule.as_ref().is_some_and(|schedule| schedule.every.is_some())),
        ]);
        [of_server, self.executor_keys_of_0_1_3()].concat()
    }

    /// Returns it without the keys that the clients of release 0.1.2 refuse.
    pub(crate) fn for_released_clients(&self) -> Self {
        let mut spec = self.clone();
        spec.edition = Edition::First;
        spec.image_credentials = None;
        spec.image_user = None;
        spec.stop_signal = None;
        spec.working_dir = None;
        spec.priority = 0;
        spec.update.stop_first = false;
        if let Some(health) = &mut spec.health {
            health.args.clear();
        }
        if let Some(readiness) = &mut spec.readiness {
            readiness.args.clear();
        }
        if let Some(schedule) = &mut spec.schedule
            && let Some(interval) = schedule.every.take()
        {
            schedule.cron = format!("@every {}", stout::duration::format(interval.0));
        }
        for file in &mut spec.files {
            file.mode = None;
            file.literal = false;
            file.on_edit = OnChange::Restart;
        }
        for member in spec.init.iter_mut().chain(&mut spec.sidecars) {
            member.restart_alone = false;
            member.stop_signal = None;
            member.working_dir = None;
        }
        spec
    }

    /// Returns those of them that an earlier executor lacks too.
    pub(crate) fn executor_keys_of_0_1_3(&self) -> Vec<&'static str> {
        used([
            ("a file's mode", self.files.iter().any(|file| file.mode.is_some())),
            ("a literal file", self.files.iter().any(|file| file.literal)),
            ("a file's on_edit", self.files.iter().any(File::is_editable)),
            ("newer template syntax", self.files.iter().any(File::has_newer_syntax)),
            ("a sidecar's restart_alone", self.sidecars.iter().any(|sidecar| sidecar.restart_alone)),
        ])
    }

    fn keys_of_0_1_2(&self) -> Vec<&'static str> {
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
        used(keys)
    }
}

impl Header {
    pub(crate) fn to_stored(&self) -> Box<Self> {
        let mut stored = Box::new(self.clone());
        if stored.is_purged {
            Arc::make_mut(&mut stored.current.spec).volumes.iter_mut().for_each(identify_by_path);
            return stored;
        }
        let needed = self.versions_in_use().map(|version| version.spec.first_release()).max();
        for version in std::mem::take(&mut stored.history) {
            match version.spec.first_release() {
                release if Some(release) <= needed => stored.history.push(version),
                Release::V0_1_1 | Release::V0_1_2 => stored.newer_history.push(version),
                Release::V0_1_3 => stored.history_of_0_1_3.push(version),
            }
        }
        stored
    }

    pub(crate) fn from_stored(mut stored: Self) -> Self {
        stored.history.append(&mut stored.newer_history);
        stored.history.append(&mut stored.history_of_0_1_3);
        stored.history.sort_by_key(|version| version.number);
        stored
    }

    /// Returns the first release that can read this stored form.
    fn first_release(&self) -> Release {
        self.versions().map(|version| version.spec.first_release()).max().unwrap_or(Release::V0_1_1)
    }
}

/// Only the identity of a purged job's volume matters, which a path can express too.
fn identify_by_path(volume: &mut Volume) {
    volume.path = volume.local_id();
    if let Source::Local { id, .. } = &mut volume.source {
        *id = None;
    }
}

/// For each job, the first release that can read all its records in the log.
#[derive(Debug, Default)]
pub(crate) struct NewerRecords(BTreeMap<String, Release>);

impl NewerRecords {
    pub(crate) fn note(&mut self, name: &str, stored: &Header) {
        let release = stored.first_release();
        self.replace(name, self.0.get(name).map_or(release, |earlier| release.max(*earlier)));
    }

    /// Returns whether the job needed a later release before.
    fn replace(&mut self, name: &str, release: Release) -> bool {
        let before = match release {
            Release::V0_1_1 => self.0.remove(name),
            _ => self.0.insert(name.to_owned(), release),
        };
        before > Some(release)
    }

    /// Returns whether an earlier release could read a job if an entry replaced all others.
    pub(crate) fn are_superseded_by(&mut self, entry: &Entry) -> bool {
        let mut are_superseded = false;
        for record in &entry.0 {
            are_superseded |= match record {
                Record::Job(name, stored) => self.replace(name, stored.first_release()),
                Record::Removed(name) => self.replace(name, Release::V0_1_1),
                Record::Reset | Record::Identity(_) | Record::Instances(..) => false,
            };
        }
        are_superseded
    }
}

impl State {
    /// Returns whether the replayed log has such records that a snapshot would not have.
    pub(crate) fn take_superseded_records(&mut self) -> bool {
        let mut are_superseded = false;
        for name in self.newer_records.0.keys().cloned().collect::<Vec<_>>() {
            let release = self.jobs.get(&name).map(|job| job.header.to_stored().first_release());
            are_superseded |= self.newer_records.replace(&name, release.unwrap_or(Release::V0_1_1));
        }
        are_superseded
    }
}

impl Status {
    /// Returns the form for the API. Released clients refuse an unknown key in `spec`, and would then drain an agent
    /// without regard to any job.
    pub fn with_released_spec(mut self) -> Self {
        let released = self.spec.for_released_clients();
        if released != self.spec {
            self.full_spec = Some(std::mem::replace(&mut self.spec, released));
        }
        self
    }

    /// Reverses [`with_released_spec`](Self::with_released_spec).
    pub fn with_full_spec(mut self) -> Self {
        if let Some(spec) = self.full_spec.take() {
            self.spec = spec;
        }
        self
    }
}

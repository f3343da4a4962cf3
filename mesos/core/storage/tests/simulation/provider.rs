//! A storage provider's model, with its journal and its claims.

use std::collections::BTreeSet;

use mesos_api::ext::v1::{
    ClaimVolumesMessage, StorageProviderExtension, VolumeClaim, VolumeOwner, VolumesClaimedMessage,
};
use mesos_api::resource_provider::ResourceProviderState;
use mesos_api::v1::Resource;
use mesos_resources::Resources;
use mesos_storage::disks::Owner;
use mesos_storage::profiles::{Mapping, Profile};
use mesos_storage::provider::{Input, Model, Settings, Stored, Write};

pub(crate) struct Provider {
    pub(crate) id: &'static str,
    pub(crate) model: Model,
    journal: Vec<ResourceProviderState>,
    extension: StorageProviderExtension,
    /// The latest claims, which the agent sends to each master, and whether the model awaits the response.
    pub(crate) claim: Option<ClaimVolumesMessage>,
    is_awaited: bool,
    requests: u64,
    /// The IDs of the volumes in the latest state update and in the operations that finished since.
    pub(crate) offered: BTreeSet<String>,
}

pub(crate) fn profiles(names: &[&str]) -> Mapping {
    let profile = |name: &&str| ((*name).to_owned(), Profile::new(Default::default(), Default::default()));
    names.iter().map(profile).collect()
}

fn model(id: &str, stored: Stored, seed: u128) -> Model {
    let owner = Owner { id: id.into(), reservations: Vec::new() };
    Model::new(owner, Settings::default(), stored, profiles(&["fs"]), seed)
}

impl Provider {
    pub(crate) fn new(id: &'static str, seed: u128) -> Self {
        Self {
            id,
            model: model(id, Stored::default(), seed),
            journal: Vec::new(),
            extension: StorageProviderExtension::default(),
            claim: None,
            is_awaited: false,
            requests: 0,
            offered: BTreeSet::new(),
        }
    }

    fn stored(&self) -> Stored {
        Stored::replay(self.journal.clone(), self.extension.clone()).unwrap()
    }

    /// Returns the disks in the journal.
    pub(crate) fn disks(&self) -> Resources {
        self.stored().total().clone()
    }

    pub(crate) fn has_pending_calls(&self) -> bool {
        !self.extension.requests.is_empty()
    }

    pub(crate) fn restart(&mut self, seed: u128) {
        (self.model, self.is_awaited) = (model(self.id, self.stored(), seed), false);
    }

    /// Appends to the journal and returns the record.
    pub(crate) fn write(&mut self, write: Write) -> &ResourceProviderState {
        let record = match write {
            Write::Append(record) => record,
            Write::Snapshot(_, record, extension) => {
                (self.journal, self.extension) = (Vec::new(), extension);
                record
            }
        };
        self.journal.push(record);
        self.journal.last().unwrap()
    }

    pub(crate) fn offer(&mut self, disks: &[Resource]) {
        self.offered.extend(disks.iter().filter_map(|disk| disk.disk.as_ref()?.source.as_ref()?.id.clone()));
    }

    pub(crate) fn set_claims(&mut self, claims: Vec<VolumeClaim>, creating: bool) {
        let (id, backend) = (self.id.to_owned(), "shared".to_owned());
        let owner = VolumeOwner { id, backend, claims, creating: Some(creating), ..VolumeOwner::default() };
        self.requests += 1;
        self.claim = Some(ClaimVolumesMessage { request: self.requests, owner: Some(owner) });
        self.is_awaited = true;
    }

    /// Returns the model's input for the master's response, unless it is out of date.
    pub(crate) fn claimed(&mut self, response: VolumesClaimedMessage) -> Option<Input> {
        (response.request == self.requests && std::mem::take(&mut self.is_awaited))
            .then_some(Input::Claimed(response.denials))
    }
}

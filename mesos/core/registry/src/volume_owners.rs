//! The owners of CSI volumes.

use std::sync::Arc;

use mesos_api::ext::v1::{RegistryVolumeOwners, VolumeOwner};
use mesos_api::protobuf;

use crate::Registry;

/// An owner and its encoding, which is cached because most registry writes do not change it.
#[derive(Clone, Debug)]
pub(crate) struct StoredOwner {
    owner: Arc<VolumeOwner>,
    pub(crate) bytes: Arc<[u8]>,
}

impl Registry {
    /// Returns the owners that have claims or are creating volumes.
    pub fn volume_owners(&self) -> impl Iterator<Item = &Arc<VolumeOwner>> {
        self.volume_owners.values().map(|stored| &stored.owner)
    }

    pub(crate) fn update_volume_owners(
        &mut self,
        owners: impl IntoIterator<Item = Arc<VolumeOwner>>,
    ) -> bool {
        let mut is_changed = false;
        for owner in owners {
            if owner.claims.is_empty() && !owner.creating() {
                is_changed |= self.volume_owners.remove(&owner.id).is_some();
            } else if self.volume_owners.get(&owner.id).is_none_or(|stored| stored.owner != owner) {
                let list = RegistryVolumeOwners { volume_owners: vec![VolumeOwner::clone(&owner)] };
                let bytes = protobuf::encode(&list).into();
                self.volume_owners.insert(owner.id.clone(), StoredOwner { owner, bytes });
                is_changed = true;
            }
        }
        is_changed
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Operation;

    #[test]
    fn owners_are_stored_until_they_have_no_claims() {
        let owner = r#"{"id":"o","backend":"b","claims":[{"volume_id":"v","access":"EXCLUSIVE"}]}"#;
        let owner: Arc<VolumeOwner> = Arc::new(mesos_api::json::from_str(owner).unwrap());
        let mut registry = Registry::new();
        for is_changed in [true, false] {
            assert_eq!(registry.apply(Operation::UpdateVolumeOwners(vec![owner.clone()])), Ok(is_changed));
        }
        let mut registry = Registry::decode(&registry.encode()).unwrap();
        assert_eq!(registry.volume_owners().collect::<Vec<_>>(), [&owner]);
        let released = VolumeOwner { claims: Vec::new(), ..VolumeOwner::clone(&owner) };
        assert_eq!(registry.apply(Operation::UpdateVolumeOwners(vec![released.into()])), Ok(true));
        assert_eq!(registry.encode(), Registry::new().encode());
    }
}

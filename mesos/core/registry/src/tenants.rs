//! The owners of frameworks, and the secrets of roles.

use std::collections::BTreeMap;
use std::sync::Arc;

use mesos_api::ext::v1::{FrameworkOwner, RegistryTenants, StoredSecret};
use mesos_api::protobuf;
use mesos_api::v1::FrameworkId;

use crate::Registry;

/// A secret's role and name.
pub type SecretKey = (String, String);

/// Returns the key of a secret.
#[must_use]
pub fn secret_key(secret: &StoredSecret) -> SecretKey {
    (secret.info.role.clone(), secret.info.name.clone())
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Tenants {
    owners: BTreeMap<FrameworkId, String>,
    secrets: BTreeMap<SecretKey, Arc<StoredSecret>>,
}

impl Tenants {
    /// Reads the extension fields of an encoded registry.
    pub(crate) fn decode(registry: &[u8]) -> Result<Self, String> {
        let stored: RegistryTenants =
            protobuf::decode(registry).map_err(|error| protobuf::describe(&error))?;
        let owners = stored.framework_owners.into_iter().map(|owner| (owner.framework_id, owner.principal));
        let secrets = stored.secrets.into_iter().map(|secret| (secret_key(&secret), Arc::new(secret)));
        Ok(Self { owners: owners.collect(), secrets: secrets.collect() })
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        let owner = |(id, principal): (&FrameworkId, &String)| FrameworkOwner {
            framework_id: id.clone(),
            principal: principal.clone(),
        };
        protobuf::encode(&RegistryTenants {
            framework_owners: self.owners.iter().map(owner).collect(),
            secrets: self.secrets.values().map(|secret| StoredSecret::clone(secret)).collect(),
        })
    }

    pub(crate) fn set_owner(&mut self, FrameworkOwner { framework_id, principal }: FrameworkOwner) -> bool {
        self.owners.insert(framework_id, principal.clone()) != Some(principal)
    }

    pub(crate) fn remove_owners(&mut self, frameworks: &[FrameworkId]) -> bool {
        frameworks.iter().filter(|id| self.owners.remove(id).is_some()).count() > 0
    }

    pub(crate) fn set_secret(&mut self, secret: Arc<StoredSecret>) -> bool {
        self.secrets.insert(secret_key(&secret), Arc::clone(&secret)) != Some(secret)
    }

    pub(crate) fn remove_secret(&mut self, key: &SecretKey) -> bool {
        self.secrets.remove(key).is_some()
    }
}

impl Registry {
    /// Returns the principal of each framework that has subscribed with authentication.
    #[must_use]
    pub fn framework_owners(&self) -> &BTreeMap<FrameworkId, String> {
        &self.tenants.owners
    }

    /// Returns the secrets of all roles.
    #[must_use]
    pub fn secrets(&self) -> &BTreeMap<SecretKey, Arc<StoredSecret>> {
        &self.tenants.secrets
    }
}

#[cfg(test)]
mod tests {
    use mesos_api::ext::v1::SecretInfo;

    use super::*;
    use crate::Operation;

    #[test]
    fn owners_and_secrets_are_stored_once_and_leave_no_trace() {
        let id = FrameworkId { value: "f".to_owned() };
        let info = SecretInfo { role: "web".to_owned(), name: "db".to_owned(), ..SecretInfo::default() };
        let secret = Arc::new(StoredSecret { info, encrypted: vec![1, 2] });
        let owner = FrameworkOwner { framework_id: id.clone(), principal: "ann".to_owned() };
        let mut registry = Registry::new();
        for operation in [Operation::SetFrameworkOwner(owner), Operation::SetSecret(Arc::clone(&secret))] {
            assert_eq!(registry.apply(operation.clone()), Ok(true));
            assert_eq!(registry.apply(operation), Ok(false));
        }
        let mut decoded = Registry::decode(&registry.encode()).unwrap();
        assert_eq!(decoded.framework_owners()[&id], "ann");
        assert_eq!(decoded.secrets()[&secret_key(&secret)], secret);
        assert_eq!(decoded.encode(), registry.encode());
        decoded.apply(Operation::RemoveFrameworkOwners(vec![id])).unwrap();
        decoded.apply(Operation::RemoveSecret(secret_key(&secret))).unwrap();
        assert_eq!(decoded.encode(), Registry::new().encode());
    }
}

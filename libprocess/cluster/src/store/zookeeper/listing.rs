//! Reads the entries below a path.

use std::collections::BTreeMap;

use futures::future::try_join_all;
use zookeeper_client::{Client, Error, Stat};

use super::{PERMANENT, store_error};
use crate::store::{Entry, StoreError};

/// What a child of the path has turned out to be.
enum Child {
    Entry(Entry),
    /// The path of another cluster, for example.
    Foreign,
    Removed,
}

/// Returns an entry for each name that the path had at one moment.
///
/// Names and data are read in two steps. A node that is removed in between may have been replaced by one with another
/// name, and the listing must not miss both. So the names are then read again.
pub(super) async fn list(client: &Client, path: &str) -> Result<Vec<Entry>, StoreError> {
    client.sync(path).await.map_err(store_error("list", path))?;
    let mut children = BTreeMap::new();
    loop {
        let names = match client.list_children(path).await {
            Err(Error::NoNode) => Vec::new(),
            outcome => outcome.map_err(store_error("list", path))?,
        };
        let unread: Vec<_> = names.iter().filter(|name| !children.contains_key(*name)).cloned().collect();
        let found = try_join_all(unread.iter().map(|name| read(client, path, name))).await?;
        children.extend(unread.into_iter().zip(found).filter(|(_, child)| !matches!(child, Child::Removed)));
        if names.iter().all(|name| children.contains_key(name)) {
            let entry = |name| match children.remove(name)? {
                Child::Entry(entry) => Some(entry),
                Child::Foreign | Child::Removed => None,
            };
            return Ok(names.iter().filter_map(entry).collect());
        }
    }
}

async fn read(client: &Client, parent: &str, name: &str) -> Result<Child, StoreError> {
    let path = format!("{parent}/{name}");
    let (data, stat) = match client.get_data(&path).await {
        Ok(node) => node,
        Err(Error::NoNode) => return Ok(Child::Removed),
        Err(Error::NoAuth) => return identify_unreadable(client, &path).await,
        Err(error) => return Err(store_error("read", &path)(error)),
    };
    let value = match stat.ephemeral_owner {
        0 if data == PERMANENT => String::new(),
        0 => return Ok(Child::Foreign),
        _ => String::from_utf8_lossy(&data).into_owned(),
    };
    Ok(Child::Entry(Entry {
        name: name.to_owned(),
        value,
        lease: stat.ephemeral_owner.cast_unsigned(),
        revision: stat.czxid.cast_unsigned(),
    }))
}

/// Fails unless the node is certainly no entry: a node that overlooked a claim would serve the same keys.
async fn identify_unreadable(client: &Client, path: &str) -> Result<Child, StoreError> {
    let may_be_entry =
        |stat: &Stat| stat.ephemeral_owner != 0 || usize::try_from(stat.data_length) == Ok(PERMANENT.len());
    match client.check_stat(path).await {
        Ok(None) => Ok(Child::Removed),
        Ok(Some(stat)) if !may_be_entry(&stat) => Ok(Child::Foreign),
        Ok(Some(_)) | Err(Error::NoAuth) => Err(StoreError::Rejected(format!(
            "not authorized to read {path}; give all nodes of the cluster the same credentials, and keep the \
             nodes of other users out of its path"
        ))),
        Err(error) => Err(store_error("read", path)(error)),
    }
}

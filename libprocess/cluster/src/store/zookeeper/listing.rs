//! Reads the entries below a path.

use std::collections::BTreeSet;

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

impl Child {
    fn into_entry(self) -> Option<Entry> {
        match self {
            Self::Entry(entry) => Some(entry),
            Self::Foreign | Self::Removed => None,
        }
    }

    fn may_be_permanent(&self) -> bool {
        matches!(self, Self::Entry(Entry { lease: 0, .. }) | Self::Removed)
    }
}

/// The names below the path at one moment.
#[derive(Default)]
struct Names {
    names: BTreeSet<String>,
    /// No node that had one of these names then has a greater revision.
    revision_max: u64,
}

/// Returns the entries of one moment, apart from leased ones that have been removed since.
///
/// Names and data are read in two steps. A permanent entry that is removed in between has a successor with another
/// name, and the listing must not miss both, so it then starts again. It does not for leased entries, which can
/// change all the time.
pub(super) async fn list(client: &Client, path: &str) -> Result<Vec<Entry>, StoreError> {
    client.sync(path).await.map_err(store_error("list", path))?;
    loop {
        let first = read_names(client, path).await?;
        let children = read_all(client, path, &first.names, first.revision_max).await?;
        if children.iter().any(|child| matches!(child, Child::Removed)) {
            let second = read_names(client, path).await?;
            let added =
                read_all(client, path, second.names.difference(&first.names), second.revision_max).await?;
            if added.iter().any(Child::may_be_permanent) {
                continue;
            }
        }
        return Ok(children.into_iter().filter_map(Child::into_entry).collect());
    }
}

async fn read_names(client: &Client, path: &str) -> Result<Names, StoreError> {
    match client.get_children(path).await {
        Ok((names, stat)) => {
            Ok(Names { names: BTreeSet::from_iter(names), revision_max: stat.pzxid.cast_unsigned() })
        }
        Err(Error::NoNode) => Ok(Names::default()),
        Err(error) => Err(store_error("list", path)(error)),
    }
}

/// An entry above `revision_max` counts as removed. It was created again, after others that the names do not include.
async fn read_all(
    client: &Client,
    path: &str,
    names: impl IntoIterator<Item = &String>,
    revision_max: u64,
) -> Result<Vec<Child>, StoreError> {
    let reads: Vec<_> = names.into_iter().map(|name| read(client, path, name)).collect();
    let as_of_names = |child| match child {
        Child::Entry(entry) if entry.revision > revision_max => Child::Removed,
        child => child,
    };
    Ok(try_join_all(reads).await?.into_iter().map(as_of_names).collect())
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

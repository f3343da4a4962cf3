//! Reads the entries below a path.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures::future::{try_join, try_join_all};
use parking_lot::Mutex;
use zookeeper_client::{Client, Error, Stat};

use super::{PERMANENT, store_error};
use crate::store::{Entry, StoreError};

/// What a child of the path has turned out to be.
#[derive(Clone)]
enum Child {
    Entry(Entry),
    /// The path of another cluster, for example.
    Foreign,
    Removed,
}

impl Child {
    fn entry(&self) -> Option<&Entry> {
        match self {
            Self::Entry(entry) => Some(entry),
            Self::Foreign | Self::Removed => None,
        }
    }

    fn may_be_permanent(&self) -> bool {
        matches!(self, Self::Entry(Entry { lease: 0, .. }) | Self::Removed)
    }
}

/// The children of the path at one moment.
#[derive(Default)]
struct Snapshot {
    children: BTreeMap<String, Child>,
    /// That of the path, if it existed.
    stat: Option<Stat>,
}

impl Snapshot {
    /// Returns whether each name that both have is still the same node. The path's `cversion` counts creations and
    /// removals, so the names that have come and gone must account for all of them.
    fn is_continued_by(&self, names: &BTreeSet<String>, later: &Stat) -> bool {
        let kept = names.iter().filter(|name| self.children.contains_key(*name)).count();
        let changes = (names.len() - kept) + (self.children.len() - kept);
        self.stat.is_some_and(|earlier| {
            earlier.czxid == later.czxid
                && earlier.pzxid <= later.pzxid
                && usize::try_from(later.cversion.wrapping_sub(earlier.cversion)) == Ok(changes)
        })
    }

    /// Takes the next snapshot. Entries never change, so it reads only those that may be new.
    async fn next(&self, client: &Client, path: &str) -> Result<Self, StoreError> {
        // The requests of a session are ordered, so the second need not wait for the response to the first.
        let (names, stat) = match try_join(client.sync(path), client.get_children(path)).await {
            Ok(((), (names, stat))) => (BTreeSet::from_iter(names), stat),
            Err(Error::NoNode) => return Ok(Self::default()),
            Err(error) => return Err(store_error("list", path)(error)),
        };
        let known = self.is_continued_by(&names, &stat).then_some(&self.children);
        let mut children = BTreeMap::new();
        let mut unread = Vec::new();
        for name in names {
            match known.and_then(|known| known.get(&name)) {
                Some(Child::Removed) | None => unread.push(name),
                Some(child) => _ = children.insert(name, child.clone()),
            }
        }
        let found = try_join_all(unread.iter().map(|name| read(client, path, name))).await?;
        let as_of_names = |child| match child {
            // It was created again, perhaps after others that the names do not include.
            Child::Entry(entry) if entry.revision > stat.pzxid.cast_unsigned() => Child::Removed,
            child => child,
        };
        children.extend(unread.into_iter().zip(found.into_iter().map(as_of_names)));
        Ok(Self { children, stat: Some(stat) })
    }

    fn is_complete(&self) -> bool {
        !self.children.values().any(|child| matches!(child, Child::Removed))
    }

    fn may_add_permanent_entry_to(&self, earlier: &Self) -> bool {
        self.children
            .iter()
            .any(|(name, child)| child.may_be_permanent() && !earlier.children.contains_key(name))
    }

    fn entries(&self) -> Vec<Entry> {
        self.children.values().filter_map(Child::entry).cloned().collect()
    }
}

/// Lists a path. While nothing changes, that takes one round trip, however many entries there are.
#[derive(Default)]
pub(super) struct Lister {
    latest: Mutex<Arc<Snapshot>>,
}

impl Lister {
    /// Returns the entries of one moment, apart from leased ones that have been removed since.
    ///
    /// Names and data are read in two steps. A permanent entry that is removed in between has a successor with another
    /// name, and the listing must not miss both. Leased entries can change all the time, so it does not wait for those.
    pub(super) async fn list(&self, client: &Client, path: &str) -> Result<Vec<Entry>, StoreError> {
        let mut snapshot = self.refresh(client, path).await?;
        while !snapshot.is_complete() {
            let later = self.refresh(client, path).await?;
            if !later.is_complete() && !later.may_add_permanent_entry_to(&snapshot) {
                break;
            }
            snapshot = later;
        }
        Ok(snapshot.entries())
    }

    async fn refresh(&self, client: &Client, path: &str) -> Result<Arc<Snapshot>, StoreError> {
        let latest = Arc::clone(&self.latest.lock());
        let next = Arc::new(latest.next(client, path).await?);
        *self.latest.lock() = Arc::clone(&next);
        Ok(next)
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

//! Actors whose state and reminders the library stores.

mod alarms;
mod database;
mod entity;
mod record;
mod row;
mod schema;
mod turn;

use std::sync::{Arc, OnceLock};

use alarms::Alarms;
use database::Database;
use libprocess::{Failure, Node};
pub(crate) use schema::decode_for_watcher;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
pub use turn::Turn;

use crate::shared::Shared;
use crate::state::{Sharing, StateStore};
use crate::{Error, Kind};

/// An actor whose state is loaded before its first request, and saved before each reply.
///
/// Declare it with [`kind!(durable ...)`](crate::kind!). The [guide](crate::guide::durable) has the rules and an
/// example.
#[doc(alias("persistent", "grain state"))]
pub trait Durable: Kind<Context = Turn<Self>> {
    /// What is stored, as JSON. The actor's other fields last only until it stops.
    type State: Serialize + DeserializeOwned + Send + 'static;

    /// The version of [`Durable::State`]. Raise it when you remove or rename a field, or change its meaning.
    const VERSION: u32 = 1;

    /// Returns the state.
    fn state(&mut self) -> &mut Self::State;

    /// Converts a stored state from `version` to the next one. A load calls it for each version from the stored one
    /// up to the one before [`Durable::VERSION`]. By default it changes nothing.
    ///
    /// # Errors
    ///
    /// An error fails the start of the actor, and leaves the stored state as it is.
    fn migrate(_version: u32, _state: &mut Value) -> Result<(), Failure> {
        Ok(())
    }
}

/// What the durable actors of a node share.
pub(crate) struct Storage {
    configured: Option<Arc<dyn StateStore>>,
    sharing: Sharing,
    /// Present once a durable kind is registered.
    database: OnceLock<Arc<Database>>,
    alarms: Alarms,
}

impl Storage {
    pub(crate) fn new(configured: Option<Arc<dyn StateStore>>, sharing: Sharing) -> Self {
        Self { configured, sharing, database: OnceLock::new(), alarms: Alarms::default() }
    }

    /// Chooses the state store, which is opened when the node joins.
    fn prepare(&self, node: &Node) -> Result<(), Error> {
        let missing = |reason: &str| {
            Error::InvalidSetting(format!(
                "a durable kind needs ClusterBuilder::state_store, because {reason}"
            ))
        };
        let store = match &self.configured {
            Some(store) => Arc::clone(store),
            None if self.sharing == Sharing::Members => {
                return Err(missing("the members of a cluster must share one database"));
            }
            None if node.clock().is_test_clock() => {
                return Err(missing("a simulation must not keep its state in a file"));
            }
            None => default_store().ok_or_else(|| missing("the Cargo feature 'sqlite' is off"))?,
        };
        self.database.get_or_init(|| Database::new(node, store));
        Ok(())
    }

    pub(crate) fn close(&self) {
        self.database.get().inspect(|database| database.close());
    }
}

#[cfg(feature = "sqlite")]
fn default_store() -> Option<Arc<dyn StateStore>> {
    Some(Arc::new(crate::state::SqliteStore::new("actors.sqlite")))
}

#[cfg(not(feature = "sqlite"))]
fn default_store() -> Option<Arc<dyn StateStore>> {
    None
}

/// Opens the state store of a node that has durable kinds, and begins to fire their reminders.
pub(crate) async fn open(shared: &Arc<Shared>) -> Result<(), Error> {
    let Some(database) = shared.storage.database.get() else { return Ok(()) };
    let id = database.open(shared.storage.sharing).await?;
    shared.state_store_id.get_or_init(|| id);
    shared.node.run(alarms::run(Arc::clone(shared), Arc::clone(database)));
    Ok(())
}

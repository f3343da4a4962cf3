//! The request with which an agent gets a secret from the master's store.

use serde::{Deserialize, Serialize};

/// The master's route for a [`Lookup`]. The response's body is the value.
pub const RESOLVE_ROUTE: &str = "secrets/resolve";

/// A request for one secret.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Lookup {
    /// The agent that asks.
    pub agent_id: String,
    /// The principal that launches the container.
    pub principal: Option<String>,
    /// The role of the container's resources.
    pub role: String,
    /// The secret's name.
    pub name: String,
}

//! The JSON documents of the pre-v1 endpoints.
//!
//! Each is rendered from a [`View`](crate::view::View), omitting entities that the client may not view.
//! `/state`, and the part that it shares with `/frameworks`, use a
//! [`DocumentBuilder`](crate::document::DocumentBuilder). The others are serialized in one pass.

mod agent;
mod framework;
mod mapping;
mod roles;
mod selection;
mod seq;
mod state;
mod summary;
mod tasks;
mod text;

pub(crate) use agent::Agents;
pub(crate) use framework::frameworks_document;
pub(crate) use roles::Roles;
pub(crate) use selection::Selection;
pub(crate) use state::state;
pub(crate) use summary::Summary;
pub(crate) use tasks::{Order, Tasks};

use serde::Serialize;

/// Serializes a document to JSON.
pub(crate) fn to_vec(document: &impl Serialize) -> Vec<u8> {
    // Cannot fail: the output is in memory and all keys are strings.
    serde_json::to_vec(document).unwrap_or_default()
}

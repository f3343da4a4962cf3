//! The operator API: actions, quota, maintenance, draining, views and events.

pub(crate) mod actions;
pub(crate) mod drain;
pub(crate) mod maintenance;
pub(crate) mod observation;
pub(crate) mod quota;
pub(crate) mod resources;
mod secrets;
mod vacating;
pub(crate) mod view;

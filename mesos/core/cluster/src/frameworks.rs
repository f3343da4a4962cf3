//! Frameworks: subscription, scheduler calls and events, disconnection and teardown.

pub(crate) mod calls;
pub(crate) mod disconnect;
pub(crate) mod event;
pub(crate) mod framework;
pub(crate) mod inventory;
pub(crate) mod owners;
mod restriction;
pub(crate) mod subscribe;
pub(crate) mod teardown;
pub(crate) mod update;

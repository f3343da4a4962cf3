//! Tests of a master through its public interfaces: HTTP and the messages of drivers and agents.

mod access;
mod agents;
mod calls;
mod conditions;
mod election;
mod endpoints;
mod events;
mod fixture;
mod forms;
mod inventory;
mod mesos_agents;
mod metrics;
mod operators;
mod peer;
mod quotas;
mod reads;
mod storage;
mod storm;
mod v0;
mod webui;

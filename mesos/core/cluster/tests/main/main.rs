//! Scenario tests that drive the whole cluster model with a fake allocator, an in-memory registry and a
//! configurable authorizer.

mod agents;
mod bounds;
mod converting;
mod disks;
mod draining;
mod feedback;
mod groups;
mod harness;
mod invariants;
mod killing;
mod launching;
mod limits;
mod losing;
mod maintenance;
mod offers;
mod operators;
mod quotas;
mod reconciling;
mod recovering;
mod returning;
mod storage;
mod subscribing;
mod updating;

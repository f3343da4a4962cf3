//! Scenario tests that drive the whole cluster model with a fake allocator, an in-memory registry and a
//! configurable authorizer.

mod agent_loss;
mod agents;
mod conditions;
mod conversion;
mod disks;
mod drain;
mod feedback;
mod groups;
mod harness;
mod invariants;
mod kill;
mod launch;
mod maintenance;
mod offers;
mod operators;
mod quota_limits;
mod quotas;
mod reconciliation;
mod recovery;
mod reregistration;
mod resize;
mod resource_limits;
mod returning_agents;
mod status_updates;
mod storage;
mod storage_invariants;
mod subscription;
mod tenants;
mod volume_owners;

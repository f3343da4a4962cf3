//! Tests of the job model through its public interface.

mod canaries;
mod discovery;
mod door;
mod drain_lock;
mod editions;
mod file;
mod groups;
mod harness;
mod healthy_tasks;
mod images;
mod late_agents;
mod launch_outages;
mod moves;
mod owners;
mod pending_kills;
mod placement;
mod recovery;
mod room;
mod runs;
mod services;
mod simulation;
mod stored;
mod system;
mod turns;
mod upgrades;
mod volumes;

//! Tests of launching, killing, termination and recovery, written as sequences of inputs and expected
//! effects.

mod corrupt_resources;
mod evacuation;
mod kill;
mod kill_deadline;
mod launch;
mod operations;
mod oversubscription;
mod properties;
mod providers;
mod recovery;
mod reservations;
mod resize;
mod sizes;
mod termination;
mod world;

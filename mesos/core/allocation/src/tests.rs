//! Tests the allocator through its public API of inputs and outputs.

mod capabilities;
mod constraints;
mod differential;
mod examples;
mod explain;
mod fair;
mod filters;
mod limits;
mod maintenance;
mod misbehavior;
mod naive;
mod operations;
mod quota;
mod random;
mod reclaim;
mod support;

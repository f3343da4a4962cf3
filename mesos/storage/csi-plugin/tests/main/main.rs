//! What the specification of CSI asks of a plugin: one test for each call and rule.

mod controller;
mod identity;
mod images;
mod node;
mod snapshots;
mod world;

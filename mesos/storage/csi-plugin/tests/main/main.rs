//! CSI conformance tests, one for each call and rule in the specification.

mod controller;
mod damage;
mod identity;
mod images;
mod node;
mod snapshots;
mod world;
mod writer;

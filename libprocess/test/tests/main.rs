//! Integration tests of the simulation's guarantees.

mod chatter;
mod clocks;
mod crashes;
mod many;
mod network;
mod replay;
mod support;

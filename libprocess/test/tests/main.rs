//! Integration tests of the simulation's guarantees.

mod asks;
mod chatter;
mod clocks;
mod crashes;
mod keyed;
mod many;
mod network;
mod replay;
mod saved_state;
mod support;

//! Tests of launching, killing, termination and recovery, written as sequences of inputs and expected
//! effects.

mod damaged_resources;
mod ending;
mod killing;
mod launching;
mod lending;
mod operations;
mod properties;
mod providers;
mod recovering;
mod reservations;
mod world;

//! The rules about launching, killing, ending and recovering, as lists of inputs and effects.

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

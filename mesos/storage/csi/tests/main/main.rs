//! The client against plugins: one that is well, ones that are not, and one that is none of ours.

mod broken;
mod foreign;
mod volumes;
mod world;

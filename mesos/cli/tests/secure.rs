//! The secure profile, `mesos security`, and the authentication of peers.

mod addresses;
mod commands;
mod doctor;
mod fixture;
mod jobs;
mod matrix;
mod operation;
mod peers;
mod secrets;
mod tasks;

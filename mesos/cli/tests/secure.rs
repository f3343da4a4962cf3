//! The secure profile, `mesos security`, and the authentication of peers.

mod addresses;
mod authority;
mod commands;
mod connections;
mod console;
mod doctor;
mod fixture;
mod jobs;
mod logins;
mod manual;
mod matrix;
mod operation;
mod peers;
mod renewal;
mod secrets;
mod stored;
mod stream;
mod tasks;
mod teams;

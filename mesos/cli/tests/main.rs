//! The built `mesos` command, as its users and their clients meet it: daemons in processes of their own, commands,
//! frameworks and executors over real sockets, in Rust, in Python, and byte by byte.

#![forbid(unsafe_code)]

mod access;
mod checks;
mod clients;
mod cluster;
mod commands;
mod containers;
mod docker;
mod failover;
mod fetching;
mod harness;
mod hostile;
mod lifecycle;
mod logs;
mod modules;
mod observed;
mod partitions;
mod returning;
mod rotation;
mod storage;
mod stored;
mod webui;

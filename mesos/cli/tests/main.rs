//! End-to-end tests of the `mesos` binary. They run daemons as separate processes and drive them with
//! commands, frameworks and executors over real sockets, using Rust clients, Python clients and raw bytes.

#![forbid(unsafe_code)]

mod access;
mod addresses;
mod agent_recovery;
mod checks;
mod clients;
mod closed;
mod cluster;
mod commands;
mod containers;
mod docker;
mod doctor;
mod failover;
mod fetcher;
mod gpus;
mod harness;
mod hostile;
mod isolation;
mod jobs;
mod later_versions;
mod lifecycle;
mod logs;
mod modules;
mod observed;
mod openapi;
mod partitions;
mod rotation;
mod secure;
mod service;
mod storage;
mod stored;
mod webui;

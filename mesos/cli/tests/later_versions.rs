//! Requests that Mesos 1.6 to 1.11 added.

mod frameworks;
mod operators;
mod tasks;

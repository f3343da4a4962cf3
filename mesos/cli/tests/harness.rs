//! The test harness: daemon processes, a raw HTTP client, a framework and Python clients.

mod browser;
mod cluster;
mod command;
mod daemon;
mod driver;
mod events;
mod executor;
mod framework;
mod http;
mod python;
mod scratch;
mod shell;
mod tasks;
mod terminal;
mod wait;
mod watchdog;
mod weights;

use mesos_testing::skip;

pub(crate) use browser::Browser;
pub(crate) use cluster::{Cluster, shared};
pub(crate) use command::{
    Finished, curl, finish, finish_within, mesos, mesos_in_a_session, mesos_on_a_terminal,
    mesos_with_open_files,
};
pub(crate) use daemon::Daemon;
pub(crate) use driver::register_driver;
pub(crate) use events::Events;
pub(crate) use executor::Executor;
pub(crate) use framework::Framework;
pub(crate) use http::{Connection, Response, get, get_json, post, post_json, request, request_bytes};
pub(crate) use python::{descriptors, interpreter, python, transcript};
pub(crate) use scratch::{Scratch, processes_of, resident_bytes};
pub(crate) use shell::Shell;
pub(crate) use tasks::{
    command_task, executor_resources, executor_task, framework_info, launch, launch_group, offer_cpus,
    resources, task_id,
};
pub(crate) use terminal::Terminal;
pub(crate) use wait::{TIMEOUT, until, until_within};
pub(crate) use weights::{set_weight, weighted_roles};

//! Code shared by the master and agent daemons.
//!
//! - [`media`] decodes v1 API calls and encodes their responses, [`streaming`] does the same for the agent's
//!   streaming calls, and [`stream`] keeps a response open for events;
//! - [`check_call!`] checks that a call has its required field;
//! - [`model`] renders the JSON of the v0 endpoints, such as `/state`;
//! - [`files`] serves logs and sandboxes at `/files`, and [`version`] serves `/version`;
//! - [`logging`] initializes logging and lets operators raise the level temporarily; [`requests`] writes the
//!   request and audit logs;
//! - [`monitoring`] describes the metrics and maps them to Prometheus names; [`history`] records recent
//!   values; [`process_metrics`] measures what the operating system gives the daemon;
//! - [`flags`] declares the flags common to both daemons, and [`network`] builds a node from them;
//! - [`background`] runs long work at low priority, and [`service`] reports readiness to systemd;
//! - [`reserve`] keeps space for a full disk;
//! - [`access`] configures authentication and authorization, and [`endpoint`] authorizes access to HTTP
//!   endpoints.

#![forbid(unsafe_code)]
#![allow(clippy::result_large_err, reason = "the error is the HTTP response, and requests are infrequent")]

pub mod access;
pub mod background;
mod call;
pub mod endpoint;
pub mod files;
pub mod flags;
pub mod history;
pub mod logging;
pub mod media;
pub mod model;
pub mod monitoring;
pub mod network;
pub mod operations;
mod os;
pub mod process_metrics;
pub mod requests;
pub mod reserve;
pub mod security;
pub mod service;
pub mod stream;
pub mod streaming;
pub mod version;
pub mod webui;

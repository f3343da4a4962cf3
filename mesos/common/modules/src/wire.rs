//! Package `mesos.ext.modules.v1`: what modules are asked, and answer.
//!
//! `proto/mesos/ext/modules/v1/modules.proto` is the same for other languages.

#![allow(missing_docs, unreachable_pub, rustdoc::all, clippy::all)]

include!(concat!(env!("OUT_DIR"), "/mesos.ext.modules.v1.rs"));

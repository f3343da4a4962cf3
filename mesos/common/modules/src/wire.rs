//! The `mesos.ext.modules.v1` package: the services and messages of the module API.
//!
//! For other languages, generate bindings from `proto/mesos/ext/modules/v1/modules.proto`.

#![allow(missing_docs, unreachable_pub, rustdoc::all, clippy::all)]

include!(concat!(env!("OUT_DIR"), "/mesos.ext.modules.v1.rs"));

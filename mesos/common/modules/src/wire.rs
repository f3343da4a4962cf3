//! The `mesos.ext.modules.v1` package: the services and messages of the module API.
//!
//! For other languages, generate bindings from the files that `mesos api protos` writes.

#![allow(missing_docs, unreachable_pub, rustdoc::all, clippy::all)]

include!("../generated/mesos.ext.modules.v1.rs");

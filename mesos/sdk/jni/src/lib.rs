//! `libmesos.so`: the native methods of the Apache Mesos jars, versions 1.4 to 1.11.
//!
//! Each module converts the arguments of some Java classes and calls an ordinary Rust library. Messages cross as
//! bytes and no class of protobuf is named, so shaded jars work too.

mod callbacks;
mod convert;
mod executor;
mod handles;
mod jvm;
mod local;
mod log;
mod members;
mod native;
mod runtime;
mod scheduler;
mod state;
mod v1;

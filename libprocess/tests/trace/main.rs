//! Tests of message tracing. This is a separate test binary because the subscriber is global.

#![cfg(feature = "remote")]

mod actors;
mod machines;
mod requests;
mod support;

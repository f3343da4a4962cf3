//! gRPC clients and servers.
//!
//! The `libprocess-grpc` crate, in the directory `libprocess/grpc`, connects actors to clients and services that tonic
//! generates. Its guide, `libprocess_grpc::guide`, has tested examples of each of these:
//!
//! | To | Use |
//! |---|---|
//! | call a service, with a deadline on the node's clock | `Channel`, `CallOptions` |
//! | serve requests from an actor | `ServerBuilder` |
//! | read a stream of responses | `run_streaming` |
//! | pass on a deadline and a trace context | `CallOptions::from_request` |
//! | set any option of tonic's `Endpoint` or `Server` | `Channel::configure`, `ServerBuilder::configure` |
//! | add tower middleware to a server | `ServerBuilder::layer` |
//! | test against a stand-in in a [simulation](super::simulation) | `ServerBuilder::in_memory` |
//!
//! `examples/actors/grpc_service.rs` is a complete client and server. To open both guides, run
//! `cargo doc --open -p libprocess -p libprocess-grpc`.

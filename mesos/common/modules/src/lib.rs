//! Extension points of the master and agent, the built-in modules, and gRPC modules written in any language.
//!
//! Each extension point is a trait with the same name as in Mesos: [`SecretResolver`], [`Hook`],
//! [`Isolator`], [`ContainerLogger`], [`DiskProfileAdaptor`], [`ResourceEstimator`], [`QosController`],
//! [`Allocator`], [`Authenticator`] and [`Authorizer`]; [`ObjectAuthorizer`] is an addition. A [`Module`] in another
//! process is called through the same traits.
//! An application that embeds an agent can therefore supply an implementation directly, without
//! gRPC ([`Extensions`]), and the same implementation can run as a standalone module ([`serve`]).
//!
//! A module written in Rust:
//!
//! ```no_run
//! use std::error::Error;
//!
//! use libprocess_grpc::Server;
//! use mesos_modules::wire::{GetInfoRequest, GetInfoResponse, ResolveSecretRequest, ResolveSecretResponse};
//! use mesos_modules::{Module, ModuleServer, Request, Response, SecretResolver, SecretResolverServer, Status};
//!
//! struct SecretStore;
//!
//! #[mesos_modules::async_trait]
//! impl Module for SecretStore {
//!     async fn get_info(&self, _: Request<GetInfoRequest>) -> Result<Response<GetInfoResponse>, Status> {
//!         let services = vec!["SecretResolver".to_owned()];
//!         Ok(Response::new(GetInfoResponse { name: "safe".into(), version: "1.0".into(), services }))
//!     }
//! }
//!
//! #[mesos_modules::async_trait]
//! impl SecretResolver for SecretStore {
//!     async fn resolve_secret(
//!         &self,
//!         request: Request<ResolveSecretRequest>,
//!     ) -> Result<Response<ResolveSecretResponse>, Status> {
//!         let reference = request.into_inner().secret.and_then(|secret| secret.reference).unwrap_or_default();
//!         match reference.name.as_str() {
//!             "password" => Ok(Response::new(ResolveSecretResponse { value: b"12345".to_vec() })),
//!             name => Err(Status::not_found(format!("secret '{name}' not found"))),
//!         }
//!     }
//! }
//!
//! #[tokio::main]
//! async fn main() -> Result<(), Box<dyn Error>> {
//!     let server = Server::builder()
//!         .add_service(ModuleServer::new(SecretStore))
//!         .add_service(SecretResolverServer::new(SecretStore));
//!     Ok(mesos_modules::serve(server).await?)
//! }
//! ```

#![forbid(unsafe_code)]

mod access;
mod catalogue;
pub mod check;
mod error;
mod extension;
mod extensions;
mod fixed;
mod flags;
mod health_checks;
mod hooks;
mod load;
mod master;
mod object_authorizer;
mod os;
mod program;
mod remote;
mod requester;
mod secrets;
mod server;
mod stderr;
pub mod wire;

pub use access::AccessModules;
pub use catalogue::Catalogue;
pub use error::ModuleError;
pub use extension::{CallError, Extension, OnFailure};
pub use extensions::{Extensions, OtherFlags, Oversubscription};
pub use fixed::FixedResourceEstimator;
pub use flags::{ListedFlags, ModuleFlags, ModuleList};
pub use hooks::Hooks;
pub use load::LoadQosController;
pub use master::{MasterExtensions, MasterFlags};
pub use requester::Requester;
pub use secrets::Secrets;
pub use server::{ENDPOINT_VARIABLE, PARAMETERS_VARIABLE, ServeError, serve};
pub use tonic::{Code, Request, Response, Status, async_trait};
pub use wire::allocator_server::{Allocator, AllocatorServer};
pub use wire::authenticator_server::{Authenticator, AuthenticatorServer};
pub use wire::authorizer_server::{Authorizer, AuthorizerServer};
pub use wire::container_logger_server::{ContainerLogger, ContainerLoggerServer};
pub use wire::disk_profile_adaptor_server::{DiskProfileAdaptor, DiskProfileAdaptorServer};
pub use wire::hook_server::{Hook, HookServer};
pub use wire::isolator_server::{Isolator, IsolatorServer};
pub use wire::module_server::{Module, ModuleServer};
pub use wire::object_authorizer_server::{ObjectAuthorizer, ObjectAuthorizerServer};
pub use wire::qos_controller_server::{QosController, QosControllerServer};
pub use wire::resource_estimator_server::{ResourceEstimator, ResourceEstimatorServer};
pub use wire::secret_resolver_server::{SecretResolver, SecretResolverServer};

/// Returns the serialized `FileDescriptorSet` of [`wire`]. Its imports are in `mesos_api::descriptors`;
/// concatenate the two to get a complete set.
#[must_use]
pub fn descriptors() -> &'static [u8] {
    include_bytes!("../generated/descriptors.bin")
}

/// Returns the import path and the text of the `.proto` file of [`wire`].
#[must_use]
pub fn proto_file() -> (&'static str, &'static str) {
    ("mesos/ext/modules/v1/modules.proto", include_str!("../proto/mesos/ext/modules/v1/modules.proto"))
}

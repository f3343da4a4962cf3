//! A secret resolver module for agents: it resolves the secrets that tasks reference by name. `module.py` is
//! a similar module in Python.
//!
//! ```text
//! cargo run --example module        # load and call the module as an agent would
//! ```
//!
//! To use it on an agent, pass `--secret_resolver=safe --modules=...` and set the `command` parameter to the
//! path of this program.

use std::collections::BTreeMap;
use std::error::Error;

use libprocess::Node;
use libprocess_grpc::Server;
use mesos_api::v1::CommandInfo;
use mesos_modules::wire::{GetInfoRequest, GetInfoResponse, ResolveSecretRequest, ResolveSecretResponse};
use mesos_modules::{
    Catalogue, ENDPOINT_VARIABLE, Extensions, ListedFlags, Module, ModuleFlags, ModuleList, ModuleServer,
    OtherFlags, PARAMETERS_VARIABLE, Request, Response, SecretResolver, SecretResolverServer, Status,
};
use serde_json::json;

/// Secrets by name, taken from the module's parameters.
#[derive(Clone)]
struct SecretStore(BTreeMap<String, String>);

#[mesos_modules::async_trait]
impl Module for SecretStore {
    async fn get_info(&self, _: Request<GetInfoRequest>) -> Result<Response<GetInfoResponse>, Status> {
        let services = vec!["SecretResolver".to_owned()];
        Ok(Response::new(GetInfoResponse { name: "safe".into(), version: "1.0".into(), services }))
    }
}

#[mesos_modules::async_trait]
impl SecretResolver for SecretStore {
    async fn resolve_secret(
        &self,
        request: Request<ResolveSecretRequest>,
    ) -> Result<Response<ResolveSecretResponse>, Status> {
        let name = request.into_inner().secret.and_then(|secret| secret.reference).unwrap_or_default().name;
        let value =
            self.0.get(&name).ok_or_else(|| Status::not_found(format!("secret '{name}' not found")))?;
        Ok(Response::new(ResolveSecretResponse { value: value.clone().into_bytes() }))
    }
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    if std::env::var_os(ENDPOINT_VARIABLE).is_none() {
        return run_demo().await;
    }
    let safe = SecretStore(serde_json::from_str(&std::env::var(PARAMETERS_VARIABLE)?)?);
    let server = Server::builder()
        .add_service(ModuleServer::new(safe.clone()))
        .add_service(SecretResolverServer::new(safe));
    Ok(mesos_modules::serve(server).await?)
}

/// Loads the module and resolves two secrets, as an agent would.
async fn run_demo() -> Result<(), Box<dyn Error>> {
    let program = std::env::current_exe()?.display().to_string();
    let parameters = json!([{ "key": "command", "value": format!("exec '{program}'") }, { "key": "db", "value": "12345" }]);
    let flags = ModuleFlags {
        listed: ListedFlags {
            modules: Some(ModuleList(
                json!({ "libraries": [{ "modules": [{ "name": "safe", "parameters": parameters }] }] }),
            )),
            ..ListedFlags::default()
        },
        secret_resolver: Some("safe".to_owned()),
        ..ModuleFlags::default()
    };
    let node = Node::builder().start().await?;
    let extensions =
        Extensions::load(&node, &flags, OtherFlags::default(), &Catalogue::read(&flags.listed, &[])?).await?;
    let secrets = extensions.secrets.ok_or("no secret resolver was loaded")?;
    for name in ["db", "mail"] {
        let secret = json!({ "type": "REFERENCE", "reference": { "name": name } });
        let variables = json!([{ "name": "PASSWORD", "type": "SECRET", "secret": secret }]);
        let command = json!({ "environment": { "variables": variables } }).to_string();
        let mut command: CommandInfo = mesos_api::json::from_str(&command)?;
        match secrets.resolve(&mut command, None).await {
            Ok(()) => println!("{}", mesos_api::json::to_string(&command)),
            Err(reason) => println!("{reason}"),
        }
    }
    drop(secrets);
    node.shutdown().await;
    Ok(())
}

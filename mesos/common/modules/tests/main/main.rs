//! Tests of launching, calling and restarting modules as an agent does.

mod retries;

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;
use libprocess_grpc::Server;
use mesos_api::v1::{AgentInfo, CommandInfo, ExecutorInfo, FrameworkInfo, TaskInfo};
use mesos_modules::wire::{GetInfoRequest, GetInfoResponse, ResolveSecretRequest, ResolveSecretResponse};
use mesos_modules::{
    Catalogue, Extensions, ListedFlags, Module, ModuleFlags, ModuleList, ModuleServer, OtherFlags, Request,
    Response, SecretResolver, SecretResolverServer, Status,
};
use mesos_testing::{Leftovers, processes_with};
use serde_json::{Value, json};

/// An upper limit on the time that a module program takes to exit.
const EXIT_TIMEOUT: Duration = Duration::from_secs(30);

fn listed(name: &str, parameters: &[(&str, &str)]) -> Value {
    let parameters: Vec<_> =
        parameters.iter().map(|(key, value)| json!({ "key": key, "value": value })).collect();
    json!({ "libraries": [{ "modules": [{ "name": name, "parameters": parameters }] }] })
}

/// Returns flags that list these modules.
fn all(modules: Value) -> ListedFlags {
    ListedFlags { modules: Some(ModuleList(modules)), ..ListedFlags::default() }
}

async fn load(node: &Node, flags: &ModuleFlags) -> Result<Extensions, String> {
    let catalogue = Catalogue::read(&flags.listed, &[]).map_err(|error| error.to_string())?;
    Extensions::load(node, flags, OtherFlags::default(), &catalogue).await.map_err(|error| error.to_string())
}

/// Returns a command with an environment variable that references a secret.
fn command(secret: &str) -> CommandInfo {
    let secret = json!({ "type": "REFERENCE", "reference": { "name": secret } });
    let variable = json!({ "name": "PASSWORD", "type": "SECRET", "secret": secret });
    let command = json!({ "environment": { "variables": [variable] } });
    mesos_api::json::from_str(&command.to_string()).unwrap()
}

async fn resolved(extensions: &Extensions, secret: &str) -> Result<Vec<u8>, String> {
    let mut command = command(secret);
    extensions.secrets.as_ref().unwrap().resolve(&mut command, None).await?;
    let variable = command.environment.unwrap().variables.remove(0);
    Ok(variable.secret.unwrap().value.unwrap().data.to_vec())
}

async fn until_gone(text: &str) {
    let gone = async {
        while !processes_with(text).is_empty() {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::time::timeout(EXIT_TIMEOUT, gone).await.expect("the module program did not exit");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn python_module_is_launched_called_and_restarted() {
    let Some(python) = std::env::var("MESOS_TEST_PYTHON").ok().filter(|path| !path.is_empty()) else {
        return mesos_testing::skip("MESOS_TEST_PYTHON is not set");
    };
    let directory = tempfile::tempdir().unwrap();
    let descriptors = directory.path().join("mesos.pb");
    std::fs::write(&descriptors, [mesos_api::descriptors(), mesos_modules::descriptors()].concat()).unwrap();
    let mark = descriptors.display().to_string();
    let _guard = Leftovers(mark.clone());
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../examples/module.py");
    let command = format!("exec {python} -B {} {mark}", script.display());
    let parameters =
        [("command", &*command), ("deadline", "30secs"), ("team", "search"), ("secret.db", "12345")];
    let flags = ModuleFlags {
        listed: all(listed("example", &parameters)),
        hooks: Some("example".into()),
        secret_resolver: Some("example".into()),
        ..ModuleFlags::default()
    };
    let node = Node::builder().start().await.unwrap();
    let extensions = load(&node, &flags).await.unwrap();

    assert_eq!(resolved(&extensions, "db").await.unwrap(), b"12345");
    let unknown = resolved(&extensions, "mail").await.unwrap_err();
    assert_eq!(unknown, "module 'example' failed to resolve secret 'mail': there is no 'mail'");
    let task = TaskInfo { task_id: "t".into(), ..TaskInfo::default() };
    let framework = FrameworkInfo::default();
    let labels = extensions.hooks.decorate_tasks(&[task], &framework, &AgentInfo::default()).await.unwrap();
    assert_eq!((labels["t"].labels[0].key.as_str(), labels["t"].labels[0].value()), ("team", "search"));
    let executor = ExecutorInfo::default();
    let variables = extensions.hooks.decorate_executor(&executor, &framework).await.unwrap();
    assert_eq!((variables[0].name.as_str(), variables[0].value()), ("TEAM", "search"));

    // Kill the program. Its replacement must receive the same parameters.
    let first = processes_with(&mark);
    assert_eq!(first.len(), 1, "one program for all services");
    drop(Leftovers(mark.clone()));
    // This call may still reach the process that is being killed.
    let _ = resolved(&extensions, "db").await;
    assert_eq!(resolved(&extensions, "db").await.unwrap(), b"12345");
    assert_ne!(processes_with(&mark), first);

    drop(extensions);
    until_gone(&mark).await;
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hung_program_is_killed_and_restarted() {
    let Some(python) = std::env::var("MESOS_TEST_PYTHON").ok().filter(|path| !path.is_empty()) else {
        return mesos_testing::skip("MESOS_TEST_PYTHON is not set");
    };
    let directory = tempfile::tempdir().unwrap();
    let descriptors = directory.path().join("mesos.pb");
    std::fs::write(&descriptors, [mesos_api::descriptors(), mesos_modules::descriptors()].concat()).unwrap();
    let mark = descriptors.display().to_string();
    let _guard = Leftovers(mark.clone());
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../examples/module.py");
    let command = format!("exec {python} -B {} {mark}", script.display());
    let listed = all(listed("example", &[("command", &command), ("deadline", "500ms"), ("secret.db", "1")]));
    let flags = ModuleFlags { listed, secret_resolver: Some("example".into()), ..ModuleFlags::default() };
    let node = Node::builder().start().await.unwrap();
    let extensions = load(&node, &flags).await.unwrap();

    let first = processes_with(&mark);
    let stop = format!("kill -STOP {}", first[0]);
    assert!(std::process::Command::new("/bin/sh").args(["-c", &stop]).status().unwrap().success());
    let replaced = async {
        while resolved(&extensions, "db").await.is_err() || processes_with(&mark) == first {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::time::timeout(2 * EXIT_TIMEOUT, replaced).await.expect("a restarted program should respond");
    assert_eq!(processes_with(&mark).len(), 1);
    drop(extensions);
    until_gone(&mark).await;
    node.shutdown().await;
}

struct Vault;

#[mesos_modules::async_trait]
impl Module for Vault {
    async fn get_info(&self, _: Request<GetInfoRequest>) -> Result<Response<GetInfoResponse>, Status> {
        let services = vec!["SecretResolver".to_owned()];
        Ok(Response::new(GetInfoResponse { name: "safe".into(), version: "1".into(), services }))
    }
}

#[mesos_modules::async_trait]
impl SecretResolver for Vault {
    async fn resolve_secret(
        &self,
        request: Request<ResolveSecretRequest>,
    ) -> Result<Response<ResolveSecretResponse>, Status> {
        let name = request.into_inner().secret.and_then(|secret| secret.reference).unwrap_or_default().name;
        if name == "sealed" {
            return Err(Status::unavailable("the vault is sealed"));
        }
        if name == "slow" {
            std::future::pending::<()>().await;
        }
        Ok(Response::new(ResolveSecretResponse { value: name.into_bytes() }))
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_call_times_out_and_missing_service_is_rejected() {
    let node = Node::builder().start().await.unwrap();
    let server =
        Server::builder().add_service(ModuleServer::new(Vault)).add_service(SecretResolverServer::new(Vault));
    let server = server.bind(([127, 0, 0, 1], 0).into(), &node).await.unwrap();
    let endpoint = server.address().unwrap().to_string();
    let listed = all(listed("safe", &[("endpoint", &endpoint), ("deadline", "100ms")]));
    let flags = ModuleFlags { listed, secret_resolver: Some("safe".into()), ..ModuleFlags::default() };
    let extensions = load(&node, &flags).await.unwrap();
    assert_eq!(resolved(&extensions, "db").await.unwrap(), b"db");
    let error = resolved(&extensions, "slow").await.unwrap_err();
    assert!(error.contains("deadline"), "{error}");

    let hook = ModuleFlags { hooks: Some("safe".into()), ..flags.clone() };
    assert_eq!(
        load(&node, &hook).await.unwrap_err(),
        "module 'safe' does not implement Hook; it implements: SecretResolver"
    );
    let unknown = ModuleFlags { hooks: Some("other".into()), ..flags };
    assert_eq!(load(&node, &unknown).await.unwrap_err(), "unknown module 'other': --modules lists safe");
    server.shutdown().await;
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn in_process_extension_works_without_grpc() {
    let secrets = mesos_modules::Secrets::new("safe", Arc::new(Vault));
    let extensions = Extensions { secrets: Some(secrets), ..Extensions::default() };
    assert_eq!(resolved(&extensions, "db").await.unwrap(), b"db");
}

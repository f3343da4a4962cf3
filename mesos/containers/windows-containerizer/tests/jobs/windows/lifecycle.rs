use std::net::TcpStream;

use mesos_containerizer_api::ExitStatus::Exited;
use mesos_containerizer_api::{AttachError, ContainerClass, ContainerConfig, Output, Signal, Volume};

use super::fixture::{Fixture, id, json, probe, shell};

fn is_listening(port: &str) -> bool {
    TcpStream::connect(format!("127.0.0.1:{port}")).is_ok()
}

/// A process leaves its job slightly before its sockets are closed.
async fn assert_closes(port: &str) {
    let closed = async {
        while is_listening(port) {
            tokio::time::sleep(std::time::Duration::from_millis(10)).await;
        }
    };
    assert_eq!(tokio::time::timeout(std::time::Duration::from_secs(60), closed).await, Ok(()));
}

async fn with_parent() -> Fixture {
    let f = Fixture::new().await;
    f.launch("a", probe(&["parent", "serve", "0"])).await;
    f
}

pub(super) async fn destroy_kills_descendants_and_nested_containers() {
    let f = with_parent().await;
    f.launch("a.b:1", probe(&["parent", "serve", "0"])).await;
    let ports = [f.read("port").await, f.read("containers/b@3a1/port").await];
    assert!(ports.iter().all(|port| is_listening(port)));
    let usage = f.jobs.usage(&id("a")).await.unwrap();
    assert!(usage.processes() >= 4 && usage.mem_total_bytes() > 1 << 20, "{usage:?}");
    let nested = f.jobs.wait(&id("a.b:1"));
    assert_eq!(f.jobs.destroy(&id("a")).await.unwrap().unwrap().status, Some(9));
    assert_eq!(nested.await.unwrap().unwrap().status, Some(9));
    assert_eq!(f.jobs.containers().await, Ok(vec![]));
    tokio::join!(assert_closes(&ports[0]), assert_closes(&ports[1]));
}

pub(super) async fn exit_of_the_command_kills_its_orphans() {
    let f = Fixture::new().await;
    assert_eq!(f.run(probe(&["orphan", "serve", "0"])).await.0, Exited(0));
    assert_closes(&f.read("port").await).await;
}

pub(super) async fn sigterm_is_ctrl_c() {
    let f = with_parent().await;
    f.launch("a.b", probe(&["parent", "trap", "exit"])).await;
    f.read("containers/b/stdout").await;
    let error = f.jobs.kill(&id("a.b"), "HUP".parse().unwrap()).await.unwrap_err();
    assert!(error.to_string().contains("SIGHUP is not supported"), "{error}");
    assert_eq!(f.jobs.kill(&id("a.b"), Signal::SIGTERM).await, Ok(true));
    f.wait("a.b").await;
    assert_eq!(f.read("containers/b/stdout").await, "ready\ninterrupted\n");
    assert!(is_listening(&f.read("port").await), "the parent must not be interrupted");
    f.jobs.remove(&id("a.b")).await.unwrap();
    assert!(!f.path("containers/b").exists());
}

pub(super) async fn contract_of_all_containerizers_holds() {
    let f = Fixture::new().await;
    super::contract::check(&*f.jobs, &f.path(""), &probe(&["serve", "0"])).await;
}

pub(super) async fn destroy_cancels_a_fetch() {
    let (f, server) = (Fixture::new().await, tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap());
    let command = json(&format!(
        r#"{{"value": "exit", "uris": [{{"value": "http://{}/a"}}]}}"#,
        server.local_addr().unwrap()
    ));
    let launched = f.jobs.launch(&id("a"), f.config(command));
    let _silent = server.accept().await.unwrap();
    assert_eq!(f.jobs.destroy(&id("a")).await.unwrap().unwrap().status, None);
    assert!(launched.await.unwrap_err().to_string().contains("destroyed"));
}

async fn with_session(arguments: &[&str]) -> Fixture {
    let f = with_parent().await;
    let config =
        ContainerConfig { session: true, class: ContainerClass::Debug, ..f.config(probe(arguments)) };
    f.jobs.launch(&id("a.b"), config).await.unwrap();
    f
}

pub(super) async fn session_relays_input_and_output() {
    let f = with_session(&["cat"]).await;
    let attachment = f.jobs.attach(&id("a.b")).await.unwrap();
    let (mut input, mut output) = (attachment.input().await.unwrap(), attachment.output().await.unwrap());
    assert!(matches!(attachment.input().await, Err(AttachError::Busy)));
    let (sent, mut received): (Vec<u8>, _) = ((0..=255).cycle().take(1 << 20).collect(), Vec::new());
    let write = async { input.write(&sent).await.and(input.close().await).unwrap() };
    let read = async {
        while let Some(Output::Stdout(data)) = output.next().await.unwrap() {
            received.extend(data);
        }
    };
    tokio::join!(write, read);
    assert!(received == sent);
    assert_eq!(f.wait("a.b").await, Exited(0));
}

pub(super) async fn unread_session_can_be_destroyed() {
    let f = with_session(&["print", "10000000"]).await;
    f.read("containers/b/stdout").await;
    assert_eq!(f.jobs.destroy(&id("a.b")).await.unwrap().unwrap().status, Some(9));
}

pub(super) async fn volume_is_linked_and_survives_the_sandbox() {
    let (f, volume) = (Fixture::new().await, tempfile::tempdir().unwrap());
    let volumes = [Volume { path: "data".into(), directory: volume.path().into() }].into();
    let config = ContainerConfig { volumes, standalone: true, ..f.config(shell(r"echo a> data\file")) };
    f.jobs.launch(&id("a"), config).await.unwrap();
    assert_eq!(f.wait("a").await, Exited(0));
    f.jobs.remove(&id("a")).await.unwrap();
    assert!(volume.path().join("file").exists() && !f.path("").exists());
}

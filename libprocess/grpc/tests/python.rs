//! Both directions against Python's grpcio. These tests need an interpreter that has it in `MESOS_TEST_PYTHON`.

use std::process::Stdio;
use std::time::Duration;

use libprocess::Node;
use libprocess_grpc::{Channel, Code, Runtime, Server};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::process::{Child, ChildStdout, Command};

use crate::echo::{Echo, chat, check_all_kinds, say};
use crate::tonic_features::{patient, serve};

fn python(arguments: &[&str]) -> Option<(Child, Lines<BufReader<ChildStdout>>)> {
    let Some(interpreter) = std::env::var_os("MESOS_TEST_PYTHON") else {
        eprintln!("skipped: MESOS_TEST_PYTHON is not set");
        return None;
    };
    let mut command = Command::new(interpreter);
    command.args(["-B", concat!(env!("CARGO_MANIFEST_DIR"), "/tests/grpcio.py")]).args(arguments);
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true).spawn().unwrap();
    let lines = BufReader::new(child.stdout.take().unwrap()).lines();
    Some((child, lines))
}

#[tokio::test]
async fn client_calls_a_grpcio_server() {
    let Some((mut server, mut output)) = python(&["serve"]) else { return };
    let channel = Channel::new(&format!("127.0.0.1:{}", output.next_line().await.unwrap().unwrap())).unwrap();
    let runtime = Runtime::new(&Node::builder().local_only().start().await.unwrap());
    check_all_kinds(&runtime, &channel).await;
    assert_eq!(say(&runtime, &channel, "deadline", patient()).await.as_deref(), Ok("True"));
    assert_eq!(say(&runtime, &channel, "header:absent", patient()).await, Err(Code::NotFound));

    let (_sender, mut replies) = chat(&runtime, &channel).await;
    server.kill().await.unwrap();
    assert_eq!(replies.message().await.unwrap_err().code(), Code::Unavailable);
}

#[tokio::test]
async fn grpcio_client_calls_a_server() {
    let served = serve(Server::builder().add_service(Echo)).await;
    let address = served.server.address().unwrap().to_string();
    let Some((mut client, mut output)) = python(&["call", &address]) else { return };
    client.stdin.as_mut().unwrap().write_all(b"hello\n").await.unwrap();
    assert_eq!(output.next_line().await.unwrap().as_deref(), Some("streaming hello"));
    served.server.shutdown_within(Duration::ZERO).await;
    assert_eq!(output.next_line().await.unwrap().as_deref(), Some("UNAVAILABLE"));
}

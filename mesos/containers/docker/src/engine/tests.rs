//! Tests against mock engines that hang, send malformed data, or replay responses of Docker 20.10
//! (`recorded/`).

use futures::{FutureExt, TryFutureExt};
use mesos_api::json::to_value;
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{UnixListener, UnixStream};
use tokio::sync::mpsc;

use super::*;
use crate::translate::responses;

const INSPECTED: &str = include_str!("recorded/inspect.json");

/// Starts a mock engine that sends the same response to every request, then passes the connection to `then`.
fn serve<F>(response: &str, then: impl Fn(UnixStream) -> F + Send + 'static) -> (Engine, TempDir)
where
    F: Future<Output = ()> + Send + 'static,
{
    let directory = tempfile::tempdir().unwrap();
    let socket = directory.path().join("socket");
    let (listener, response) = (UnixListener::bind(&socket).unwrap(), response.to_owned());
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            let _ = stream.read(&mut [0; 4096]).await;
            let _ = stream.write_all(response.as_bytes()).await;
            tokio::spawn(then(stream));
        }
    });
    let engine = Engine::new(socket, Duration::from_secs(600));
    *engine.negotiated() = Some(ApiVersion(1, 41));
    (engine, directory)
}

fn responding(code: u16, body: &str) -> (Engine, TempDir) {
    serve(&format!("HTTP/1.1 {code} X\r\nContent-Length: {}\r\n\r\n{body}", body.len()), |_| async {})
}

/// Makes every engine call, asserts that each fails, and returns the causes.
async fn causes(engine: &Engine) -> Vec<Cause> {
    let calls = [
        engine.check_version().boxed(),
        engine.image("i").map_ok(drop).boxed(),
        engine.info().map_ok(drop).boxed(),
        engine.pull("i", None, engine.timeout).boxed(),
        engine.create("c", Default::default()).boxed(),
        engine.attach("c").map_ok(drop).boxed(),
        engine.start("c").boxed(),
        engine.inspect("c").map_ok(drop).boxed(),
        engine.wait("c").map_ok(drop).boxed(),
        engine.signal("c", "SIGKILL").boxed(),
        engine.stop("c", Duration::ZERO).boxed(),
        engine.remove("c").boxed(),
        engine.update("c", Default::default()).boxed(),
        engine.stats("c").map_ok(drop).boxed(),
        engine.list(String::new()).map_ok(drop).boxed(),
        engine.exec("c", Default::default()).map_ok(drop).boxed(),
        engine.inspect_exec("e").map_ok(drop).boxed(),
    ];
    futures::future::join_all(calls).await.into_iter().map(|response| response.unwrap_err().cause).collect()
}

#[tokio::test]
async fn every_call_times_out_on_a_hung_engine_and_closes_its_connection() {
    for beginning in ["", "HTTP/1.1 200", "HTTP/1.1 500 X\r\nContent-Length: 9\r\n\r\n{"] {
        let (sender, mut closed) = mpsc::unbounded_channel();
        let (mut engine, _directory) = serve(beginning, move |mut stream| {
            let sender = sender.clone();
            async move {
                let _ = stream.read_to_end(&mut Vec::new()).await;
                sender.send(()).unwrap();
            }
        });
        engine.timeout = Duration::from_millis(100);
        for cause in causes(&engine).await {
            assert_eq!(cause, Cause::TimedOut(engine.timeout));
            tokio::time::timeout(Duration::from_secs(60), closed.recv()).await.unwrap();
        }
    }
}

#[tokio::test]
async fn malformed_response_is_an_error() {
    for response in ["", "\0\u{1}\u{2}\r\n\r\n", "HTTP/1.1 500 X\r\nTransfer-Encoding: chunked\r\n\r\nzz"] {
        for cause in causes(&serve(response, |_| async {}).0).await {
            assert!(matches!(cause, Cause::Transport(_)), "{response:?}: {cause}");
        }
    }
    for body in ["", "<html>", "7\n", r#"{"State":"#, &"[".repeat(10_000)] {
        let (engine, _directory) = responding(200, body);
        assert!(engine.inspect("c").await.is_err() && engine.list(String::new()).await.is_err(), "{body}");
        assert!(engine.wait("c").await.is_err() && engine.stats("c").await.is_err(), "{body}");
    }
}

#[tokio::test]
async fn endless_response_fails_and_long_error_message_is_truncated() {
    let (engine, _directory) =
        serve("HTTP/1.1 200 OK\r\nContent-Length: 999999999999\r\n\r\n", |mut stream| async move {
            let filler = vec![b'x'; 1 << 20];
            while stream.write_all(&filler).await.is_ok() {}
        });
    assert!(matches!(engine.inspect("c").await.unwrap_err().cause, Cause::Transport(_)));
    let error = responding(500, &"ü".repeat(5000)).0.start("c").await.unwrap_err();
    assert_eq!(error.cause, Cause::Rejected { code: 500, message: "ü".repeat(MESSAGE_CHARS_MAX) });
}

#[tokio::test]
async fn versions_are_compared_as_numbers() {
    for (version, usable) in [("1.41", true), ("1.100", true), ("2.0", true), ("1.9", false), ("new", false)]
    {
        let checked = responding(200, &json!({ "ApiVersion": version }).to_string()).0.check_version().await;
        assert_eq!(checked.is_ok(), usable, "{version}");
    }
}

#[tokio::test]
async fn version_is_negotiated_once_and_again_after_the_engine_is_replaced() {
    let directory = tempfile::tempdir().unwrap();
    let engine = Engine::new(directory.path().join("socket"), Duration::from_secs(600));
    let listener = UnixListener::bind(&engine.socket).unwrap();
    let exchanges = [
        ("GET /version ", 200, r#"{"ApiVersion":"1.43","MinAPIVersion":"1.12"}"#),
        ("POST /v1.43/containers/c/start ", 204, ""),
        ("POST /v1.43/containers/c/start ", 400, "client version 1.43 is too old"),
        ("GET /version ", 200, r#"{"ApiVersion":"1.53","MinAPIVersion":"1.44"}"#),
        ("POST /v1.51/containers/c/start ", 204, ""),
        ("POST /v1.51/containers/c/start ", 400, "client version 1.51 is too old"),
        ("GET /version ", 200, r#"{"ApiVersion":"1.100","MinAPIVersion":"1.60"}"#),
        ("POST /v1.60/containers/c/start ", 204, ""),
    ];
    let serve = async {
        for (expected, code, body) in exchanges {
            let (mut stream, mut request) = (listener.accept().await.unwrap().0, [0; 4096]);
            let length = stream.read(&mut request).await.unwrap();
            assert!(
                request.starts_with(expected.as_bytes()),
                "{}",
                String::from_utf8_lossy(&request[..length])
            );
            let response = format!("HTTP/1.1 {code} X\r\nContent-Length: {}\r\n\r\n{body}", body.len());
            stream.write_all(response.as_bytes()).await.unwrap();
        }
    };
    let calls = async {
        for _ in 0..3 {
            engine.start("c").await.unwrap();
        }
    };
    tokio::join!(serve, calls);
}

#[tokio::test]
async fn out_of_range_exit_code_is_not_success() {
    for (reported, code) in [(0, 0), (3, 3), (256, 255), (-1, 255)] {
        assert_eq!(
            responding(200, &json!({ "StatusCode": reported }).to_string()).0.wait("c").await.unwrap(),
            code
        );
    }
}

#[tokio::test]
async fn all_zero_statistics_are_an_error() {
    let (engine, _directory) =
        responding(200, r#"{"cpu_stats":{"cpu_usage":{"total_usage":0}},"memory_stats":{}}"#);
    assert_eq!(
        engine.stats("c").await.unwrap_err().cause,
        Cause::Transport("no statistics are available".into())
    );
}

#[tokio::test]
async fn pull_may_take_longer_than_its_timeout_while_it_progresses() {
    let timeout = Duration::from_secs(3600);
    let (engine, _directory) =
        serve("HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n", move |mut stream| async move {
            for _ in 0..5 {
                stream.write_all(b"{\"status\":\"Downloading\"}\r\n").await.unwrap();
                // The client reads the message while the clock runs.
                tokio::time::sleep(Duration::from_millis(10)).await;
                tokio::time::pause();
                tokio::time::advance(timeout / 4).await;
                tokio::time::resume();
            }
        });
    engine.pull("i", None, timeout).await.unwrap();
}

#[tokio::test]
async fn pull_can_fail_after_it_has_started() {
    let (engine, _directory) =
        responding(200, "{\"status\":\"Pulling\"}\r\n{\"errorDetail\":{\"message\":\"no space\"}}\r\n");
    assert!(engine.pull("i", None, engine.timeout).await.unwrap_err().to_string().ends_with("no space"));
}

#[tokio::test]
async fn recorded_container_reports_its_address_and_omits_secrets() {
    let inspected = responding(200, INSPECTED).0.inspect("c").await.unwrap();
    let network =
        json!({ "name": "bridge", "ip_addresses": [{ "protocol": "IPv4", "ip_address": "172.17.0.2" }] });
    assert_eq!(to_value(&responses::status(&inspected)), json!({ "network_infos": [network] }));
    assert_eq!(responses::limitation(&inspected), None);
    let data: Value = serde_json::from_slice(&responses::data(inspected).unwrap()).unwrap();
    assert_eq!(data[0]["Name"], "/mesos-c");
    assert!(INSPECTED.contains("hush") && !data.to_string().contains("hush"));

    let listed = responding(200, include_str!("recorded/list.json")).0.list(String::new()).await.unwrap();
    assert_eq!(responses::listed(&listed[0]), Some(("c".to_owned(), true)));
}

#[tokio::test]
async fn recorded_statistics_are_converted_to_mesos_units() {
    let stats = responding(200, include_str!("recorded/stats.json")).0.stats("c").await.unwrap();
    let usage = responses::statistics(&stats, Default::default());
    assert_eq!((usage.cpus_user_time_secs(), usage.cpus_nr_periods(), usage.threads()), (0.01, 5, 1));
    assert_eq!(
        (usage.mem_total_bytes(), usage.mem_rss_bytes(), usage.net_rx_bytes()),
        (512_000, 53_248, 286)
    );
}

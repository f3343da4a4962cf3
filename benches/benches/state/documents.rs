//! Latency of fetching the full state with a single client.

use std::hint::black_box;
use std::time::{Duration, Instant};

use bars::Limit;
use mesos_api::ext::v1 as ext;
use prost::Message;
use serde_json::Value;

use crate::master::Master;
use bench_support::client::{Client, Request};

const JSON: &str = "application/json";
const PROTOBUF: &str = "application/x-protobuf";

/// Warm-up requests and measured requests per document.
const WARM_UP: usize = 2;
const ROUNDS: usize = 7;

/// Fetches a sample of tasks, which is encoded with prost or serde_json to estimate the time for all tasks.
const SAMPLE: &str = r#"{"type":"LIST_TASKS","list_tasks":{"limit":20000}}"#;

const STATE: &str = r#"{"type":"GET_STATE"}"#;

/// Limit on the JSON response time, as a multiple of the protobuf response time.
const JSON_PER_PROTOBUF_MAX: f64 = 3.75;

/// One encoding of the state.
struct Document {
    name: &'static str,
    request: Request<'static>,
    seconds_max: Option<f64>,
    /// Measures the seconds per output byte of the encoder alone.
    bare: fn(&mut Client) -> f64,
}

const DOCUMENTS: [Document; 3] = [
    Document {
        name: "v1 protobuf",
        request: Request { path: "/api/v1", call: STATE, accept: PROTOBUF },
        seconds_max: Some(0.375),
        bare: prost_seconds_per_byte,
    },
    Document {
        name: "v1 JSON",
        request: Request { path: "/api/v1", call: STATE, accept: JSON },
        seconds_max: Some(0.9),
        bare: |client| {
            serde_seconds_per_byte(client, &Request { path: "/api/ext/v1", call: SAMPLE, accept: JSON })
        },
    },
    Document {
        name: "v0 JSON",
        request: Request::get("/state"),
        seconds_max: None,
        bare: |client| serde_seconds_per_byte(client, &Request::get("/tasks?limit=20000")),
    },
];

pub(crate) fn measure(master: &Master) -> Vec<String> {
    println!(
        "{:<14}{:>10}{:>10}{:>10}{:>14}{:>10}",
        "state", "first s", "then s", "MB", "/ copying", "/ encoding"
    );
    let mut client = Client::connect(&master.address);
    let (mut bars, mut took) = (Vec::new(), Vec::new());
    for Document { name, request, seconds_max, bare } in DOCUMENTS {
        let (first, _) = time(&mut client, &request);
        for _ in 1..WARM_UP {
            time(&mut client, &request);
        }
        let mut rounds: Vec<(f64, usize)> = (0..ROUNDS).map(|_| time(&mut client, &request)).collect();
        rounds.sort_by(|(a, _), (b, _)| a.total_cmp(b));
        let (seconds, bytes) = rounds[ROUNDS / 2];
        let copying = copying(&client.fetch(&request)).as_secs_f64();
        let encoding = bare(&mut client) * bytes as f64;
        let megabytes = bytes as f64 / 1e6;
        println!(
            "{name:<14}{first:>10.3}{seconds:>10.3}{megabytes:>10.1}{:>14.1}{:>10.2}",
            seconds / copying,
            seconds / encoding
        );
        took.push(seconds);
        if let Some(max) = seconds_max {
            let name = name.replace(' ', "_").to_lowercase();
            bars.push(Limit::AtMost(max).bar(&format!("state/{name}/seconds"), seconds));
        }
    }
    bars.push(Limit::AtMost(JSON_PER_PROTOBUF_MAX).bar("state/v1_json_per_protobuf", took[1] / took[0]));
    println!("Peak master memory: {:.0} MiB.\n", master.peak_memory());
    bars
}

fn time(client: &mut Client, request: &Request<'_>) -> (f64, usize) {
    let started = Instant::now();
    let bytes = client.fetch_len(request);
    (started.elapsed().as_secs_f64(), bytes)
}

/// Returns the time to copy `bytes` into preallocated memory.
fn copying(bytes: &[u8]) -> Duration {
    let mut copy = bytes.to_vec();
    let started = Instant::now();
    copy.copy_from_slice(black_box(bytes));
    black_box(&copy);
    started.elapsed()
}

fn seconds_per_byte(encode: impl Fn() -> Vec<u8>) -> f64 {
    let rounds = (0..5).map(|_| {
        let started = Instant::now();
        let bytes = black_box(encode()).len();
        started.elapsed().as_secs_f64() / bytes as f64
    });
    rounds.fold(f64::INFINITY, f64::min)
}

fn prost_seconds_per_byte(client: &mut Client) -> f64 {
    let bytes = client.fetch(&Request { path: "/api/ext/v1", call: SAMPLE, accept: PROTOBUF });
    let tasks = ext::Response::decode(&bytes[..]).expect("the response is not valid protobuf");
    seconds_per_byte(|| tasks.encode_to_vec())
}

fn serde_seconds_per_byte(client: &mut Client, request: &Request<'_>) -> f64 {
    let tasks: Value =
        serde_json::from_slice(&client.fetch(request)).expect("the response is not valid JSON");
    seconds_per_byte(|| serde_json::to_vec(&tasks).expect("failed to encode JSON"))
}

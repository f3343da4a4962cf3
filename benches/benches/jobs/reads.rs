//! The CPU time of the requests behind `mesos job status`, the web UI and `mesos job endpoints`.

use std::net::SocketAddr;

use bench_support::client::{Client, Request};
use bench_support::usage;

/// Each request's name and path.
pub(crate) const REQUESTS: [(&str, &str); 3] =
    [("status", "/jobs/v1/jobs/web"), ("job_list", "/jobs/v1/jobs"), ("endpoints", "/jobs/v1/endpoints")];

const ROUNDS: usize = 21;

/// Returns the median CPU seconds of this process for each of the [`REQUESTS`]. Blocks.
pub(crate) fn measure(server: SocketAddr) -> [f64; 3] {
    let cpu = || usage::cpu(std::process::id()).expect("failed to read the CPU clock");
    let mut client = Client::connect(&server.to_string());
    usage::cpu_when_idle(cpu);
    REQUESTS.map(|(_, path)| {
        bars::median((0..ROUNDS).map(|_| {
            let before = cpu();
            client.fetch_len(&Request::get(path));
            (cpu() - before).as_secs_f64()
        }))
    })
}

//! Per-client rate limiting: requests over the rate are queued, and are rejected once the queue is full. The
//! program acts as its own clients, one of which retries with exponential backoff.
//!
//! ```text
//! cargo run --example rate_limited
//! ```

use std::error::Error;
use std::time::Duration;

use libprocess::http::{Client, HeaderMap, Method, Reply, Request, Response, StatusCode};
use libprocess::sync::{Limit, Limiter, Rate, RateLimiter};
use libprocess::{Context, Node, Process, collect};

/// Serves the current time, subject to a rate limit.
struct TimeService {
    limiter: Limiter<&'static str>,
}

impl Process for TimeService {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.route("time", "Returns the current time.", |oracle, cx, request: Request| {
            let client_name = request.query.get("who").unwrap_or("anybody").to_owned();
            match oracle.limiter.acquire(client_name.as_str()) {
                // The response is delayed until a permit is available; the actor is not blocked.
                Ok(turn) => {
                    let clock = cx.node().clock().clone();
                    Reply::later(async move {
                        match turn.await {
                            Ok(()) => Response::text(format!("{client_name}: it is {:?}", clock.now())),
                            Err(error) => Response::service_unavailable(error.to_string()),
                        }
                    })
                }
                Err(over) => Response::service_unavailable(over.to_string()).into(),
            }
        });
    }
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let node = Node::builder().start().await?;
    let clock = node.clock().clone();
    let limit = Limit::new(Rate::new(10, Duration::from_secs(1)));
    let limiter = Limiter::new(clock.clone())
        .exempt("operator")
        .limit("batch", limit)
        // All other clients share one limit, with no queue.
        .others(limit.waiting_max(0));
    node.spawn_as("oracle", TimeService { limiter })?;

    let (client, address) = (Client::new(), node.address());
    let ask = async |client_name: &str| -> Result<StatusCode, Box<dyn Error>> {
        let url = format!("http://{address}/oracle/time?who={client_name}");
        let response = client.request(Method::GET, &url, HeaderMap::new(), "").await?;
        let status = response.status;
        println!("{status}: {}", String::from_utf8_lossy(&response.bytes(1024).await?));
        Ok(status)
    };
    for client_name in ["operator", "operator", "batch", "batch", "batch", "someone"] {
        ask(client_name).await?;
    }

    // A rejected client retries with exponential backoff.
    let mut wait = Duration::from_millis(20);
    while ask("someone-else").await? != StatusCode::OK {
        clock.sleep(wait).await?;
        wait *= 2;
    }

    // Outgoing work can be rate limited too: an initial burst, then a steady rate.
    let throttle = RateLimiter::with_burst(clock, Rate::new(50, Duration::from_secs(1)), 3);
    collect((1..=5).map(|turn| throttle.acquire().then(move |()| println!("turn {turn}")))).await?;
    node.shutdown().await;
    Ok(())
}

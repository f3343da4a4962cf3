//! A minimal actor. Closures in its mailbox run on its state one at a time, so it needs no lock. It also has
//! a timer on the node's clock and an HTTP route that exposes its state.
//!
//! ```text
//! cargo run --example counter
//! ```

use std::error::Error;
use std::time::Duration;

use libprocess::http::{Client, HeaderMap, Method, Request, Response};
use libprocess::{Clock, Context, Node, Process, Time};

/// A counter that increments once a minute and on request.
#[derive(Default)]
struct Counter {
    count: u64,
}

impl Process for Counter {
    const ID_PREFIX: &'static str = "counter";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.route("count", "Returns the current count.", |counter, _cx, _request: Request| {
            Response::text(counter.count.to_string())
        });
        Self::tick_later(cx);
    }
}

impl Counter {
    /// Schedules the next tick. A delay fires only once, so each tick schedules its successor.
    fn tick_later(cx: &mut Context<Self>) {
        cx.delay(Duration::from_secs(60), |counter, cx| {
            counter.count += 1;
            Self::tick_later(cx);
        });
    }
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    // A paused clock moves only when it is advanced, so an hour passes instantly.
    let clock = Clock::paused(Time::EPOCH);
    let node = Node::builder().clock(clock.clone()).start().await?;
    let counter = node.spawn_as("counter", Counter::default())?;

    // `tell` is fire-and-forget. `ask` returns a future for the reply, which reflects every message sent
    // before it.
    counter.tell(|counter, _cx| counter.count += 100);
    println!("tell:     {}", counter.ask(|counter, _cx| counter.count).await?);

    clock.advance(Duration::from_secs(3600)).await;
    println!("an hour:  {}", counter.ask(|counter, _cx| counter.count).await?);

    let url = format!("http://{}/counter/count", node.address());
    let response = Client::new().request(Method::GET, &url, HeaderMap::new(), Vec::<u8>::new()).await?;
    println!("by HTTP:  {}", String::from_utf8_lossy(&response.bytes(1024).await?));

    node.shutdown().await;
    Ok(())
}

//! A chat service in two OS processes. axum passes each line to its user's session, an actor that runs
//! while the user is active. The session asks a moderator in the other process, then appends the line to the database.
//!
//! ```text
//! cargo run --example chat             # posts a few lines and exits
//! cargo run --example chat -- serve    # serves until Ctrl-C
//! ```

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::error::Error;
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::http::{Method, StatusCode};
use axum::routing::post;
use libprocess::Clock;
use libprocess::bounded::Bound;
use libprocess::http::{Client, Route};
use libprocess::keyed::Keyed;
use libprocess::prelude::*;
use libprocess::remote::{Json, RemotePid, Request};
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, BufReader};
use tokio::process::Command;
use tokio::sync::Mutex;

const IDLE_TIMEOUT: Duration = Duration::from_secs(600);
const POST_TIMEOUT: Duration = Duration::from_secs(30);
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(10);

/// Asks whether a line may be posted. An error is the reason why not.
#[derive(Serialize, Deserialize)]
struct Review(String);

impl Request for Review {
    const NAME: &'static str = "chat.Review";
    type Reply = Result<(), String>;
    type Codec = Json;
}

struct Moderator;

impl Process for Moderator {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request(
            |_moderator, _cx, Review(line)| {
                if line.contains("spam") { Err("no spam".into()) } else { Ok(()) }
            },
        );
    }
}

/// An in-memory stand-in for a database client. A write takes a millisecond per byte.
#[derive(Clone)]
struct Database {
    clock: Clock,
    lines: Arc<Mutex<BTreeMap<String, Vec<String>>>>,
}

impl Database {
    async fn append(&self, user: &str, line: String) -> Result<(), Failure> {
        self.clock.sleep(Duration::from_millis(line.len() as u64)).await?;
        self.lines.lock().await.entry(user.to_owned()).or_default().push(line);
        Ok(())
    }

    async fn history(&self, user: &str) -> Vec<String> {
        self.lines.lock().await.get(user).cloned().unwrap_or_default()
    }
}

/// The number of a posted line, or the HTTP error.
type Posted = Result<usize, (StatusCode, String)>;

fn unavailable(error: impl ToString) -> (StatusCode, String) {
    (StatusCode::SERVICE_UNAVAILABLE, error.to_string())
}

struct Session {
    user: String,
    posted: usize,
    moderator: RemotePid,
    database: Database,
}

impl Process for Session {
    async fn on_start(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
        self.posted = self.database.history(&self.user).await.len();
        Ok(())
    }

    async fn on_stop(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
        self.database.append(&self.user, "(left)".into()).await
    }
}

impl Session {
    /// The mailbox waits for both calls, so a user's lines are stored in order.
    async fn post(&mut self, line: String) -> Posted {
        let verdict = self.moderator.ask(&Review(line.clone())).await.map_err(unavailable)?;
        verdict.map_err(|reason| (StatusCode::FORBIDDEN, reason))?;
        self.database.append(&self.user, line).await.map_err(unavailable)?;
        self.posted += 1;
        Ok(self.posted)
    }
}

#[derive(Clone)]
struct Chat {
    sessions: Keyed<String, Session>,
    database: Database,
}

impl Chat {
    fn new(node: &Node, moderator: &str) -> Result<Self, Box<dyn Error>> {
        let moderator = RemotePid::parse(node, moderator)?.with_timeout(Duration::from_secs(5));
        let database = Database { clock: node.clock().clone(), lines: Arc::default() };
        let shared = database.clone();
        let create = move |user: &String| Session {
            user: user.clone(),
            posted: 0,
            moderator: moderator.clone(),
            database: shared.clone(),
        };
        let sessions = Keyed::builder(IDLE_TIMEOUT, create).bounded(Bound::wait(16)).spawn(node);
        Ok(Self { sessions, database })
    }

    async fn post(self, user: String, line: String) -> Posted {
        let session = self.sessions.get(user);
        // If the HTTP client disconnects, this future is dropped, which withdraws a line that is still queued.
        let posted =
            session.ask_async_timeout(POST_TIMEOUT, async move |session, _cx| session.post(line).await);
        posted.await.map_err(unavailable)?
    }

    fn router(self) -> Router {
        let write = async |State(chat): State<Chat>, Path(user): Path<String>, line: String| {
            chat.post(user, line).await.map(|number| format!("line {number}"))
        };
        let read = async |State(chat): State<Chat>, Path(user): Path<String>| {
            chat.database.history(&user).await.join("\n")
        };
        Router::new().route("/{user}", post(write).get(read)).with_state(self)
    }
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let node = Node::builder().start().await?;
    match std::env::args().nth(1).as_deref() {
        None => run_chat(node, false).await,
        Some("serve") => run_chat(node, true).await,
        Some("moderator") => run_moderator(node).await,
        Some(_) => Err("usage: chat [serve]".into()),
    }
}

/// Prints the moderator's address, and runs until the parent closes stdin.
async fn run_moderator(node: Node) -> Result<(), Box<dyn Error>> {
    node.spawn_as("moderator", Moderator)?.started().await?;
    println!("moderator@localhost:{}", node.address().port());
    // Ctrl-C reaches both processes, and the parent must finish first.
    tokio::spawn(tokio::signal::ctrl_c());
    tokio::io::stdin().read_to_end(&mut Vec::new()).await?;
    node.shutdown_gracefully(SHUTDOWN_TIMEOUT).await;
    Ok(())
}

async fn run_chat(node: Node, serves: bool) -> Result<(), Box<dyn Error>> {
    let mut moderator = Command::new(std::env::current_exe()?)
        .arg("moderator")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()?;
    let mut address = String::new();
    BufReader::new(moderator.stdout.take().ok_or("no stdout")?).read_line(&mut address).await?;

    let chat = Chat::new(&node, &address)?;
    node.mount(Route::new("/chat").body_bytes_max(1000), chat.clone().router());
    let url = format!("http://{}/chat/guest", node.address());
    if serves {
        println!("try: curl -d hello {url}");
        tokio::signal::ctrl_c().await?;
    } else {
        for (line, status) in [("hello", 200), ("buy spam", 403), ("goodbye", 200)] {
            let response = Client::new().request(Method::POST, &url, Default::default(), line).await?;
            assert_eq!(response.status, status);
            println!("{line}: {}", String::from_utf8_lossy(&response.bytes(1000).await?));
        }
    }
    node.shutdown_gracefully(SHUTDOWN_TIMEOUT).await;
    println!("stored: {:?}", chat.database.history("guest").await);
    moderator.wait().await?;
    Ok(())
}

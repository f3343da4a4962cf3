//! The time until Chromium shows the overview and a job's page, with few jobs and with many.

use std::net::{SocketAddr, TcpListener, TcpStream};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use bars::Limit;
use bench_support::client::{Client, Request};
use bench_support::synthetic::Agents;
use futures::future::join_all;
use libprocess::Node;
use mesos_job_api::{Change, Spec};
use mesos_job_server::{Flags, Server};
use mesos_master::Master;
use serde_json::{Value, json};

use crate::POLL_INTERVAL;

const INSTANCES_PER_JOB: usize = 10;
const LOADS: usize = 15;

/// Each page's name and address, and the texts that show that all its parts have arrived.
const PAGES: [(&str, &str, &[&str]); 2] = [
    ("overview", "#/", &["Needs attention", "not enough gpus", "CPUs allocated", "Running\t"]),
    ("job", "#/jobs/job-0", &["10 of 10 up to date", "job-0.9.", "placed", "Version 1 (current)"]),
];

struct Browser {
    driver: Child,
    client: Client,
    session: String,
}

impl Browser {
    /// Returns `None` without Debian's `chromium-driver`.
    fn start() -> Option<Self> {
        let address = TcpListener::bind("127.0.0.1:0").and_then(|it| it.local_addr()).expect("no free port");
        let mut command = Command::new("chromedriver");
        let driver = command.arg(format!("--port={}", address.port())).stdout(Stdio::null()).spawn().ok()?;
        while TcpStream::connect(address).is_err() {
            std::thread::sleep(POLL_INTERVAL);
        }
        let mut browser =
            Self { driver, client: Client::connect(&address.to_string()), session: String::new() };
        let arguments = [
            "--headless",
            "--no-sandbox",
            "--disable-gpu",
            "--disable-background-networking",
            "--window-size=1366,1500",
        ];
        let wanted =
            json!({ "capabilities": { "alwaysMatch": { "goog:chromeOptions": { "args": arguments } } } });
        browser.session = format!("/{}", browser.post("", &wanted)["sessionId"].as_str()?);
        Some(browser)
    }

    fn post(&mut self, path: &str, body: &Value) -> Value {
        let (path, call) = (format!("/session{}{path}", self.session), body.to_string());
        let response = self.client.fetch(&Request { path: &path, call: &call, accept: "*/*" });
        serde_json::from_slice::<Value>(&response).expect("invalid response")["value"].take()
    }

    /// Returns the milliseconds from the start of the navigation until all texts are visible.
    fn load(&mut self, url: &str, texts: &[&str]) -> f64 {
        self.post("/url", &json!({ "url": "about:blank" }));
        self.post("/url", &json!({ "url": url }));
        let script = "const [texts, done] = arguments;
            const look = () => texts.every((text) => document.body.innerText.includes(text))
                ? done(performance.now()) : requestAnimationFrame(look);
            look();";
        self.post("/execute/async", &json!({ "script": script, "args": [texts] })).as_f64().expect("a time")
    }

    fn measure(&mut self, master: SocketAddr) -> [f64; 2] {
        PAGES.map(|(_, page, texts)| {
            bars::median((0..LOADS).map(|_| self.load(&format!("http://{master}/{page}"), texts)))
        })
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // This closes the browser too.
        self.client.fetch(&Request::get("/shutdown"));
        let _ = self.driver.wait();
    }
}

/// Runs one agent for each job. One more job cannot start.
async fn measure_with(jobs: usize, browser: &mut Browser) -> [f64; 2] {
    let directory = tempfile::tempdir().expect("failed to create a directory");
    let node = Node::builder().start().await.expect("failed to start a node");
    let master = Master::prepare(Node::builder()).start().await.expect("failed to start a node");
    let flags =
        mesos_master::Flags { job_server_addresses: vec![node.address().to_string()], ..Default::default() };
    let _master = Master::start(&master, flags).expect("failed to start the master");
    let mut agents = Agents::start(&master.address().to_string()).await;
    agents.grow(jobs, Duration::ZERO).await;
    let flags =
        Flags { master: master.address().into(), work_dir: directory.path().to_owned(), ..Flags::default() };
    let server = Server::start(&node, &flags).expect("failed to start the job server");
    while server.read(|_, _| Ok(())).await.is_err() {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    let apply = async |name: String, more: String| {
        let text = format!("name = '{name}'\ncommand = 'serve'\nupdate.healthy_for = 0\n{more}");
        let change = Change::apply(Spec::parse(&text).expect("invalid job"));
        server.change(name, change, |_| true).await.expect("failed to apply a job");
    };
    join_all((0..jobs).map(|number| apply(format!("job-{number}"), format!("count = {INSTANCES_PER_JOB}"))))
        .await;
    let healthy = || server.read(|all, _| Ok(all.list(&|_| true).iter().map(|job| job.healthy).sum()));
    while healthy().await != Ok(jobs * INSTANCES_PER_JOB) {
        tokio::time::sleep(POLL_INTERVAL * 10).await;
    }
    apply("broken".to_owned(), "resources.gpus = 99".to_owned()).await;
    let times = tokio::task::block_in_place(|| browser.measure(master.address()));
    node.shutdown().await;
    master.shutdown().await;
    agents.stop().await;
    times
}

#[tokio::main]
pub(crate) async fn measure() -> Vec<String> {
    let Some(mut browser) = Browser::start() else {
        println!("the pages are not measured, because chromedriver is missing");
        return Vec::new();
    };
    let jobs = if bars::is_quick() { 20 } else { 1000 };
    let few = measure_with(10, &mut browser).await;
    let many = measure_with(jobs, &mut browser).await;
    println!("\n{:<16}{:>10}{jobs:>10}{:>8}", "ms, with jobs", 10, "ratio");
    let rows = PAGES.iter().zip(few.into_iter().zip(many));
    rows.map(|((name, ..), (few, many))| {
        println!("{name:<16}{few:>10.0}{many:>10.0}{:>8.1}", many / few);
        Limit::AtMost(3.0).bar(&format!("jobs/pages/{name}"), many / few)
    })
    .collect()
}

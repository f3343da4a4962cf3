//! A mock master or agent that is healthy until a test changes its responses.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::thread;
use std::time::{Duration, SystemTime};

use mesos_api::ContentType;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::master::response::{GetAgents, GetMaster};
use mesos_api::v1::{AgentInfo, MasterInfo, master};
use serde_json::{Value, json};

/// The responses of a daemon. Any other path is not found.
pub(crate) struct Mock {
    /// The JSON body of each path.
    pub(super) bodies: BTreeMap<&'static str, Value>,
    /// How far the `Date` header is ahead of the system clock.
    pub(super) clock_offset: Duration,
    /// The PIDs of the agents that it lists as a master.
    pub(super) agents: Vec<String>,
}

impl Mock {
    pub(crate) fn healthy() -> Self {
        let metrics = json!({
            "process/clock_offset_secs": 0.0,
            "process/open_files_max": 8192.0,
            "process/work_dir_total_bytes": 100_u64 << 30,
            "process/work_dir_free_bytes": 50_u64 << 30,
        });
        let bodies = BTreeMap::from([
            ("/health", Value::Null),
            ("/master/health", Value::Null),
            ("/version", json!({ "version": "1.5.3", "build_date": "2026-01-01 00:00:00" })),
            ("/flags", json!({ "flags": { "work_dir": "/work" } })),
            ("/metrics/snapshot", metrics),
        ]);
        Self { bodies, clock_offset: Duration::ZERO, agents: Vec::new() }
    }

    /// Sets one field of a response.
    pub(crate) fn with(mut self, path: &'static str, field: &str, value: impl Into<Value>) -> Self {
        self.bodies.entry(path).or_default()[field] = value.into();
        self
    }

    pub(super) fn with_metric(self, name: &str, value: impl Into<Value>) -> Self {
        self.with("/metrics/snapshot", name, value)
    }

    /// Serves these agents, and lists them as their master.
    pub(super) fn with_agents(mut self, agents: impl IntoIterator<Item = Self>) -> Self {
        self.agents.extend(agents.into_iter().map(|agent| format!("slave(1)@{}", agent.serve())));
        self
    }

    /// Serves one request per connection until the tests end, and returns the address.
    pub(crate) fn serve(self) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let address = listener.local_addr().expect("an address").to_string();
        thread::spawn(move || {
            thread::scope(|scope| {
                for stream in listener.incoming().flatten() {
                    let mock = &self;
                    scope.spawn(move || mock.respond(&stream));
                }
            });
        });
        address
    }

    fn respond(&self, mut stream: &TcpStream) -> std::io::Result<()> {
        let mut reader = BufReader::new(stream);
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            if reader.read_line(&mut head)? == 0 {
                return Ok(());
            }
        }
        let head = head.to_lowercase();
        let length = head.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
        reader.read_exact(&mut vec![0; length.unwrap_or(0)])?;
        let path = head.split(' ').nth(1).unwrap_or_default();
        let (status, body) = match self.bodies.get(path) {
            Some(body) => (200, body.to_string().into_bytes()),
            None if path == "/api/v1" => (200, self.api_response(&stream.local_addr()?.to_string())),
            None => (404, Vec::new()),
        };
        let date = httpdate::fmt_http_date(SystemTime::now() + self.clock_offset);
        let length = body.len();
        write!(
            stream,
            "HTTP/1.1 {status} Mock\r\nDate: {date}\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n"
        )?;
        stream.write_all(&body)
    }

    /// Returns one response that serves for all calls.
    fn api_response(&self, address: &str) -> Vec<u8> {
        let master_info = MasterInfo { pid: Some(format!("master@{address}")), ..MasterInfo::default() };
        let agents = self.agents.iter().enumerate().map(|(number, pid)| Agent {
            agent_info: AgentInfo {
                id: Some(format!("S{number}").as_str().into()),
                hostname: format!("host{number}"),
                ..AgentInfo::default()
            },
            active: true,
            pid: Some(pid.clone()),
            ..Agent::default()
        });
        ContentType::Protobuf.encode(&master::Response {
            get_master: Some(GetMaster { master_info: Some(master_info), ..GetMaster::default() }),
            get_agents: Some(GetAgents { agents: agents.collect(), ..GetAgents::default() }),
            ..master::Response::default()
        })
    }
}

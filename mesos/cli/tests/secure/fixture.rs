//! A cluster under the secure profile, and HTTPS clients with each kind of identity.

use std::process::Command;
use std::sync::LazyLock;

use libprocess::http::header::AUTHORIZATION;
use libprocess::http::{self, HeaderMap, Method, basic_authorization};
use libprocess::tls::{Settings, Tls};
use mesos_testing::{free_port, skip};
use serde_json::Value;
use tokio::runtime::Runtime;

use crate::harness::{Daemon, Finished, Scratch, finish, mesos, until};

pub(super) static RUNTIME: LazyLock<Runtime> = LazyLock::new(|| Runtime::new().unwrap());

pub(super) const ADMIN: &str = "security/operators/admin";

pub(super) struct Node {
    pub(super) daemon: Daemon,
    pub(super) address: String,
}

pub(super) struct Secure {
    pub(super) agents: Vec<Node>,
    pub(super) masters: Vec<Node>,
    pub(super) scratch: Scratch,
    /// Whether each daemon gets a copy of its directory, as it does on another machine.
    pub(super) copies: bool,
}

impl Secure {
    /// Runs `mesos security init`. Returns `None` without root.
    pub(super) fn init(arguments: &str) -> Option<Self> {
        let secure = Self::empty()?;
        secure.succeed(&format!("security init {arguments}"), &[]);
        Some(secure)
    }

    /// Returns `None` without root.
    pub(super) fn empty() -> Option<Self> {
        if !nix::unistd::geteuid().is_root() {
            skip("the secure profile requires root");
            return None;
        }
        let secure = Self { agents: Vec::new(), masters: Vec::new(), scratch: Scratch::new(), copies: false };
        mesos_os::set_mode(secure.scratch.path(), 0o755).unwrap();
        Some(secure)
    }

    /// Returns the directory of a daemon. A copy is made only once.
    pub(super) fn directory(&self, kind: &str, ip: &str) -> String {
        if !self.copies {
            return "security".to_owned();
        }
        let original =
            if kind == "job serve" { "frameworks/jobs".to_owned() } else { format!("{kind}s/{ip}") };
        let copy = format!("copy-of-{}", original.replace('/', "-"));
        if !self.scratch.path().join(&copy).exists() {
            self.shell(&format!("cp -a security/{original} {copy}"));
        }
        copy
    }

    /// Runs a script that must succeed, and returns its output.
    #[track_caller]
    pub(super) fn shell(&self, script: &str) -> String {
        let finished = finish(Command::new("sh").current_dir(self.scratch.path()).args(["-ec", script]));
        assert_eq!(finished.code, Some(0), "{script}: {finished:?}");
        finished.stdout
    }

    /// Kills the only master, and starts another on its port and registry.
    pub(super) fn fail_over(&mut self) {
        let mut old = self.masters.remove(0);
        old.daemon.kill();
        let (ip, port) = old.address.split_once(':').unwrap();
        self.masters.push(self.node_at(
            "master",
            ip,
            port.parse().unwrap(),
            &["--allocation_interval=100ms"],
        ));
    }

    /// Starts one master and one agent.
    pub(super) fn start(&mut self, agent_flags: &[&str]) {
        self.add_master("127.0.0.1", &[]);
        self.add_agent("127.0.0.1", &self.masters[0].address.clone(), agent_flags);
        self.until_agents(1);
    }

    pub(super) fn node(&self, kind: &str, ip: &str, flags: &[&str]) -> Node {
        self.node_at(kind, ip, free_port(), flags)
    }

    fn node_at(&self, kind: &str, ip: &str, port: u16, flags: &[&str]) -> Node {
        let mut command = mesos(&self.scratch);
        command.args(kind.split(' ')).args([
            "--profile=secure",
            &format!("--security_dir={}", self.directory(kind, ip)),
            "--ip",
            ip,
            "--port",
            &port.to_string(),
        ]);
        command
            .args(["--work_dir", &self.scratch.join(&format!("{kind}-{ip}"))])
            .args(flags)
            .env("AGENT_ONLY", "security/");
        Node {
            daemon: Daemon::spawn(&self.scratch, &format!("{kind}-{ip}"), command),
            address: format!("{ip}:{port}"),
        }
    }

    pub(super) fn add_master(&mut self, ip: &str, flags: &[&str]) {
        self.masters.push(self.node("master", ip, &[flags, &["--allocation_interval=100ms"]].concat()));
    }

    pub(super) fn add_agent(&mut self, ip: &str, master: &str, flags: &[&str]) {
        let (runtime, cgroups) = (self.scratch.join(&format!("run-{ip}")), self.scratch.cgroups_root());
        let own = [
            "--master",
            master,
            "--runtime_dir",
            &runtime,
            "--cgroups_root",
            &cgroups,
            "--resources=cpus:4;mem:2048;disk:2048",
            "--registration_backoff_factor=10ms",
        ];
        self.agents.push(self.node("agent", ip, &[flags, &own].concat()));
    }

    pub(super) fn until_agents(&self, count: usize) {
        until("the agents to register", || {
            let listed: Value = serde_json::from_str(&self.run("agents --json", &[]).stdout).ok()?;
            let active = listed["get_agents"]["agents"].as_array()?.iter().filter(|it| it["active"] == true);
            (active.count() == count).then_some(())
        });
    }

    /// Returns a command of the first operator. The word `MASTER` stands for the first master's address.
    pub(super) fn command(&self, words: &str, more: &[&str]) -> Command {
        let mut command = mesos(&self.scratch);
        command.env("MESOS_SECURITY_DIR", "security");
        if let Some(Node { address, .. }) = self.masters.first() {
            command.env("MESOS_CONFIG", format!("{ADMIN}/config.toml")).env("MESOS_MASTER", address);
        }
        command.envs(self.agents.first().map(|agent| ("MESOS_AGENT", &agent.address)));
        command
            .args(
                words
                    .split_whitespace()
                    .map(|word| if word == "MASTER" { &self.masters[0].address } else { word }),
            )
            .args(more);
        command
    }

    /// Like [`command`](Self::command), for another operator.
    pub(super) fn command_of(&self, operator: &str, words: &str, more: &[&str]) -> Command {
        let mut command = self.command(words, more);
        command.env("MESOS_CONFIG", format!("security/operators/{operator}/config.toml"));
        command
    }

    pub(super) fn run(&self, words: &str, more: &[&str]) -> Finished {
        finish(&mut self.command(words, more))
    }

    /// Runs a command that must succeed, and returns its output.
    #[track_caller]
    pub(super) fn succeed(&self, words: &str, more: &[&str]) -> String {
        let finished = self.run(words, more);
        assert_eq!(finished.code, Some(0), "{words} {more:?}: {finished:?}");
        finished.stdout
    }

    /// Runs a command that must fail with `text` in its output.
    #[track_caller]
    pub(super) fn fail(&self, words: &str, more: &[&str], text: &str) {
        let finished = self.run(words, more);
        assert!(
            finished.code != Some(0) && format!("{}{}", finished.stdout, finished.stderr).contains(text),
            "{words}: {finished:?}"
        );
    }

    pub(super) fn read(&self, path: &str) -> String {
        std::fs::read_to_string(self.scratch.join(path)).unwrap().trim().to_owned()
    }

    /// Returns a client that presents a copy of the certificate in `bundle`, if there is one.
    pub(super) fn client(&self, bundle: Option<&str>) -> Client {
        let copy = |name| {
            Some(
                self.scratch
                    .file(&uuid::Uuid::new_v4().to_string(), &self.read(&format!("{}/{name}", bundle?)))
                    .into(),
            )
        };
        let mut settings = Settings::default();
        (settings.cert_file, settings.key_file) = (copy("cert.pem"), copy("key.pem"));
        (settings.ca_file, settings.verify_cert) = (Some(self.scratch.join("security/ca.pem").into()), true);
        settings.partial_chain = true;
        Client {
            http: http::Client::builder().tls(&Tls::new(settings).unwrap()).build(),
            headers: HeaderMap::new(),
        }
    }

    pub(super) fn login(&self, principal: &str, secret: &str) -> Client {
        let mut client = self.client(None);
        client.headers.insert(AUTHORIZATION, basic_authorization(principal, secret));
        client
    }
}

#[derive(Clone)]
pub(super) struct Client {
    pub(super) http: http::Client,
    pub(super) headers: HeaderMap,
}

impl Client {
    pub(super) fn with(&self, name: &'static str, value: &str) -> Self {
        let mut client = self.clone();
        client.headers.insert(name, value.parse().unwrap());
        client
    }

    /// Returns the status and body, or the status 0 if the connection fails.
    pub(super) fn request(&self, method: Method, node: &Node, path: &str, body: &str) -> (u16, String) {
        let url = format!("https://{}{path}", node.address);
        RUNTIME
            .block_on(async {
                let response =
                    self.http.request(method, &url, self.headers.clone(), body.to_owned()).await.ok()?;
                Some((
                    response.status.as_u16(),
                    String::from_utf8_lossy(&response.bytes(1 << 24).await.unwrap()).into_owned(),
                ))
            })
            .unwrap_or_default()
    }

    pub(super) fn get(&self, node: &Node, path: &str) -> (u16, String) {
        self.request(Method::GET, node, path, "")
    }

    pub(super) fn post(&self, node: &Node, path: &str, body: &str) -> (u16, String) {
        self.with("content-type", "application/json").request(Method::POST, node, path, body)
    }

    /// Returns the path of every route that a daemon serves.
    pub(super) fn routes(&self, node: &Node) -> Vec<String> {
        let help: Value = serde_json::from_str(&self.get(node, "/help?format=json").1).unwrap();
        let paths = help["processes"].as_array().unwrap().iter().flat_map(|process| {
            let endpoints = process["endpoints"].as_array().unwrap().iter();
            endpoints
                .map(|it| format!("/{}{}", process["id"].as_str().unwrap(), it["name"].as_str().unwrap()))
        });
        paths.map(|path| path.trim_end_matches('/').to_owned()).collect()
    }
}

/// Returns the names of a protobuf enum's values.
pub(super) fn names<T: TryFrom<i32>>(name: fn(&T) -> &'static str) -> Vec<&'static str> {
    (1..100).filter_map(|number| T::try_from(number).ok()).map(|it| name(&it)).collect()
}

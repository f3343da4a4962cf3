//! Tests of the fetcher: caching, TLS and the Hadoop client.

use std::fs::{self, Permissions};
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
use std::process::Command;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::{Value, json};

use crate::harness::{
    Cluster, Daemon, Framework, Scratch, command_task, framework_info, get_json, processes_of, until,
};

struct Fixture {
    framework: Framework,
    cluster: Cluster,
}

impl Fixture {
    fn new(agent_flags: &[&str]) -> Self {
        let cluster = Cluster::separate(1, &["--allocation_interval=50ms"], agent_flags);
        Self { framework: Framework::subscribe(cluster.master(), framework_info("fetching")), cluster }
    }

    /// Launches a task that succeeds if it gets a `file` that it owns and that contains `hello`.
    fn launch(&mut self, id: &str, uri: &str, user: Option<&str>) {
        let offer = self.framework.offer_of(0.3);
        let mut task = command_task(id, &offer, "test -O file && grep -x hello file");
        task["command"]["uris"] = json!([{ "value": uri, "cache": true }]);
        if let Some(user) = user {
            task["command"]["user"] = json!(user);
        }
        self.framework.launch(&offer, &[task]);
    }

    #[track_caller]
    fn expect_terminal(&mut self, id: &str, state: &str) -> Value {
        let last = self.framework.updates_to_end(id).pop().unwrap();
        assert_eq!(last["state"], state, "{last}");
        last
    }

    fn metric(&self, name: &str) -> f64 {
        let all = get_json(self.cluster.agent(0), "/metrics/snapshot");
        all[format!("containerizer/fetcher/{name}")].as_f64().unwrap()
    }

    /// Waits until a process is blocked on the lock of the only cache file, and returns the PID of the lock
    /// holder.
    fn until_lock_is_contended(&self) -> Pid {
        let file = fs::read_dir(self.cluster.scratch.join("agent-0/fetch/cached")).unwrap().next().unwrap();
        let inode = format!(":{} ", file.unwrap().metadata().unwrap().ino());
        until("a fetch to wait for another", || {
            let locks = fs::read_to_string("/proc/locks").unwrap();
            let mut locks = locks.lines().filter(|line| line.contains(&inode));
            locks.clone().find(|line| line.contains("->"))?;
            let held = locks.find(|line| line.contains("WRITE"))?;
            processes_of(self.cluster.scratch.path())
                .into_iter()
                .find(|pid| held.contains(&format!(" {pid} ")))
        })
    }
}

fn next_request(server: &TcpListener) -> TcpStream {
    server.set_nonblocking(true).unwrap();
    let (stream, _) = until("a download", || server.accept().ok());
    BufReader::new(&stream)
        .lines()
        .map(Result::unwrap)
        .find(String::is_empty)
        .expect("a complete request head");
    stream
}

#[test]
fn tasks_share_one_download_even_if_the_first_of_them_is_killed() {
    let mut fixture = Fixture::new(&["--fetcher_cache_size=1KB"]);
    let server = TcpListener::bind("127.0.0.1:0").unwrap();
    let uri = format!("http://{}/file", server.local_addr().unwrap());
    fixture.launch("killed", &uri, None);
    let _unanswered = next_request(&server);
    fixture.launch("heir", &uri, None);
    kill(fixture.until_lock_is_contended(), Signal::SIGKILL).unwrap();
    let mut download = next_request(&server);
    drop(server);
    fixture.launch("guest", &uri, None);
    fixture.until_lock_is_contended();
    // The response need not have a Content-Length.
    download.write_all(b"HTTP/1.0 200 OK\r\n\r\nhello").unwrap();
    drop(download);
    fixture.expect_terminal("heir", "TASK_FINISHED");
    fixture.expect_terminal("guest", "TASK_FINISHED");
    let metrics = ["cache_size_total_bytes", "cache_size_used_bytes", "task_fetches_succeeded"];
    assert_eq!(metrics.map(|name| fixture.metric(name)), [1024.0, 5.0, 2.0]);

    fixture.cluster.agent_daemon(0).kill();
    fixture.cluster.restart_agent(0);
    let cached = fixture.cluster.scratch.join("agent-0/fetch/cached");
    until("the cache to be emptied", || (fs::read_dir(&cached).unwrap().count() == 0).then_some(()));
}

#[test]
fn cache_is_not_shared_between_users() {
    if !nix::unistd::geteuid().is_root() {
        return mesos_testing::skip("switching users requires root");
    }
    let mut fixture = Fixture::new(&[]);
    let file = fixture.cluster.scratch.file("file", "hello");
    fs::set_permissions(&file, Permissions::from_mode(0o600)).unwrap();
    fixture.launch("owner", &file, None);
    fixture.expect_terminal("owner", "TASK_FINISHED");
    fixture.launch("stranger", &file, Some("nobody"));
    let last = fixture.expect_terminal("stranger", "TASK_FAILED");
    assert!(last["message"].as_str().unwrap().contains("file': Permission denied"), "{last}");

    fs::set_permissions(fixture.cluster.scratch.path(), Permissions::from_mode(0o755)).unwrap();
    fs::set_permissions(&file, Permissions::from_mode(0o644)).unwrap();
    fixture.launch("allowed", &file, Some("nobody"));
    // Accept any terminal state: this user may lack access to the executor binary.
    fixture.framework.updates_to_end("allowed");
    assert_eq!(fixture.metric("cache_size_used_bytes"), 10.0);
}

/// Serves `/file` over HTTPS with the certificate in `scratch`, and returns the port.
fn serve_with_tls(scratch: &Scratch) -> (Daemon, u16) {
    scratch.file("file", "HTTP/1.0 200 OK\r\nContent-Length: 5\r\n\r\nhello");
    let port = mesos_testing::free_port();
    let mut command = Command::new("openssl");
    command.args(format!("s_server -HTTP -cert ca.crt -key key.pem -accept 127.0.0.1:{port}").split(' '));
    command.current_dir(scratch.path());
    let server = Daemon::spawn(scratch, "server", command);
    until("the server", || TcpStream::connect(("127.0.0.1", port)).ok());
    (server, port)
}

#[test]
fn certificate_can_have_a_dns_name_for_the_server() {
    let scratch = Scratch::new();
    mesos_testing::make_named_certificate(scratch.path(), "localhost");
    let (_server, port) = serve_with_tls(&scratch);
    let mut fixture = Fixture::new(&[&format!("--fetcher_ca_file={}", scratch.join("ca.crt"))]);
    fixture.launch("secure", &format!("https://localhost:{port}/file"), None);
    fixture.expect_terminal("secure", "TASK_FINISHED");
}

#[test]
fn server_certificate_must_be_trusted_by_the_agent() {
    let scratch = Scratch::new();
    mesos_testing::make_certificate(scratch.path());
    let (_server, port) = serve_with_tls(&scratch);
    let trusting = format!("--fetcher_ca_file={}", scratch.join("ca.crt"));
    for (flags, host, state) in [
        (&[][..], "127.0.0.1", "TASK_FAILED"),
        (&[trusting.as_str()], "127.0.0.1", "TASK_FINISHED"),
        (&[trusting.as_str()], "localhost", "TASK_FAILED"),
        (&["--no-fetcher_verify_tls"], "localhost", "TASK_FINISHED"),
    ] {
        let mut fixture = Fixture::new(flags);
        fixture.launch("secure", &format!("https://{host}:{port}/file"), None);
        let last = fixture.expect_terminal("secure", state);
        assert_eq!(
            last["message"].as_str().unwrap().contains("certificate"),
            state == "TASK_FAILED",
            "{last}"
        );
    }
}

#[test]
fn flags_set_the_hadoop_client_and_the_stall_timeout() {
    let home = Scratch::new();
    fs::create_dir(home.join("bin")).unwrap();
    symlink("/bin/false", home.join("bin/hadoop")).unwrap();
    let mut fixture =
        Fixture::new(&[&format!("--hadoop_home={}", home.join("")), "--fetcher_stall_timeout=50ms"]);
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    for (scheme, text) in [("hdfs", "bin/hadoop' failed with"), ("http", "the download stalled for 50ms")] {
        fixture.launch(scheme, &format!("{scheme}://{}/file", silent.local_addr().unwrap()), None);
        let last = fixture.expect_terminal(scheme, "TASK_FAILED");
        assert_eq!(last["reason"], "REASON_CONTAINER_LAUNCH_FAILED");
        assert!(last["message"].as_str().unwrap().contains(text), "{last}");
    }
}

//! Tests of stored images.

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::path::Path;
use std::thread;

use mesos_testing::{free_port, skip};
use serde_json::{Value, json};

use super::{ARCHIVES, start, unpack};
use crate::harness::{Daemon, Scratch, finish, mesos, post_json, until};

/// The registry in the name of the private image. The port is outside the range of [`free_port`].
const REGISTRY: &str = "127.0.0.1:29055";

/// A standalone agent with a stored image store.
struct Agent {
    _daemon: Daemon,
    address: String,
    scratch: Scratch,
}

impl Agent {
    /// Returns `None` if this machine cannot run images.
    fn start(archive: &str, registry: fn(&Scratch) -> String) -> Option<Self> {
        if !nix::unistd::geteuid().is_root() || !Path::new("/bin/busybox").exists() {
            skip("running the stored image requires root and busybox-static");
            return None;
        }
        let scratch = unpack(archive);
        if scratch.path().join("agent").exists() {
            fs::remove_dir_all(scratch.join("agent")).unwrap();
        }
        let port = free_port();
        let address = format!("127.0.0.1:{port}");
        let flags = [
            "--standalone",
            "--ip=127.0.0.1",
            &format!("--port={port}"),
            &format!("--runtime_dir={}", scratch.join("runtime")),
            &format!("--cgroups_root={}", scratch.cgroups_root()),
            "--image_providers=docker",
            "--isolation=filesystem/linux,docker/runtime",
            &format!("--docker_registry={}", registry(&scratch)),
            &format!("--docker_store_dir={}", scratch.join("images")),
        ];
        Some(Self { _daemon: start(&scratch, "agent", &address, &flags), address, scratch })
    }

    #[track_caller]
    fn containers(&self, arguments: &[&str]) -> String {
        let mut command = mesos(&self.scratch);
        let done = finish(command.arg("containers").args(arguments).env("MESOS_AGENT", &self.address));
        assert_eq!(done.code, Some(0), "{arguments:?}: {done:?}");
        done.stdout
    }

    /// Waits until a container has exited and its root file system is unmounted, and returns its output.
    fn output_of(&self, container: &str) -> String {
        self.containers(&["wait", container]);
        let is_mounted = || fs::read_to_string("/proc/mounts").unwrap().contains(&self.scratch.join(""));
        until("the root file system to be unmounted", || (!is_mounted()).then_some(()));
        self.containers(&["logs", container])
    }
}

#[test]
fn image_store_runs_a_container_without_a_registry() {
    for archive in ARCHIVES {
        // An empty directory: there is nothing to pull from.
        let empty = |scratch: &Scratch| scratch.temporary().display().to_string();
        let Some(agent) = Agent::start(archive, empty) else { return };
        let launch = ["launch", "--id=c", "--image=stored", "--volume=/bin/busybox:/busybox:ro", "--"];
        let program = ["/busybox", "sh", "-c", "/busybox cat /lower /upper; echo $STORED"];
        agent.containers(&[&launch[..], &program].concat());
        assert_eq!(agent.output_of("c"), "lower layer\nupper layer\nenvironment\n");
    }
}

fn refuse_all_requests(listener: &TcpListener) {
    for mut stream in listener.incoming().flatten() {
        BufReader::new(&stream).lines().map_while(Result::ok).find(String::is_empty);
        // The agent may have closed the connection.
        let _ = stream.write_all(b"HTTP/1.1 403 Forbidden\r\nconnection: close\r\ncontent-length: 0\r\n\r\n");
    }
}

#[test]
fn private_image_is_served_only_with_its_login() {
    let archive = "release-0.1.3-private-image.tar.gz";
    let Some(agent) = Agent::start(archive, |_| format!("http://{REGISTRY}")) else { return };
    let listener = TcpListener::bind(REGISTRY).unwrap();
    thread::spawn(move || refuse_all_requests(&listener));
    let launch: Value =
        serde_json::from_slice(&fs::read(agent.scratch.join("launch.json")).unwrap()).unwrap();

    let mut anonymous = launch.clone();
    anonymous["launch_container"]["container_id"]["value"] = json!("anonymous");
    anonymous["launch_container"]["container"]["mesos"]["image"]["docker"]["config"] = Value::Null;
    let refusal = post_json(&agent.address, "/api/v1", &anonymous);
    assert!(refusal.status != 200 && refusal.text().contains("403"), "{}", refusal.text());

    let response = post_json(&agent.address, "/api/v1", &launch);
    assert_eq!(response.status, 200, "{}", response.text());
    // The program reads a file in the image's working directory, and prints one of its variables.
    assert_eq!(agent.output_of("private"), "private layer\nenvironment\n");
}

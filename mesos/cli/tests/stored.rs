//! Tests that data stored by earlier releases is read without loss. The scripts in `stored/` write each fixture
//! with that release's binary. `secure/stored.rs` has the tests that need the secure profile.

mod images;
mod jobs;
mod storage;

use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Command;

use mesos_testing::free_port;
use serde_json::{Value, json};

use crate::harness::{Daemon, Framework, Scratch, finish, get, get_json, mesos, post_json, until};

/// Written by releases 0.1.0 to 0.1.3. Their agents have the same port, so a test opens them in turn.
const ARCHIVES: [&str; 4] =
    ["format-1.tar.gz", "release-0.1.1.tar.gz", "release-0.1.2.tar.gz", "release-0.1.3.tar.gz"];

/// The directory in which the fixture was written. The agent's `latest` links are absolute.
const WRITTEN_IN: &str = "/tmp/mesos-stored";

/// The flags that the agent's checkpoint must match. The port is outside the range of [`free_port`].
const AGENT_IDENTITY: [&str; 5] = [
    "--ip=127.0.0.1",
    "--port=29051",
    "--hostname=stored.example",
    "--resources=cpus:4;mem:1024;disk:1024;ports:[31000-31009]",
    "--attributes=rack:r1",
];

fn unpack(archive: &str) -> Scratch {
    println!("opening {archive}");
    let archive = format!("{}/tests/stored/{archive}", env!("CARGO_MANIFEST_DIR"));
    let scratch = Scratch::new();
    let done =
        finish(Command::new("tar").args(["-xzf", &archive, "--no-same-owner", "-C"]).arg(scratch.path()));
    assert_eq!(done.code, Some(0), "{done:?}");
    relocate(scratch.path(), scratch.path());
    scratch
}

/// Rewrites the absolute paths in links and JSON files.
fn relocate(directory: &Path, root: &Path) {
    for path in fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path()) {
        if let Ok(target) = fs::read_link(&path) {
            let Ok(relative) = target.strip_prefix(WRITTEN_IN) else { continue };
            fs::remove_file(&path).unwrap();
            symlink(root.join(relative), &path).unwrap();
        } else if path.is_dir() {
            relocate(&path, root);
        } else if path.extension().is_some_and(|extension| extension == "json") {
            let text = fs::read_to_string(&path).unwrap();
            fs::write(&path, text.replace(WRITTEN_IN, root.to_str().unwrap())).unwrap();
        }
    }
}

/// Starts a daemon on its stored work directory, and waits until `/state` is served.
fn start(scratch: &Scratch, daemon: &str, address: &str, flags: &[&str]) -> Daemon {
    let work_dir = format!("--work_dir={}", scratch.join(daemon));
    let arguments: Vec<_> = [daemon, &work_dir].iter().chain(flags).map(|flag| (*flag).to_owned()).collect();
    let mut daemon = Daemon::start(scratch, daemon, &arguments);
    until("the daemon to recover", || {
        assert!(daemon.is_running(), "{}", daemon.log());
        std::net::TcpStream::connect(address).ok()?;
        (get(address, "/state").status == 200).then_some(())
    });
    daemon
}

fn start_master(scratch: &Scratch) -> (Daemon, String) {
    let port = free_port();
    let address = format!("127.0.0.1:{port}");
    let daemon = start(scratch, "master", &address, &["--ip=127.0.0.1", &format!("--port={port}")]);
    until("the master to lead", || (get(&address, "/weights").status == 200).then_some(()));
    (daemon, address)
}

fn call(address: &str, path: &str, kind: &str) -> Value {
    post_json(address, path, &json!({ "type": kind })).json()[kind.to_lowercase()].clone()
}

#[test]
fn registry_keeps_agents_quotas_weights_and_maintenance() {
    for archive in ARCHIVES {
        check_registry(archive);
    }
}

fn check_registry(archive: &str) {
    let scratch = unpack(archive);
    let (_master, address) = start_master(&scratch);
    let agents = call(&address, "/api/v1", "GET_AGENTS");
    assert_eq!(agents["recovered_agents"][0]["hostname"], "stored.example", "{agents}");
    assert_eq!(get_json(&address, "/weights"), json!([{ "role": "web", "weight": 2.5 }]));
    let window = &get_json(&address, "/maintenance/schedule")["windows"][0];
    assert_eq!(window["machine_ids"][0]["hostname"], "other.example");
    assert_eq!(window["unavailability"]["start"]["nanoseconds"], 7);
    let quotas = finish(mesos(&scratch).args(["quota", "list", "--master", &address])).stdout;
    let row: Vec<_> = quotas.lines().skip(1).flat_map(str::split_whitespace).take(3).collect();
    assert_eq!(row, ["batch", "cpus:0.5", "cpus:2"]);
}

#[test]
fn agent_keeps_its_id_reservations_volume_and_unacknowledged_update() {
    for archive in ARCHIVES {
        check_agent(archive);
    }
}

fn check_agent(archive: &str) {
    let scratch = unpack(archive);
    let (_master, address) = start_master(&scratch);
    let id = call(&address, "/api/v1", "GET_AGENTS")["recovered_agents"][0]["id"]["value"].clone();
    let flags = [format!("--master={address}"), format!("--runtime_dir={}", scratch.join("runtime"))];
    let flags = [&[&flags[0], &flags[1], "--launcher=posix"][..], &AGENT_IDENTITY].concat();

    // Subscribe first, to receive the agent's first attempt to send the update.
    let frameworks = scratch.join("agent/meta/slaves/latest/frameworks");
    let framework_id = fs::read_dir(frameworks).unwrap().next().unwrap().unwrap().file_name();
    let info = json!({
        "id": { "value": framework_id.to_str() },
        "user": "root",
        "name": "stored",
        "roles": ["db"],
        "checkpoint": true,
        "capabilities": [{ "type": "MULTI_ROLE" }, { "type": "RESERVATION_REFINEMENT" }],
    });
    let mut framework = Framework::subscribe(&address, info);
    let _agent = start(&scratch, "agent", "127.0.0.1:29051", &flags);
    let status = framework.update_of("writer");
    assert_eq!((&status["state"], &status["agent_id"]["value"]), (&json!("TASK_FINISHED"), &id));

    let agent = &get_json(&address, "/slaves")["slaves"][0];
    assert_eq!(agent["id"], id);
    let reserved = &agent["reserved_resources"]["db"];
    assert_eq!([&reserved["cpus"], &reserved["mem"], &reserved["disk"]], [1.0, 128.0, 64.0]);
    let resources = agent["reserved_resources_full"]["db"].as_array().unwrap();
    assert!(resources.iter().any(|resource| resource["disk"]["persistence"]["id"] == "data"), "{agent}");
    assert_eq!(fs::read_to_string(scratch.join("agent/volumes/roles/db/data/file")).unwrap(), "precious\n");
}

//! The `crun run` baseline, without the monitor process that container engines add.

use std::process::Command;

use anyhow::Result;
use mesos_linux::seccomp::Profile;
use serde_json::{Value, json};

use crate::workspace::{COMMAND, FILES, MEMORY_BYTES, READ_ONLY, SANDBOX, VIRTUAL, Workspace};

/// The argument that runs this program as the crun loop.
pub(crate) const LOOP: &str = "crun-loop";

pub(crate) fn run(workspace: &Workspace, count: usize) -> Result<()> {
    let profile = Profile::docker();
    let allowed = Vec::from_iter(profile.allowed_calls());
    workspace.for_each_bundle(count, |name, bundle| {
        std::fs::write(bundle.join("config.json"), config(workspace, name, &allowed).to_string())?;
        let state = workspace.run().join("crun");
        crate::run_checked(
            Command::new("crun").arg("--root").arg(state).args(["run", "--bundle"]).arg(bundle).arg(name),
        )
    })
}

/// Returns the OCI runtime configuration with an agent's default isolation. crun sets up the devices itself.
fn config(workspace: &Workspace, name: &str, allowed: &[&str]) -> Value {
    let mount = |kind: &str, source: &str, place: &str, options: &str| {
        let options: Vec<_> = options.split_terminator(',').collect();
        json!({ "type": kind, "source": source, "destination": format!("/{place}"), "options": options })
    };
    let mut mounts = Vec::from(VIRTUAL.map(|(kind, place, options)| mount(kind, kind, place, options)));
    mounts.extend(FILES.map(|file| mount("bind", &format!("/{file}"), file, "rbind,ro")));
    mounts.push(mount("bind", "sandbox", SANDBOX, "rbind"));
    json!({
        "ociVersion": "1.0.0",
        "root": { "path": "rootfs" },
        "process": { "args": [COMMAND], "cwd": "/", "user": { "uid": 0, "gid": 0 } },
        "mounts": mounts,
        "linux": {
            "namespaces": [{ "type": "mount" }, { "type": "pid" }, { "type": "ipc" }],
            "readonlyPaths": READ_ONLY.map(|place| format!("/{place}")),
            "cgroupsPath": format!("/{}/{name}", workspace.cgroups_root()),
            "resources": { "cpu": { "shares": 1024 }, "memory": { "limit": MEMORY_BYTES }, "pids": { "limit": 8192 } },
            "seccomp": { "defaultAction": "SCMP_ACT_ERRNO", "syscalls": [{ "names": allowed, "action": "SCMP_ACT_ALLOW" }] },
        },
    })
}

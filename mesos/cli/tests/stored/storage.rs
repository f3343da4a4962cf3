//! Tests of stored provider state and CSI volumes.

use std::fs;

use super::{AGENT_IDENTITY, call, start, start_master, unpack};
use crate::harness::{Daemon, Shell, until};

/// Written by releases 0.1.0 to 0.1.3. Their agents have the same port, so a test opens them in turn.
const ARCHIVES: [&str; 4] = [
    "format-1-storage.tar.gz",
    "release-0.1.1-storage.tar.gz",
    "release-0.1.2-storage.tar.gz",
    "release-0.1.3-storage.tar.gz",
];

#[test]
fn provider_keeps_its_id_disks_and_data() {
    for archive in ARCHIVES {
        check_provider(archive);
    }
}

fn check_provider(archive: &str) {
    let scratch = unpack(archive);
    let journals = "agent/meta/slaves/latest/resource_providers/org.apache.mesos.rp.local.storage/stored";
    let provider_id = fs::read_link(scratch.path().join(journals).join("latest")).unwrap();
    let endpoint = format!("--endpoint=unix://{}", scratch.join("csi.sock"));
    let root = format!("--root={}", scratch.join("plugin"));
    let plugin =
        ["csi-plugin", &endpoint, &root, "--capacity=100MB", "--node-id=stored", "--publish-by=link"];
    let _plugin = Daemon::start(&scratch, "plugin", &plugin.map(str::to_owned));
    let (_master, address) = start_master(&scratch);
    let paths = [
        format!("--master={address}"),
        format!("--runtime_dir={}", scratch.join("runtime")),
        format!("--agent_features=file://{}", scratch.join("features.json")),
        format!("--resource_provider_config_dir={}", scratch.join("providers")),
        format!("--modules=file://{}", scratch.join("modules.json")),
    ];
    let mut flags = vec!["--launcher=posix", "--disk_profile_adaptor=org_apache_mesos_UriDiskProfileAdaptor"];
    flags.extend(paths.iter().map(String::as_str));
    flags.extend(AGENT_IDENTITY.map(|flag| if flag.starts_with("--port=") { "--port=29052" } else { flag }));
    let _agent = start(&scratch, "agent", "127.0.0.1:29052", &flags);

    let disks = until("the provider to report its disks", || {
        let agents = call(&address, "/api/v1", "GET_AGENTS");
        let mut disks = agents["agents"][0]["total_resources"].as_array()?.clone();
        disks.retain(|disk| disk["provider_id"]["value"].as_str() == provider_id.to_str());
        Some(disks).filter(|disks| !disks.is_empty())
    });
    let describe = |disk: &serde_json::Value| {
        let (source, name) = (&disk["disk"]["source"], &disk["disk"]["persistence"]["id"]);
        let (size, role) = (&disk["scalar"]["value"], &disk["reservations"][0]["role"]);
        format!("{} {} {size} {role} {name}", source["type"], source["profile"]).replace('"', "")
    };
    let mut disks: Vec<_> = disks.iter().map(describe).collect();
    disks.sort();
    assert_eq!(disks, ["MOUNT fs 10.0 null null", "MOUNT fs 40.0 db data", "RAW fs 50.0 null null"]);
    let shell = Shell { scratch: &scratch, master: &address };
    assert_eq!(shell.output("run --volume data:data 'cat data/file'"), "precious\n");
    shell.output("volumes destroy data");
    assert_eq!(fs::read_dir(scratch.join("plugin/volumes")).unwrap().count(), 1);
}

//! Tests of CSI volumes, from the agent's configuration to a task that writes to them.

mod archives;
mod crashes;
mod damage;
mod devices;
mod external;
mod lost_mounts;
mod ownership;
mod removal;
mod resize;
mod snapshots;
mod store;

use std::path::PathBuf;
use std::process::Command;
use std::time::Instant;

use serde_json::{Value, json};

use crate::harness::{
    Cluster, Daemon, Framework, Scratch, TIMEOUT, command_task, descriptors, framework_info, get_json,
    interpreter, launch, post_json, task_id, until,
};

const FEATURES: &str = r#"--agent_features={"capabilities":[{"type":"MULTI_ROLE"},{"type":"HIERARCHICAL_ROLE"},
    {"type":"RESERVATION_REFINEMENT"},{"type":"RESOURCE_PROVIDER"}]}"#;

/// Returns the flags of an agent that reads its providers from `directory`, and has the profile "fs".
fn provider_flags(scratch: &Scratch, directory: &str) -> [String; 4] {
    std::fs::create_dir_all(scratch.join(directory)).unwrap();
    let capability = json!({ "mount": {}, "access_mode": { "mode": "SINGLE_NODE_WRITER" } });
    let profiles = json!({ "profile_matrix": { "fs": { "volume_capabilities": capability } } });
    let parameters = json!([{ "key": "uri", "value": scratch.file("profiles.json", &profiles.to_string()) }]);
    let module = json!({ "name": "org_apache_mesos_UriDiskProfileAdaptor", "parameters": parameters });
    [
        FEATURES.to_owned(),
        format!("--resource_provider_config_dir={}", scratch.join(directory)),
        "--disk_profile_adaptor=org_apache_mesos_UriDiskProfileAdaptor".to_owned(),
        format!("--modules={}", json!({ "libraries": [{ "modules": [module] }] })),
    ]
}

/// An agent whose provider has 100 MB for the profile "fs", and a framework in the role "storage".
struct Storage {
    cluster: Cluster,
    framework: Framework,
    /// The directory in which the plugin stores its volumes.
    root: String,
}

impl Storage {
    fn new() -> Self {
        Self::on(Cluster::separate(0, &[], &[]), &[])
    }

    /// Adds an agent, with the extra flags `more`, to a cluster that has none yet.
    fn on(mut cluster: Cluster, more: &[&str]) -> Self {
        let root = cluster.scratch.join("storage");
        let flags = provider_flags(&cluster.scratch, "providers");
        cluster.add_agent(&flags.iter().map(String::as_str).chain(more.iter().copied()).collect::<Vec<_>>());
        cluster.until_agents(1);
        let mut info = framework_info("storage");
        info["role"] = "storage".into();
        info["checkpoint"] = true.into();
        let framework = Framework::subscribe(cluster.master(), info);
        Self { cluster, framework, root }
    }

    /// Returns a provider configuration that uses `mesos csi-plugin`.
    fn provider(&self) -> Value {
        let mesos = env!("CARGO_BIN_EXE_mesos");
        let root = &self.root;
        self.provider_on(&format!("exec {mesos} csi-plugin --root {root} --publish-by link --capacity 100MB"))
    }

    /// Returns a provider configuration that uses the Python plugin (1024 MB), if Python is available.
    fn provider_in_python(&self, version: &str) -> Option<Value> {
        std::fs::create_dir_all(&self.root).unwrap();
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../storage/csi/tests/python/plugin.py");
        let (root, descriptors) = (&self.root, descriptors(&self.cluster.scratch));
        let mut provider = self.provider_on(&format!(
            "exec {} -B {script} {version} \"${{CSI_ENDPOINT#unix://}}\" {root} {descriptors}",
            interpreter()?.display()
        ));
        if version == "1" {
            let secrets = self.cluster.scratch.file("storage/secrets", r#"{"password":"12345"}"#);
            provider["storage"]["plugin"]["containers"][0]["command"]["environment"] =
                json!({ "variables": [{ "name": "MESOS_CSI_SECRETS", "value": secrets }] });
        }
        Some(provider)
    }

    /// Returns a unique provider name. It is part of the plugin's container ID, which must be unique on the
    /// machine.
    fn name(&self) -> String {
        let name = self.cluster.scratch.path().file_name().expect("a directory with a name");
        name.to_string_lossy().replace('-', "_")
    }

    /// Returns a provider configuration whose plugin runs `command`.
    fn provider_on(&self, command: &str) -> Value {
        let services = ["CONTROLLER_SERVICE", "NODE_SERVICE"];
        let containers = json!([{ "services": services, "command": { "value": command } }]);
        let plugin =
            json!({ "type": "org.apache.mesos.csi.test", "name": "local", "containers": containers });
        let (kind, name) = ("org.apache.mesos.rp.local.storage", self.name());
        json!({ "type": kind, "name": name, "storage": { "plugin": plugin } })
    }

    fn configure(&self, call: &str, part: Value) -> u16 {
        let call = json!({ "type": call, call.to_lowercase(): part });
        post_json(self.cluster.agent(0), "/api/v1", &call).status
    }

    /// Returns the next status update of an operation.
    fn next_status(&mut self, operation: &str) -> Value {
        self.framework.expect(&format!("an update of {operation}"), |event| {
            let status = &event["update_operation_status"]["status"];
            (status["operation_id"]["value"] == operation).then(|| status.clone())
        })
    }

    fn acknowledge(&self, status: &Value) {
        let acknowledge = json!({ "agent_id": status["agent_id"], "operation_id": status["operation_id"],
            "uuid": status["uuid"]["value"] });
        let kind = "ACKNOWLEDGE_OPERATION_STATUS";
        self.framework.call(json!({ "type": kind, "acknowledge_operation_status": acknowledge }));
    }

    /// Waits for an operation to finish and acknowledges the update.
    fn finished(&mut self, operation: &str) {
        let status = self.next_status(operation);
        assert_eq!(status["state"], "OPERATION_FINISHED", "{status}");
        self.acknowledge(&status);
    }

    /// Waits until neither the master nor the agent has any operations.
    fn until_no_operations(&self) {
        let count = |address: &str| {
            let response = post_json(address, "/api/v1", &json!({ "type": "GET_OPERATIONS" })).json();
            response["get_operations"]["operations"].as_array().map_or(0, Vec::len)
        };
        until("the operations to be removed", || {
            (count(self.cluster.master()) + count(self.cluster.agent(0)) == 0).then_some(())
        });
    }

    /// Returns whether an offer is still valid, after reading all events sent so far.
    fn is_valid(&mut self, offer: &Value) -> bool {
        let unknown = json!({ "operations": [{ "operation_id": task_id("unknown") }] });
        let response = self
            .framework
            .try_call(json!({ "type": "RECONCILE_OPERATIONS", "reconcile_operations": unknown }));
        assert_eq!(response.status, 200, "{}", response.text());
        self.next_status("unknown");
        !self.framework.is_rescinded(offer)
    }

    /// Returns the next offer that has a provider disk of this type and size, and that disk.
    fn disk(&mut self, kind: &str, megabytes: f64) -> (Value, Value) {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let offer = self.framework.offer();
            assert!(
                Instant::now() < deadline,
                "timed out waiting for a {kind} disk of {megabytes} MB; last offer: {offer}"
            );
            if !self.is_valid(&offer) {
                continue;
            }
            let resources = offer["resources"].as_array().cloned().unwrap_or_default();
            let found = resources.into_iter().find(|resource| {
                resource["disk"]["source"]["type"] == kind && resource["scalar"]["value"] == megabytes
            });
            match found {
                Some(disk) => return (offer, disk),
                None => self.framework.decline(&[offer], 0.1),
            }
        }
    }
}

#[test]
fn provider_is_configured_while_the_agent_runs() {
    let storage = Storage::new();
    let info = storage.provider();
    let mut other = info.clone();
    other["attributes"] = json!([{ "name": "a", "type": "TEXT", "text": { "value": "b" } }]);
    let mut with_id = info.clone();
    with_id["id"] = json!({ "value": "x" });
    let mut nowhere = info.clone();
    nowhere["storage"]["plugin"]["containers"][0]["command"] =
        json!({ "environment": { "variables": [{ "name": "CSI_ENDPOINT", "value": "foo" }] } });
    let add = "ADD_RESOURCE_PROVIDER_CONFIG";
    let statuses = [
        storage.configure("UPDATE_RESOURCE_PROVIDER_CONFIG", json!({ "info": info })),
        storage.configure(add, json!({ "info": with_id })),
        storage.configure(add, json!({ "info": nowhere })),
        storage.configure(add, json!({ "info": info })),
        storage.configure(add, json!({ "info": info })),
        storage.configure(add, json!({ "info": other })),
    ];
    assert_eq!(statuses, [404, 400, 400, 200, 200, 409]);
    let providers = until("the provider to subscribe", || {
        let call = json!({ "type": "GET_RESOURCE_PROVIDERS" });
        let response = post_json(storage.cluster.agent(0), "/api/v1", &call).json();
        response["get_resource_providers"]["resource_providers"]
            .as_array()
            .filter(|all| !all.is_empty())
            .cloned()
    });
    assert_eq!(providers[0]["resource_provider_info"]["name"], storage.name());
    let gone = json!({ "resource_provider_id": providers[0]["resource_provider_info"]["id"] });
    assert_eq!(storage.configure("MARK_RESOURCE_PROVIDER_GONE", gone), 409);
    let name = json!({ "type": info["type"], "name": info["name"] });
    assert_eq!(storage.configure("REMOVE_RESOURCE_PROVIDER_CONFIG", name), 200);
    until("the provider's disks to be removed", || {
        let state = get_json(storage.cluster.agent(0), "/state");
        (state["resources"]["disk"] == 2048.0).then_some(())
    });
}

/// Gives an operation an ID, which requests status updates for it.
fn named(id: &str, mut operation: Value) -> Value {
    operation["id"] = task_id(id);
    operation
}

/// Runs a volume's full life cycle, from reservation through use by tasks to deletion. `pool` is the
/// provider's capacity before and after, in MB.
fn check_volume_life_cycle(storage: &mut Storage, provider: &Value, pool: [f64; 2]) {
    assert_eq!(storage.configure("ADD_RESOURCE_PROVIDER_CONFIG", json!({ "info": provider })), 200);
    let (offer, raw) = storage.disk("RAW", pool[0]);
    assert_eq!(raw["disk"]["source"]["profile"], "fs", "{raw}");
    let mut reserved = raw;
    reserved["scalar"]["value"] = 40.0.into();
    reserved["role"] = "storage".into();
    reserved["reservation"] = json!({});
    let create = json!({ "source": reserved, "target_type": "MOUNT" });
    let operations = [
        named("reserve", json!({ "type": "RESERVE", "reserve": { "resources": [reserved] } })),
        named("disk", json!({ "type": "CREATE_DISK", "create_disk": create })),
    ];
    storage.framework.accept(&offer, &operations);
    storage.finished("reserve");
    storage.finished("disk");

    let (offer, disk) = storage.disk("MOUNT", 40.0);
    let mut volume = disk.clone();
    volume["disk"]["persistence"] = json!({ "id": "data" });
    volume["disk"]["volume"] = json!({ "container_path": "data", "mode": "RW" });
    let mut task = command_task("write", &offer, "echo hello > data/file");
    task["resources"].as_array_mut().unwrap().push(volume.clone());
    let create = named("volume", json!({ "type": "CREATE", "create": { "volumes": [volume] } }));
    storage.framework.accept(&offer, &[create, launch(&[task])]);
    let status = storage.next_status("volume");
    assert_eq!(status["state"], "OPERATION_FINISHED", "{status}");
    let end = storage.framework.updates_to_end("write").pop().unwrap();
    assert_eq!(end["state"], "TASK_FINISHED", "{end}");
    let found = Command::new("find").args([&storage.root, "-name", "file"]).output().unwrap();
    assert!(!found.stdout.is_empty(), "the task did not write to the volume");

    storage.cluster.agent_daemon(0).kill();
    storage.cluster.restart_agent(0);
    let (offer, again) = storage.disk("MOUNT", 40.0);
    assert_eq!(again["disk"]["persistence"]["id"], "data", "{again}");
    // The provider still has the unacknowledged update.
    storage.acknowledge(&status);
    storage.until_no_operations();
    let mut task = command_task("read", &offer, "test \"$(cat data/file)\" = hello");
    let mut used = again;
    used["disk"]["volume"] = volume["disk"]["volume"].clone();
    task["resources"].as_array_mut().unwrap().push(used);
    storage.framework.accept(&offer, &[launch(&[task])]);
    let end = storage.framework.updates_to_end("read").pop().unwrap();
    assert_eq!(end["state"], "TASK_FINISHED", "{end}");

    let (offer, volume) = storage.disk("MOUNT", 40.0);
    let mut bare = volume.clone();
    bare["disk"] = disk["disk"].clone();
    let mut free = bare.clone();
    free["role"] = "*".into();
    free.as_object_mut().unwrap().remove("reservation");
    let operations = [
        named("destroy", json!({ "type": "DESTROY", "destroy": { "volumes": [volume] } })),
        named("unreserve", json!({ "type": "UNRESERVE", "unreserve": { "resources": [bare] } })),
        named("delete", json!({ "type": "DESTROY_DISK", "destroy_disk": { "source": free } })),
    ];
    storage.framework.accept(&offer, &operations);
    for operation in ["destroy", "unreserve", "delete"] {
        storage.finished(operation);
    }
    storage.disk("RAW", pool[1]);
    storage.until_no_operations();
}

#[test]
fn provider_authenticates_with_a_token_when_authentication_is_required() {
    let mut storage = Storage::new();
    let file = |name: &str, text: &str| storage.cluster.scratch.file(name, text);
    file("providers/provider.json", &storage.provider().to_string());
    let flags = [
        "--authenticate_http_readwrite".to_owned(),
        format!("--http_credentials={}", file("credentials", "ann hunter2\n")),
        format!("--jwt_secret_key={}", file("key", "of tokens")),
    ];
    let cluster = &mut storage.cluster;
    cluster.agent_daemon(0).kill();
    cluster.configure_agent(0, &flags.each_ref().map(String::as_str));
    cluster.restart_agent(0);
    until("the provider's disks to be reported", || {
        let agents = post_json(cluster.master(), "/api/v1", &json!({ "type": "GET_AGENTS" })).json();
        let total =
            agents["get_agents"]["agents"][0]["total_resources"].as_array().cloned().unwrap_or_default();
        total.iter().any(|resource| resource["provider_id"].is_object()).then_some(())
    });
}

#[test]
fn data_persists_with_the_built_in_plugin() {
    let mut storage = Storage::new();
    let provider = storage.provider();
    check_volume_life_cycle(&mut storage, &provider, [100.0; 2]);
}

/// A guard that unmounts everything below a directory, even if the test fails.
struct Mounts(PathBuf);

impl Drop for Mounts {
    fn drop(&mut self) {
        for point in mesos_linux::mounts::below(&self.0).unwrap_or_default().iter().rev() {
            let _ = mesos_linux::mounts::unmount(point);
        }
    }
}

#[test]
fn data_persists_with_a_plugin_that_mounts_in_its_own_namespace() {
    if !nix::unistd::geteuid().is_root() {
        return mesos_testing::skip("mounting requires root");
    }
    let cluster = Cluster::separate(0, &[], &[]);
    let cgroups = format!("--cgroups_root={}", cluster.scratch.cgroups_root());
    let mut storage = Storage::on(cluster, &["--isolation=filesystem/linux", &cgroups]);
    let _mounts = Mounts(storage.cluster.scratch.path().to_owned());
    let (mesos, root) = (env!("CARGO_BIN_EXE_mesos"), &storage.root);
    let provider = storage.provider_on(&format!("exec {mesos} csi-plugin --root {root} --capacity 100MB"));
    check_volume_life_cycle(&mut storage, &provider, [100.0; 2]);
}

#[test]
fn data_persists_with_a_python_plugin() {
    for version in ["1", "0.1"] {
        let mut storage = Storage::new();
        let Some(provider) = storage.provider_in_python(version) else { return };
        check_volume_life_cycle(&mut storage, &provider, [1024.0; 2]);
    }
}

#[test]
#[ignore = "requires root and the Kubernetes hostpath plugin at MESOS_TEST_HOSTPATH"]
fn data_persists_with_the_hostpath_plugin() {
    let plugin = std::env::var("MESOS_TEST_HOSTPATH").expect("MESOS_TEST_HOSTPATH");
    let mut storage = Storage::new();
    let flags = "--nodeid here --max-volume-size 104857600 --enable-attach --check-volume-lifecycle";
    let command = format!("exec {plugin} --endpoint $CSI_ENDPOINT --statedir {} {flags}", storage.root);
    let provider = storage.provider_on(&command);
    // The plugin always reports 100 MB available, even to the restarted agent while 40 MB are in use.
    check_volume_life_cycle(&mut storage, &provider, [100.0, 140.0]);
}

#[test]
fn already_running_plugin_is_used() {
    let mut storage = Storage::new();
    let endpoint = format!("unix://{}", storage.cluster.scratch.join("csi.sock"));
    let arguments = ["csi-plugin", "--endpoint", &endpoint, "--root", &storage.root, "--capacity", "100MB"];
    let _plugin = Daemon::start(&storage.cluster.scratch, "plugin", &arguments.map(str::to_owned));
    let mut provider = storage.provider_on("");
    provider["storage"]["plugin"]["containers"][0]["command"] =
        json!({ "environment": { "variables": [{ "name": "CSI_ENDPOINT", "value": endpoint }] } });
    assert_eq!(storage.configure("ADD_RESOURCE_PROVIDER_CONFIG", json!({ "info": provider })), 200);
    storage.disk("RAW", 100.0);
}

#[test]
fn terminal_operation_status_is_resent_after_agent_and_master_restarts() {
    let mut storage = Storage::new();
    let cpus = json!({ "name": "cpus", "type": "SCALAR", "scalar": { "value": 0.1 }, "role": "storage",
        "reservation": {} });
    let reserve = json!({ "type": "RESERVE", "reserve": { "resources": [cpus] } });
    let (offer, status) = loop {
        let offer = storage.framework.offer();
        storage.framework.accept(&offer, &[named("reserve", reserve.clone())]);
        let status = storage.next_status("reserve");
        // The first offer is rescinded when the agent reports its providers.
        if status["state"] != "OPERATION_DROPPED" {
            break (offer, status);
        }
    };
    assert_eq!(status["state"], "OPERATION_FINISHED", "{status}");
    assert_eq!(status["agent_id"], offer["agent_id"]);
    storage.cluster.agent_daemon(0).kill();
    storage.cluster.restart_agent(0);
    assert_eq!(storage.next_status("reserve"), status);

    storage.cluster.restart_master();
    storage.framework.fail_over();
    assert_eq!(storage.next_status("reserve"), status);
    let reconcile = json!({ "type": "RECONCILE_OPERATIONS", "reconcile_operations": {} });
    let response = storage.framework.try_call(reconcile).json();
    let known = &response["reconcile_operations"]["operation_statuses"];
    assert_eq!(known[0]["state"], "OPERATION_FINISHED", "{response}");
    storage.acknowledge(&status);
    storage.until_no_operations();
}

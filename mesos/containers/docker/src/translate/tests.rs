use mesos_api::json::from_value;
use mesos_api::v1::Resource;
use mesos_linux_containerizer::Volume;

use super::*;

fn options() -> Options {
    Options { work_dir: "/work".into(), sandbox_directory: "/in".into(), ..Options::default() }
}

fn scalar(name: &str, value: f64) -> Resource {
    from_value(&json!({ "name": name, "type": "SCALAR", "scalar": { "value": value } })).unwrap()
}

fn parse(text: &str) -> Value {
    serde_json::from_str(text).unwrap()
}

/// Returns the configuration of an executor with port 31000 and these fields in its `ContainerInfo`.
fn config(fields: &str) -> ContainerConfig {
    let mut info = parse(&format!("{{{fields}}}"));
    info["type"] = json!("DOCKER");
    if info["docker"]["image"].is_null() {
        info["docker"]["image"] = json!("busybox");
    }
    let ports = parse(r#"{"name":"ports","type":"RANGES","ranges":{"range":[{"begin":31000,"end":31000}]}}"#);
    ContainerConfig {
        container: Some(from_value(&info).unwrap()),
        resources: vec![scalar("cpus", 0.5), scalar("mem", 64.0), from_value(&ports).unwrap()],
        ..ContainerConfig::new(from_value(&json!({ "shell": false })).unwrap(), "/out")
    }
}

fn body(config: &ContainerConfig) -> Value {
    json!(plan("c", config, &options()).unwrap().body)
}

fn parameter(key: &str, value: &str) -> String {
    format!(r#""docker":{{"parameters":[{{"key":"{key}","value":"{value}"}}]}}"#)
}

fn volume(fields: &str) -> String {
    format!(r#""volumes":[{{"container_path":"/v","mode":"RW",{fields}}}]"#)
}

fn mapping(network: &str, host: u32, container: u32, protocol: &str) -> String {
    let mapping = json!({ "host_port": host, "container_port": container, "protocol": protocol });
    format!(r#""docker":{{"network":"{network}","port_mappings":[{mapping}]}}"#)
}

#[test]
fn default_container_has_its_sandbox_limits_and_host_network() {
    let expected = json!({
        "Image": "busybox",
        "Env": ["MESOS_CONTAINER_NAME=mesos-c", "MESOS_SANDBOX=/in"],
        "Labels": { OWNER_LABEL: "/work" },
        "HostConfig": {
            "CpuShares": 512,
            "Memory": 64 << 20,
            "MemoryReservation": 64 << 20,
            "NetworkMode": "host",
            "Privileged": false,
            "Mounts": [{ "Type": "bind", "Source": "/out", "Target": "/in" }],
        },
    });
    assert_eq!(body(&config("")), expected);
    let strict = Options { enable_cfs: true, limit_swap: true, ..options() };
    let host = &plan("c", &config(""), &strict).unwrap().body["HostConfig"];
    assert_eq!([&host["CpuQuota"], &host["MemorySwap"]], [50_000, 64 << 20]);
}

#[test]
fn fields_and_parameters_map_to_api_fields() {
    let user =
        r#""docker":{"network":"USER"},"network_infos":[{"name":"n","ip_addresses":[{"ip_address":"::2"}]}]"#;
    for (fields, pointer, expected) in [
        (r#""hostname":"h""#, "/Hostname", r#""h""#),
        (r#""docker":{"privileged":true}"#, "/HostConfig/Privileged", "true"),
        (r#""docker":{"network":"NONE"}"#, "/HostConfig/NetworkMode", r#""none""#),
        (user, "/HostConfig/NetworkMode", r#""n""#),
        (user, "/NetworkingConfig/EndpointsConfig/n/IPAMConfig", r#"{"IPv6Address":"::2"}"#),
        (&mapping("BRIDGE", 31000, 53, "UDP"), "/ExposedPorts", r#"{"53/udp":{}}"#),
        (
            &mapping("BRIDGE", 31000, 80, "tcp"),
            "/HostConfig/PortBindings",
            r#"{"80/tcp":[{"HostPort":"31000"}]}"#,
        ),
        (&parameter("label", "a=b=c"), "/Labels/a", r#""b=c""#),
        (&parameter("label", OWNER_LABEL), "/Labels", r#"{"org.apache.mesos.work_dir":"/work"}"#),
        (&parameter("env", "A=b"), "/Env/2", r#""A=b""#),
        (&parameter("init", ""), "/HostConfig/Init", "true"),
        (&parameter("read-only", "false"), "/HostConfig/ReadonlyRootfs", "false"),
        (&parameter("shm-size", "2MB"), "/HostConfig/ShmSize", "2097152"),
        (&parameter("memory-swap", "-1"), "/HostConfig/MemorySwap", "-1"),
        (&parameter("tmpfs", "/t:size=1m"), "/HostConfig/Tmpfs", r#"{"/t":"size=1m"}"#),
        (&parameter("ulimit", "core=1:2"), "/HostConfig/Ulimits", r#"[{"Name":"core","Soft":1,"Hard":2}]"#),
        (&parameter("device", "/a:r"), "/HostConfig/Devices/0/CgroupPermissions", r#""r""#),
        (&parameter("device", "/a:/b"), "/HostConfig/Devices/0/PathInContainer", r#""/b""#),
    ] {
        assert_eq!(body(&config(fields)).pointer(pointer), Some(&parse(expected)), "{fields}");
    }
}

#[test]
fn volumes_become_mounts() {
    let relative = r#""volumes":[{"container_path":"v","host_path":"/h","mode":"RO"}]"#;
    let named = volume(
        r#""source":{"type":"DOCKER_VOLUME","docker_volume":{"name":"n","driver":"d",
        "driver_options":{"parameter":[{"key":"k","value":"v"}]}}}"#,
    );
    let shared = volume(
        r#""source":{"type":"HOST_PATH","host_path":{"path":"/h",
        "mount_propagation":{"mode":"BIDIRECTIONAL"}}}"#,
    );
    let own = volume(r#""source":{"type":"SANDBOX_PATH","sandbox_path":{"type":"SELF","path":"p"}}"#);
    for (fields, name, expected) in [
        (relative, "Target", r#""/in/v""#),
        (relative, "ReadOnly", "true"),
        (r#""volumes":[{"container_path":"/v","mode":"RW"}]"#, "Type", r#""volume""#),
        (&volume(r#""host_path":"/a:b""#), "Source", r#""/a:b""#),
        (&volume(r#""host_path":"./h""#), "Source", r#""/out/h""#),
        (&(volume(r#""host_path":"h""#) + r#","docker":{"volume_driver":"d"}"#), "Source", r#""h""#),
        (&named, "VolumeOptions", r#"{"DriverConfig":{"Name":"d","Options":{"k":"v"}}}"#),
        (&shared, "BindOptions", r#"{"Propagation":"rshared"}"#),
        (&own, "Source", r#""/out/p""#),
    ] {
        assert_eq!(body(&config(fields))["HostConfig"]["Mounts"][1][name], parse(expected), "{fields}");
    }
}

#[test]
fn persistent_volume_is_resolved_by_its_sandbox_path_and_stays_read_only() {
    let mut config = config(&volume(r#""host_path":"data/part""#));
    config.volumes.insert(Volume { path: "data".into(), directory: "/kept".into() });
    let disk = from_value(&json!({ "volume": { "container_path": "data", "mode": "RO" } })).ok();
    config.resources.push(Resource { disk, ..scalar("disk", 1.0) });
    let mounts = &body(&config)["HostConfig"]["Mounts"];
    assert_eq!(
        mounts[1],
        json!({ "Type": "bind", "Source": "/kept", "Target": "/in/data", "ReadOnly": true })
    );
    assert_eq!(
        mounts[2],
        json!({ "Type": "bind", "Source": "/kept/part", "Target": "/v", "ReadOnly": true })
    );
}

#[test]
fn invalid_or_unsupported_fields_are_named_in_the_error() {
    for (fields, words) in [
        (r#""docker":{"image":"../containers/x"}"#, " is not a valid image name"),
        (r#""docker":{"network":"USER"}"#, "exactly one entry in 'network_infos'"),
        (r#""tty_info":{}"#, "'tty_info'"),
        (r#""linux_info":{"bounding_capabilities":{}}"#, "'linux_info'"),
        (r#""rlimit_info":{"rlimits":[{"type":"RLMT_CORE"}]}"#, "'rlimit_info'"),
        (&mapping("HOST", 31000, 80, "tcp"), "BRIDGE or USER"),
        (&mapping("BRIDGE", 22, 80, "tcp"), "port 22 in"),
        (&mapping("BRIDGE", 31000, 65536, "tcp"), "'65536/tcp'"),
        (&mapping("BRIDGE", 31000, 80, "http"), "'80/http'"),
        (&parameter("name", "mine"), "'name' is not supported: expected an option of"),
        (&parameter("init", "yes"), "'yes' for parameter 'init': expected true or false"),
        (&parameter("shm-size", "99999999999t"), "expected a size"),
        (&parameter("shm-size", "1ü"), "expected a size"),
        (&parameter("ulimit", "core"), "expected NAME=SOFT"),
        (&volume(r#""host_path":"a/../..""#), "volume '/v': 'a/../..' is not within the sandbox"),
        (&volume(r#""source":{"type":"SECRET"}"#), "volume '/v': its source must be"),
        (&volume(r#""image":{"type":"DOCKER"}"#), "image volumes are not supported"),
    ] {
        let error = plan("c", &config(fields), &options()).unwrap_err();
        assert!(error.contains(words), "{fields}: {error}");
    }
}

#[test]
fn command_overrides_the_image_entrypoint_and_command() {
    for (command, expected) in [
        (r#"{"value":"a b"}"#, Some(r#"{"Entrypoint":["/bin/sh"],"Cmd":["-c","a b"]}"#)),
        (r#"{"shell":false}"#, Some("{}")),
        (r#"{"shell":false,"arguments":["b"]}"#, Some(r#"{"Cmd":["b"]}"#)),
        (r#"{"shell":false,"value":"a","arguments":["b"]}"#, Some(r#"{"Entrypoint":["a"],"Cmd":["b"]}"#)),
        ("{}", None),
    ] {
        let mut body = json!({});
        let set = command::set(&mut body, &from_value(&parse(command)).unwrap());
        assert_eq!(set.ok().map(|()| json!(body)), expected.map(parse), "{command}");
    }
}

#[test]
fn host_variables_are_omitted_and_tasks_get_no_executor_variables() {
    let variables = |names: &[&str]| names.iter().map(|name| ((*name).to_owned(), "x".to_owned())).collect();
    let mut config = config("");
    config.environment = variables(&["PATH", "HOOK", "MESOS_TOKEN"]);
    let secret =
        json!({ "name": "S", "type": "SECRET", "secret": { "type": "VALUE", "value": { "data": "eA==" } } });
    config.command.environment = from_value(&json!({ "variables": [secret] })).ok();
    for (for_task, by_flag, expected) in [
        (true, false, "HOOK S"),
        (true, true, "HOOK S"),
        (false, false, "HOOK MESOS_TOKEN S"),
        (false, true, "HOOK MESOS_TOKEN PATH S"),
    ] {
        config.image_is_for_task = for_task;
        let executor_environment = by_flag.then(|| variables(&["PATH"]));
        let options =
            Options { executor_environment, inherited_environment: variables(&["PATH"]), ..options() };
        let body = plan("c", &config, &options).unwrap().body;
        let all = body["Env"].as_array().unwrap();
        let names: Vec<_> = all.iter().filter_map(|variable| variable.as_str()?.strip_suffix("=x")).collect();
        assert_eq!(names.join(" "), expected, "{for_task} {by_flag}");
    }
}

#[test]
fn hard_memory_limit_only_grows_and_swap_limit_follows() {
    let has = json!({ "CpuShares": 1024, "Memory": 64 << 20, "MemoryReservation": 64 << 20, "MemorySwap": 65 << 20 });
    for (cpus, mem, expected) in [
        (1.0, 64.0, Value::Null),
        (0.001, 1.0, json!({ "CpuShares": 2, "MemoryReservation": 32 << 20 })),
        (1.0, 90.0, json!({ "Memory": 90 << 20, "MemoryReservation": 90 << 20, "MemorySwap": 91 << 20 })),
    ] {
        let limits = Limits::new(&[scalar("cpus", cpus), scalar("mem", mem)], Default::default(), false);
        assert_eq!(json!(limits.change(&json!({ "HostConfig": has }))), expected, "{cpus} {mem}");
    }
}

#[test]
fn csi_volumes_and_block_disks_are_rejected() {
    let error = |config: &ContainerConfig| plan("c", config, &options()).unwrap_err();
    for source in [
        r#""type":"CSI_VOLUME""#,
        r#""type":"HOST_PATH","host_path":{"path":"/"},"csi_volume":{"plugin_name":"p"}"#,
    ] {
        let error = error(&config(&volume(&format!(r#""source":{{{source}}}"#))));
        assert!(error.contains("do not support volumes of type CSI_VOLUME"), "{error}");
    }
    let disk = Some(from_value(&json!({ "source": { "type": "BLOCK" } })).unwrap());
    let resources = vec![Resource { disk, ..scalar("disk", 1.0) }];
    assert!(error(&ContainerConfig { resources, ..config("") }).contains("do not support BLOCK disks"));
}

#[test]
fn default_dns_applies_by_network_unless_parameters_set_dns() {
    let entry = |mode: &str, name: &str, server: &str| {
        from_value(&json!({ "network_mode": mode, "network_name": name, "dns": { "nameservers": [server] } }))
            .unwrap()
    };
    let default_dns =
        vec![entry("USER", "", "any"), entry("USER", "a", "named"), entry("BRIDGE", "", "bridge")];
    let options = Options { default_dns, ..options() };
    for (fields, expected) in [
        (r#""docker":{"network":"BRIDGE"}"#, json!(["bridge"])),
        (r#""docker":{"network":"USER"},"network_infos":[{"name":"a"}]"#, json!(["named"])),
        (r#""docker":{"network":"USER"},"network_infos":[{"name":"b"}]"#, json!(["any"])),
        (r#""docker":{"network":"HOST"}"#, Value::Null),
        (r#""docker":{"network":"BRIDGE","parameters":[{"key":"dns-search","value":"x"}]}"#, Value::Null),
    ] {
        assert_eq!(
            plan("c", &config(fields), &options).unwrap().body["HostConfig"]["Dns"],
            expected,
            "{fields}"
        );
    }
}

#[test]
fn executor_gets_the_agents_address_only_on_the_host_network() {
    let mut options = options();
    options.inherited_environment.insert("LIBPROCESS_IP".into(), "10.0.0.1".into());
    for (network, expected) in [("HOST", true), ("BRIDGE", false)] {
        let mut config = config(&format!(r#""docker":{{"network":"{network}"}}"#));
        config.environment = options.inherited_environment.clone();
        let variables = plan("c", &config, &options).unwrap().body["Env"].to_string();
        assert_eq!(variables.contains("LIBPROCESS_IP=10.0.0.1"), expected, "{variables}");
    }
}

#[test]
fn parameter_replaces_the_same_limit_at_the_launch_and_in_updates() {
    let options = Options { enable_cfs: true, limit_swap: true, ..options() };
    let larger = Limits::new(&[scalar("cpus", 2.0), scalar("mem", 512.0)], Default::default(), true);
    for (key, value, expected, updated) in [
        ("cpus", "1", json!({ "CpuQuota": null }), "CpuShares Memory MemoryReservation MemorySwap"),
        ("cpu-period", "10000", json!({ "CpuQuota": 5000 }), "CpuShares Memory MemoryReservation MemorySwap"),
        ("cpu-shares", "7", json!({ "CpuShares": 7 }), "CpuQuota Memory MemoryReservation MemorySwap"),
        (
            "memory",
            "128m",
            json!({ "MemorySwap": 128 << 20, "MemoryReservation": null }),
            "CpuQuota CpuShares",
        ),
    ] {
        let body = plan("c", &config(&parameter(key, value)), &options).unwrap().body;
        for (field, value) in expected.as_object().unwrap() {
            assert_eq!(body["HostConfig"][field], *value, "{key}: {field}");
        }
        let change = larger.change(&json!({ "Config": body, "HostConfig": body["HostConfig"] })).unwrap();
        let mut fields: Vec<&str> = change.as_object().unwrap().keys().map(String::as_str).collect();
        fields.sort_unstable();
        assert_eq!(fields.join(" "), updated, "{key}");
    }
}

//! Maps `parameters`, which are `docker run` options, to the corresponding fields of the Docker Engine API.

mod values;

use mesos_api::v1::Parameter;
use serde_json::{Value, json};

use super::push;
use Form::{Entry, ExposedPorts, List, One, PublishedPorts};
use values::{
    Parsed, cpus, device, device_rate, device_weight, duration, extra_host, fields, flag, gpus,
    health_command, mount, no_health_check, number, restart_policy, size, text, ulimit,
};

/// How a parameter's value is parsed and stored.
#[derive(Clone, Copy)]
enum Form {
    /// A value that replaces the field.
    One(fn(&str) -> Parsed),
    /// An item appended to a list.
    List(fn(&str) -> Parsed),
    /// An entry added to a map. The character separates the key from the value.
    Entry(char),
    ExposedPorts,
    PublishedPorts,
}

/// The options that have a field in the request body, each with its path. `*` stands for the container's network.
const KNOWN: &[(&str, &str, Form)] = &[
    ("add-host", "HostConfig.ExtraHosts", List(extra_host)),
    ("annotation", "HostConfig.Annotations", Entry('=')),
    ("blkio-weight", "HostConfig.BlkioWeight", One(number)),
    ("blkio-weight-device", "HostConfig.BlkioWeightDevice", List(device_weight)),
    ("cap-add", "HostConfig.CapAdd", List(text)),
    ("cap-drop", "HostConfig.CapDrop", List(text)),
    ("cgroup-parent", "HostConfig.CgroupParent", One(text)),
    ("cgroupns", "HostConfig.CgroupnsMode", One(text)),
    ("cpu-count", "HostConfig.CpuCount", One(number)),
    ("cpu-percent", "HostConfig.CpuPercent", One(number)),
    ("cpu-period", "HostConfig.CpuPeriod", One(number)),
    ("cpu-quota", "HostConfig.CpuQuota", One(number)),
    ("cpu-rt-period", "HostConfig.CpuRealtimePeriod", One(number)),
    ("cpu-rt-runtime", "HostConfig.CpuRealtimeRuntime", One(number)),
    ("cpu-shares", "HostConfig.CpuShares", One(number)),
    ("cpus", "HostConfig.NanoCpus", One(cpus)),
    ("cpuset-cpus", "HostConfig.CpusetCpus", One(text)),
    ("cpuset-mems", "HostConfig.CpusetMems", One(text)),
    ("device", "HostConfig.Devices", List(device)),
    ("device-cgroup-rule", "HostConfig.DeviceCgroupRules", List(text)),
    ("device-read-bps", "HostConfig.BlkioDeviceReadBps", List(device_rate)),
    ("device-read-iops", "HostConfig.BlkioDeviceReadIOps", List(device_rate)),
    ("device-write-bps", "HostConfig.BlkioDeviceWriteBps", List(device_rate)),
    ("device-write-iops", "HostConfig.BlkioDeviceWriteIOps", List(device_rate)),
    ("dns", "HostConfig.Dns", List(text)),
    ("dns-opt", "HostConfig.DnsOptions", List(text)),
    ("dns-option", "HostConfig.DnsOptions", List(text)),
    ("dns-search", "HostConfig.DnsSearch", List(text)),
    ("domainname", "Domainname", One(text)),
    ("entrypoint", "Entrypoint", List(text)),
    ("env", "Env", List(text)),
    ("expose", "", ExposedPorts),
    ("gpus", "HostConfig.DeviceRequests", List(gpus)),
    ("group-add", "HostConfig.GroupAdd", List(text)),
    ("health-cmd", "Healthcheck.Test", One(health_command)),
    ("health-interval", "Healthcheck.Interval", One(duration)),
    ("health-retries", "Healthcheck.Retries", One(number)),
    ("health-start-interval", "Healthcheck.StartInterval", One(duration)),
    ("health-start-period", "Healthcheck.StartPeriod", One(duration)),
    ("health-timeout", "Healthcheck.Timeout", One(duration)),
    ("hostname", "Hostname", One(text)),
    ("init", "HostConfig.Init", One(flag)),
    ("interactive", "OpenStdin", One(flag)),
    ("io-maxbandwidth", "HostConfig.IOMaximumBandwidth", One(size)),
    ("io-maxiops", "HostConfig.IOMaximumIOps", One(number)),
    ("ip", "NetworkingConfig.EndpointsConfig.*.IPAMConfig.IPv4Address", One(text)),
    ("ip6", "NetworkingConfig.EndpointsConfig.*.IPAMConfig.IPv6Address", One(text)),
    ("ipc", "HostConfig.IpcMode", One(text)),
    ("isolation", "HostConfig.Isolation", One(text)),
    ("kernel-memory", "HostConfig.KernelMemory", One(size)),
    ("label", "Labels", Entry('=')),
    ("link", "HostConfig.Links", List(text)),
    ("link-local-ip", "NetworkingConfig.EndpointsConfig.*.IPAMConfig.LinkLocalIPs", List(text)),
    ("log-driver", "HostConfig.LogConfig.Type", One(text)),
    ("log-opt", "HostConfig.LogConfig.Config", Entry('=')),
    ("mac-address", "MacAddress", One(text)),
    ("mac-address", "NetworkingConfig.EndpointsConfig.*.MacAddress", One(text)),
    ("memory", "HostConfig.Memory", One(size)),
    ("memory-reservation", "HostConfig.MemoryReservation", One(size)),
    ("memory-swap", "HostConfig.MemorySwap", One(size)),
    ("memory-swappiness", "HostConfig.MemorySwappiness", One(number)),
    ("mount", "HostConfig.Mounts", List(mount)),
    ("net", "HostConfig.NetworkMode", One(text)),
    ("net-alias", "NetworkingConfig.EndpointsConfig.*.Aliases", List(text)),
    ("network", "HostConfig.NetworkMode", One(text)),
    ("network-alias", "NetworkingConfig.EndpointsConfig.*.Aliases", List(text)),
    ("no-healthcheck", "Healthcheck.Test", One(no_health_check)),
    ("oom-kill-disable", "HostConfig.OomKillDisable", One(flag)),
    ("oom-score-adj", "HostConfig.OomScoreAdj", One(number)),
    ("pid", "HostConfig.PidMode", One(text)),
    ("pids-limit", "HostConfig.PidsLimit", One(number)),
    ("privileged", "HostConfig.Privileged", One(flag)),
    ("publish", "", PublishedPorts),
    ("publish-all", "HostConfig.PublishAllPorts", One(flag)),
    ("read-only", "HostConfig.ReadonlyRootfs", One(flag)),
    ("restart", "HostConfig.RestartPolicy", One(restart_policy)),
    ("rm", "HostConfig.AutoRemove", One(flag)),
    ("runtime", "HostConfig.Runtime", One(text)),
    ("security-opt", "HostConfig.SecurityOpt", List(text)),
    ("shm-size", "HostConfig.ShmSize", One(size)),
    ("stop-signal", "StopSignal", One(text)),
    ("stop-timeout", "StopTimeout", One(number)),
    ("storage-opt", "HostConfig.StorageOpt", Entry('=')),
    ("sysctl", "HostConfig.Sysctls", Entry('=')),
    ("tmpfs", "HostConfig.Tmpfs", Entry(':')),
    ("tty", "Tty", One(flag)),
    ("ulimit", "HostConfig.Ulimits", List(ulimit)),
    ("user", "User", One(text)),
    ("userns", "HostConfig.UsernsMode", One(text)),
    ("uts", "HostConfig.UTSMode", One(text)),
    ("volume", "HostConfig.Binds", List(text)),
    ("volume-driver", "HostConfig.VolumeDriver", One(text)),
    ("volumes-from", "HostConfig.VolumesFrom", List(text)),
    ("workdir", "WorkingDir", One(text)),
];

pub(super) fn add(body: &mut Value, parameters: &[Parameter]) -> Result<(), String> {
    let parameters = parameters.iter().map(expand_network).collect::<Result<Vec<_>, _>>()?.concat();
    let last = |keys: &[&str]| parameters.iter().rfind(|parameter| keys.contains(&parameter.key.as_str()));
    let network = last(&["net", "network"]).map(|parameter| parameter.value.as_str());
    let network = network.or(body["HostConfig"]["NetworkMode"].as_str()).unwrap_or_default().to_owned();
    for Parameter { key, value } in &parameters {
        if key == "device" && values::is_cdi_name(value) {
            super::gpus::request(body, std::slice::from_ref(value));
            continue;
        }
        let mut rows = KNOWN.iter().filter(|(name, ..)| name == key).peekable();
        if rows.peek().is_none() {
            return Err(format!(
                "parameter '{key}' is not supported: expected an option of 'docker run' that configures the \
                 container, without dashes"
            ));
        }
        for (_, path, form) in rows {
            let names = path.split_terminator('.').map(|name| if name == "*" { &network } else { name });
            let place = names.fold(&mut *body, |place, name| &mut place[name]);
            put(place, *form, value).map_err(|expected| {
                format!("invalid value '{value}' for parameter '{key}': expected {expected}")
            })?;
        }
    }
    Ok(())
}

/// Rewrites the long form of `network`, `name=NAME,alias=ALIAS,...`, as separate options.
fn expand_network(parameter: &Parameter) -> Result<Vec<Parameter>, String> {
    if !["net", "network"].contains(&parameter.key.as_str()) || !parameter.value.contains('=') {
        return Ok(vec![parameter.clone()]);
    }
    let option = |(key, value): (&str, &str)| {
        let key = match key {
            "name" => "network",
            "alias" => "network-alias",
            "ip" | "ip6" | "link-local-ip" | "mac-address" => key,
            _ => return Err(format!("key '{key}' of parameter '{}' is not supported", parameter.key)),
        };
        Ok(Parameter { key: key.to_owned(), value: value.to_owned() })
    };
    fields(&parameter.value).map(option).collect()
}

/// Parses `text` and stores it in `place`. The error describes the expected format.
fn put(place: &mut Value, form: Form, text: &str) -> Result<(), &'static str> {
    match form {
        One(parse) => *place = parse(text)?,
        List(parse) => push(place, parse(text)?),
        Entry(between) => {
            let (name, value) = text.split_once(between).unwrap_or((text, ""));
            place[name] = json!(value);
        }
        ExposedPorts | PublishedPorts => {
            for (port, binding) in values::ports(text).ok_or("[[IP:]HOST_PORT:]PORT[/PROTOCOL]")? {
                place["ExposedPorts"][&port] = json!({});
                if matches!(form, PublishedPorts) {
                    push(&mut place["HostConfig"]["PortBindings"][&port], binding);
                }
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use bollard_stubs::models::ContainerCreateBody;

    use super::*;

    /// Options of `docker run` that configure the client, and `name`, which the agent must choose.
    const REJECTED: &str = "attach cidfile detach detach-keys disable-content-trust env-file help label-file name \
                            platform pull quiet sig-proxy use-api-socket";

    fn body(key: &str, value: &str) -> Result<Value, String> {
        let mut body = json!({});
        add(&mut body, &[Parameter { key: key.into(), value: value.into() }])
            .map(|()| super::super::without_nulls(body))
    }

    /// The engine ignores unknown fields, so each is checked against the model of its API.
    #[test]
    fn every_parameter_maps_to_an_api_field() {
        // Only older versions of the API have the fields of these two.
        for (key, ..) in KNOWN.iter().filter(|(key, ..)| !["kernel-memory", "mac-address"].contains(key)) {
            let samples = ["1", "1s", "/a:1", "a=1", "target=/a", "no", "private", "default"];
            let is_modeled = |body: Value| {
                serde_json::from_value::<ContainerCreateBody>(body.clone())
                    .is_ok_and(|typed| json!(typed) == body)
            };
            assert!(samples.iter().any(|value| body(key, value).is_ok_and(is_modeled)), "{key}");
        }
    }

    #[test]
    fn every_option_of_docker_run_is_supported_or_documented() {
        let Ok(help) = std::process::Command::new("docker").args(["run", "--help"]).output() else {
            return mesos_testing::skip("needs docker");
        };
        let help = String::from_utf8_lossy(&help.stdout);
        let lines = help.lines().map(str::trim_start).filter(|line| line.starts_with('-'));
        let options: Vec<_> = lines.filter_map(|line| line.split_once("--")?.1.split(' ').next()).collect();
        assert!(options.contains(&"cpu-quota"), "{help}");
        for option in options.into_iter().filter(|option| KNOWN.iter().all(|(key, ..)| key != option)) {
            assert!(REJECTED.split(' ').any(|rejected| rejected == option), "{option}");
        }
        for option in REJECTED.split(' ').filter(|option| *option != "help") {
            assert!(include_str!("../../../../docs/docker.md").contains(&format!("`{option}`")), "{option}");
        }
    }

    #[test]
    fn values_have_the_syntax_of_docker_run() {
        let binding = |ip: &str, port: &str| json!([{"HostIp": ip, "HostPort": port}]);
        let mount = json!({"Type": "volume", "Source": "v", "Target": "/t", "ReadOnly": true,
            "VolumeOptions": {"DriverConfig": {"Options": {"o": "a=1,b"}}}});
        for (key, value, pointer, expected) in [
            ("memory", "1.5GiB", "/HostConfig/Memory", json!(3 << 29)),
            ("cpus", "0.25", "/HostConfig/NanoCpus", json!(250_000_000)),
            ("add-host", "a=[::1]", "/HostConfig/ExtraHosts", json!(["a:::1"])),
            ("add-host", "a:::1", "/HostConfig/ExtraHosts", json!(["a:::1"])),
            ("network", "alias=a,name=n", "/NetworkingConfig/EndpointsConfig/n/Aliases", json!(["a"])),
            ("tty", "T", "/Tty", json!(true)),
            ("health-interval", "1m0.5s", "/Healthcheck/Interval", json!(60_500_000_000_u64)),
            ("health-cmd", "a b", "/Healthcheck/Test", json!(["CMD-SHELL", "a b"])),
            ("restart", "on-failure:3", "/HostConfig/RestartPolicy/MaximumRetryCount", json!(3)),
            ("device-read-bps", "/dev/a:1kb", "/HostConfig/BlkioDeviceReadBps/0/Rate", json!(1024)),
            ("expose", "80-81/udp", "/ExposedPorts", json!({"80/udp": {}, "81/udp": {}})),
            ("publish", "80", "/HostConfig/PortBindings/80~1tcp", binding("", "")),
            ("publish", "[::1]:90-91:80-81", "/HostConfig/PortBindings/81~1tcp", binding("::1", "91")),
            (
                "publish",
                "10.0.0.1:90-99:80",
                "/HostConfig/PortBindings/80~1tcp",
                binding("10.0.0.1", "90-99"),
            ),
            ("mount", r#"src=v,dst=/t,ro,"volume-opt=o=a=1,b""#, "/HostConfig/Mounts/0", mount),
            ("device", "nvidia.com/gpu=0:1", "/HostConfig/DeviceRequests/0/Driver", json!("cdi")),
            ("device", "a.b/c=all", "/HostConfig/DeviceRequests/0/DeviceIDs", json!(["a.b/c=all"])),
            ("device", "/dev/a=b", "/HostConfig/Devices/0/PathOnHost", json!("/dev/a=b")),
            ("gpus", "all", "/HostConfig/DeviceRequests/0/Count", json!(-1)),
            ("gpus", r#""device=0,2""#, "/HostConfig/DeviceRequests/0/DeviceIDs", json!(["0", "2"])),
        ] {
            assert_eq!(body(key, value).unwrap().pointer(pointer), Some(&expected), "{key}={value}");
        }
        for (key, value) in [
            ("publish", "90-92:80-81"),
            ("expose", "0"),
            ("mount", "src=v"),
            ("cpus", "-1"),
            ("health-timeout", "5"),
        ] {
            assert!(body(key, value).unwrap_err().contains("expected"), "{key}={value}");
        }
    }
}

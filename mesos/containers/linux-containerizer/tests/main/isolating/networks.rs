//! Tests for container networks and host ports.

use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use mesos_api::v1::task_status::Reason;
use mesos_api::v1::value::{Range, Ranges};
use mesos_api::v1::{ContainerId, NetworkInfo, Resource};
use mesos_linux_containerizer::IsolationOptions;
use serde_json::json;

use super::{container, isolated_with};
use crate::fixture::{self, exited, nested, shell, until};

fixture::tests![
    listening_on_an_unallocated_port_terminates_the_container,
    container_is_reachable_only_on_its_named_network,
    address_is_released_despite_plugin_failure_or_missing_namespace,
    port_mapping_forwards_until_the_container_terminates,
];

/// The plugin directory of the Debian package.
pub(super) const PLUGINS: &str = "/usr/lib/cni";

/// Returns whether the CNI plugins are installed, and reports the test as skipped otherwise.
pub(super) fn has_plugins() -> bool {
    let found = Path::new(PLUGINS).join("ptp").exists();
    if !found {
        mesos_testing::skip("no CNI plugins found: install the Debian package 'containernetworking-plugins'");
    }
    found
}

fn listening_on_an_unallocated_port_terminates_the_container() {
    let options = IsolationOptions {
        isolation: "network/ports".into(),
        container_ports_watch_interval: Duration::from_millis(20),
        ..IsolationOptions::default()
    };
    isolated_with(options, |f| async {
        let (allowed, other) = (mesos_testing::free_port(), mesos_testing::free_port());
        let listen = |port| format!("exec python3 -m http.server {port}");
        let range = Range { begin: allowed.into(), end: allowed.into() };
        let ports = Resource {
            name: "ports".into(),
            ranges: Some(Ranges { range: vec![range] }),
            ..Default::default()
        };
        let (good, bad) = (ContainerId::from("good"), ContainerId::from("bad"));
        for (id, port) in [(&good, allowed), (&bad, other)] {
            let mut config = f.config(id, shell(&listen(port)));
            config.resources = vec![ports.clone()];
            f.containerizer.launch(id, config).await.unwrap();
        }
        let end = f.wait(&bad).await;
        assert_eq!(end.reason, Some(Reason::ContainerLimitation), "{end:?}");
        assert!(end.message.unwrap().ends_with(&format!("unallocated port(s): [{other}-{other}]")));
        while TcpStream::connect(("127.0.0.1", allowed)).is_err() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        assert_eq!(f.containerizer.containers().await.unwrap().len(), 1);
        f
    });
}

fn container_is_reachable_only_on_its_named_network() {
    if !has_plugins() {
        return;
    }
    let directory = tempfile::tempdir().unwrap();
    let subnet = format!("10.{}.{}.0/24", 200 + std::process::id() % 50, std::process::id() / 50 % 250);
    let network = json!({
        "name": "wire", "cniVersion": "0.4.0", "plugins": [{
            "type": "ptp",
            "ipam": {"type": "host-local", "subnet": subnet, "dataDir": directory.path().join("addresses")},
            "dns": {"nameservers": ["192.0.2.53"]},
        }],
    });
    fs::create_dir(directory.path().join("networks")).unwrap();
    fs::write(directory.path().join("networks/wire.conflist"), network.to_string()).unwrap();
    let options = IsolationOptions {
        isolation: "filesystem/linux,network/cni".into(),
        work_dir: directory.path().to_owned(),
        network_cni_config_dir: Some(directory.path().join("networks")),
        network_cni_plugins_dir: Some(PLUGINS.into()),
        ..IsolationOptions::default()
    };
    isolated_with(options, |f| async {
        let id = ContainerId::from("c");
        let mut config = f
            .config(&id, shell("hostname; cat /etc/resolv.conf; exec python3 -m http.server 80 2>/dev/null"));
        let wire = |name: &str| NetworkInfo { name: Some(name.into()), ..Default::default() };
        let on = |info| {
            container(|container| {
                container.network_infos = vec![info];
                container.hostname = Some("inside".into());
            })
        };
        config.container = on(wire("wire"));
        f.containerizer.launch(&id, config.clone()).await.unwrap();
        let status = f.containerizer.status(&id).await.unwrap();
        let info = &status.network_infos[0];
        let address = info.ip_addresses[0].ip_address.clone().unwrap();
        assert_eq!(info.name.as_deref(), Some("wire"));
        let mut response = String::new();
        let mut stream = loop {
            match TcpStream::connect((address.as_str(), 80)) {
                Ok(stream) => break stream,
                Err(_) => tokio::time::sleep(Duration::from_millis(10)).await,
            }
        };
        stream.write_all(b"GET /stdout HTTP/1.0\r\n\r\n").unwrap();
        stream.read_to_string(&mut response).unwrap();
        assert!(response.contains("inside\nnameserver 192.0.2.53\n"), "{response}");

        // A nested container shares the network and the name resolution files.
        let child = nested(&id, "child");
        let script = format!(
            "grep -q eth0 /proc/net/dev && grep -c . /proc/net/dev && hostname && getent hosts {address}"
        );
        assert_eq!(f.run(&child, &script).await, exited(0));
        let output = f.read(&child, "stdout");
        assert!(output.starts_with("4\ninside\n") && output.ends_with(" inside\n"), "{output}");

        let other = ContainerId::from("other");
        config.directory = f.sandbox(&other);
        config.container = on(wire("nowhere"));
        let error = f.containerizer.launch(&other, config).await.unwrap_err().to_string();
        assert!(
            error.contains("unknown network 'nowhere'") && error.ends_with("expected one of wire"),
            "{error}"
        );
        assert_eq!(f.run(&other, "! grep -q 10.2 /proc/net/dev; hostname").await, exited(0));

        f.containerizer.destroy(&id).await.unwrap();
        let left: Vec<_> = fs::read_dir(directory.path().join("addresses/wire")).unwrap().flatten().collect();
        assert!(!left.iter().any(|entry| entry.file_name().to_string_lossy().starts_with("10.")), "{left:?}");
        f
    });
}

/// Configures a network `wire` whose plugin crashes while the file `broken` exists in the directory.
fn flaky_network(directory: &Path) -> IsolationOptions {
    let subnet = format!("10.{}.{}.0/24", 150 + std::process::id() % 50, std::process::id() / 50 % 250);
    let ipam = json!({ "type": "host-local", "subnet": subnet, "dataDir": directory });
    let network =
        json!({ "name": "wire", "cniVersion": "0.4.0", "plugins": [{ "type": "flaky", "ipam": ipam }] });
    fs::create_dir(directory.join("networks")).unwrap();
    fs::write(directory.join("networks/wire.conflist"), network.to_string()).unwrap();
    plugin(
        directory,
        "flaky",
        &format!("test -e {}/broken && kill -9 $$; exec {PLUGINS}/ptp", directory.display()),
    );
    with_networks_of(directory)
}

fn plugin(directory: &Path, name: &str, script: &str) {
    fs::write(directory.join("script"), format!("#!/bin/sh\n{script}\n")).unwrap();
    // Install a copy: a file that this process wrote may still be open in another test's child, which
    // prevents executing it.
    let installed = Command::new("install").args(["script", name]).current_dir(directory).status();
    assert!(installed.unwrap().success());
}

fn with_networks_of(directory: &Path) -> IsolationOptions {
    IsolationOptions {
        isolation: "filesystem/linux,network/cni".into(),
        work_dir: directory.to_owned(),
        network_cni_config_dir: Some(directory.join("networks")),
        network_cni_plugins_dir: Some(format!("{}:{PLUGINS}", directory.display())),
        ..IsolationOptions::default()
    }
}

fn address_is_released_despite_plugin_failure_or_missing_namespace() {
    if !has_plugins() {
        return;
    }
    let directory = tempfile::tempdir().unwrap();
    let broken = directory.path().join("broken");
    let taken = || {
        let files = fs::read_dir(directory.path().join("wire")).unwrap().flatten();
        files.filter(|file| file.file_name().to_string_lossy().starts_with("10.")).count()
    };
    isolated_with(flaky_network(directory.path()), |f| async {
        let id = ContainerId::from("c");
        let mut config = f.config(&id, shell("exec sleep 600"));
        let wire = NetworkInfo { name: Some("wire".into()), ..Default::default() };
        config.container = container(|container| container.network_infos = vec![wire]);
        f.containerizer.launch(&id, config.clone()).await.unwrap();
        fs::write(&broken, "").unwrap();
        f.containerizer.destroy(&id).await.unwrap();
        let error = f.containerizer.launch(&id, config.clone()).await.unwrap_err().to_string();
        assert!(error.contains("failed to release the resources of a previous container"), "{error}");
        // Simulate a reboot.
        fs::remove_dir_all(f.directory.path().join("run")).unwrap();
        let f = f.restarted().await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        assert_eq!(taken(), 1);
        fs::remove_file(&broken).unwrap();
        until(|| taken() == 0).await;

        // Simulate a reboot while the container is running, so that its termination is not observed.
        f.containerizer.launch(&id, config.clone()).await.unwrap();
        let f = f.restarted().await;
        assert_eq!(taken(), 1);
        mesos_linux::mounts::unmount(&f.runtime(&id).join("netns")).unwrap();
        let mark = f.directory.path().display().to_string();
        drop(mesos_testing::Leftovers(mark.clone()));
        until(|| fixture::processes_with(&mark).is_empty()).await;
        fs::remove_dir_all(f.directory.path().join("run")).unwrap();
        f.containerizer.recover(Vec::new()).await.unwrap();
        until(|| taken() == 0).await;

        f.containerizer.launch(&id, config).await.unwrap();
        mesos_linux::mounts::unmount(&f.runtime(&id).join("netns")).unwrap();
        f.containerizer.destroy(&id).await.unwrap();
        assert_eq!(taken(), 0);
        f
    });
}

/// The plugins run in a network namespace that acts as the host, so that they leave no rules on the real one.
fn port_mapping_forwards_until_the_container_terminates() {
    if !has_plugins() {
        return;
    }
    let directory = tempfile::tempdir().unwrap();
    let (directory, machine) = (directory.path(), directory.path().join("machine"));
    let enter = format!("PATH=$PATH:/usr/sbin nsenter --net={}", machine.display());
    for name in ["ptp", "portmap"] {
        plugin(directory, name, &format!("{enter} {PLUGINS}/{name}"));
    }
    let ipam = json!({ "type": "host-local", "subnet": "10.1.0.0/24", "dataDir": directory });
    let network = json!({
        "name": "wire", "type": "mesos-cni-port-mapper", "chain": "MESOS", "excludeDevices": ["other0"],
        "delegate": { "type": "ptp", "ipam": ipam },
    });
    fs::create_dir(directory.join("networks")).unwrap();
    fs::write(directory.join("networks/wire.conf"), network.to_string()).unwrap();
    let outside = |script: &str| {
        let output = Command::new("sh").args(["-c", &format!("{enter} {script}")]).output().unwrap();
        String::from_utf8(output.stdout).unwrap()
    };
    isolated_with(with_networks_of(directory), |f| async {
        mesos_linux::namespaces::create_persistent_network(&machine).unwrap();
        let id = ContainerId::from("c");
        let mut config = f.config(&id, shell("echo inside >page; exec busybox httpd -f -p 80"));
        let wire = json!({ "name": "wire", "port_mappings": [{ "host_port": 31999, "container_port": 80 }] });
        config.container =
            container(|info| info.network_infos = vec![mesos_api::json::from_value(&wire).unwrap()]);
        f.containerizer.launch(&id, config).await.unwrap();
        until(|| outside("curl -sm 5 --noproxy '*' http://10.1.0.1:31999/page") == "inside\n").await;
        let before = outside("iptables -t nat -S");
        f.containerizer.destroy(&id).await.unwrap();
        let after = outside("iptables -t nat -S");
        mesos_linux::mounts::unmount(&machine).unwrap();
        assert!(
            before.contains("! -i other0") && before.contains("31999") && !after.contains("31999"),
            "{before}{after}"
        );
        f
    });
}

//! Every field of the sources' schemas either changes the job file or is listed.

use serde_json::{Value, json};

use crate::input::pointers;
use crate::{file, job};

/// The fields that a definition cannot lack. The test changes their values instead of removing them.
const REQUIRED: [&str; 6] = ["/id", "/name", "/containerPath", "/secret", "/cmd", "/command/value"];

/// Asserts that each scalar in `input` is listed, or that the job file depends on it.
#[track_caller]
fn check(text: &str) {
    let input: Value = serde_json::from_str(text).unwrap();
    let converted = job(&input);
    let listed: Vec<_> = converted
        .omitted
        .iter()
        .map(|omission| format!("/{}/", omission.field.replace(['.', '['], "/").replace(']', "")))
        .collect();
    for pointer in pointers(&input, "") {
        let mut other = input.clone();
        let value = other.pointer_mut(&pointer).unwrap();
        let is_listed = listed.iter().any(|field| format!("{pointer}/").starts_with(field));
        if is_listed || value.is_object() || value.is_array() {
            continue;
        }
        let is_item = pointer.ends_with(|last: char| last.is_ascii_digit());
        let is_required = is_item || REQUIRED.iter().any(|key| pointer.ends_with(key));
        *value = if is_required && value.is_string() { json!("other") } else { Value::Null };
        let import = mesos_job_import::convert(&other.to_string()).unwrap();
        assert_ne!(import.jobs.first().map(|it| &it.toml), Some(&converted.toml), "{pointer} was dropped");
    }
    check_unknown_keys(&input);
}

/// Asserts that an unknown key in any object is listed, unless the whole object already is.
fn check_unknown_keys(input: &Value) {
    for pointer in pointers(input, "") {
        let mut other = input.clone();
        let Some(object) = other.pointer_mut(&pointer).unwrap().as_object_mut() else { continue };
        object.insert("unknown".to_owned(), json!("1"));
        let converted = job(&other);
        let is_covered = converted.omitted.iter().any(|omission| {
            let field = omission.field.replace(['.', '['], "/").replace(']', "");
            format!("{pointer}/").starts_with(&format!("/{field}/"))
        });
        assert!(is_covered || converted.toml.contains("unknown"), "{pointer}/unknown was dropped");
    }
}

#[test]
fn fields_of_an_app_on_the_host_network() {
    check(
        r#"{
        "id": "web", "cmd": "serve", "args": ["a"], "user": "www", "role": "shop", "instances": 4, "tty": true,
        "acceptedResourceRoles": ["public"], "dependencies": ["/db"], "labels": {"a": "b"},
        "cpus": 2, "mem": 64, "disk": 5, "gpus": 1, "resourceLimits": {"cpus": 3, "mem": 256},
        "executor": "/bin/executor", "executorResources": {"cpus": 1, "mem": 64, "disk": 20},
        "backoffFactor": 3, "backoffSeconds": 2, "maxLaunchDelaySeconds": 30, "taskKillGracePeriodSeconds": 7,
        "killSelection": "OLDEST_FIRST", "constraints": [["hostname", "MAX_PER", "2"], ["a", "UNLIKE", "b"]],
        "env": {"A": "b", "B": {"secret": "used"}}, "secrets": {"used": {"source": "a"}, "idle": {"source": "b"}},
        "fetch": [{"uri": "a", "extract": false, "executable": true, "cache": true, "destPath": "b"}],
        "uris": ["c"], "storeUrls": ["d"], "requirePorts": true, "ports": [81],
        "portDefinitions": [
            {"port": 53, "name": "dns", "protocol": "udp", "labels": {"a": "b"}}, {"port": 80, "name": "www"}],
        "healthChecks": [{
            "protocol": "MESOS_HTTPS", "path": "/a", "portIndex": 1, "command": {"value": "a"},
            "gracePeriodSeconds": 1, "intervalSeconds": 2, "timeoutSeconds": 3, "delaySeconds": 4,
            "maxConsecutiveFailures": 5, "ignoreHttp1xx": true, "ipProtocol": "IPv6"}],
        "check": {
            "http": {"portIndex": 1, "port": 80, "path": "/a", "scheme": "HTTPS"}, "tcp": {"portIndex": 1, "port": 80},
            "exec": {"command": {"shell": "a"}}, "intervalSeconds": 1, "timeoutSeconds": 2, "delaySeconds": 3},
        "residency": {"relaunchEscalationTimeoutSeconds": 1, "taskLostBehavior": "RELAUNCH_AFTER_TIMEOUT"},
        "upgradeStrategy": {"maximumOverCapacity": 0.5, "minimumHealthCapacity": 0.5},
        "unreachableStrategy": {"inactiveAfterSeconds": 1, "expungeAfterSeconds": 2}
    }"#,
    );
}

#[test]
fn fields_of_an_app_in_a_container() {
    check(
        r#"{
        "id": "web", "args": ["a"], "unreachableStrategy": "disabled", "resourceLimits": {"cpus": "unlimited"},
        "networks": [{"mode": "container/bridge", "name": "a", "labels": {"a": "b"}}, {"name": "b"}],
        "healthChecks": [{"protocol": "COMMAND", "command": {"value": "a"}, "port": 80, "path": "/a"}],
        "container": {
            "docker": {
                "image": "web", "forcePullImage": true, "privileged": true, "pullConfig": {"secret": "a"},
                "credential": {"principal": "a", "secret": "b"}, "parameters": [{"key": "a", "value": "b"}]},
            "appc": {"image": "a", "id": "b", "labels": {"a": "b"}, "forcePullImage": true},
            "linuxInfo": {
                "seccomp": {"profileName": "a", "unconfined": true}, "ipcInfo": {"mode": "PRIVATE", "shmSize": 1}},
            "portMappings": [{
                "containerPort": 80, "hostPort": 81, "servicePort": 82, "name": "www", "protocol": "udp,tcp",
                "labels": {"a": "b"}, "networkNames": ["a"]}],
            "volumes": [
                {"containerPath": "/a", "hostPath": "/b", "mode": "RO"},
                {"containerPath": "/c", "secret": "a"},
                {"containerPath": "/d", "external": {
                    "size": 1, "name": "a", "provider": "dvdi", "options": {"a": "b"}, "shared": true}},
                {"containerPath": "/e", "external": {"name": "a", "provider": "csi", "options": {
                    "pluginName": "a", "nodeStageSecret": {"a": "b"}, "nodePublishSecret": {"a": "b"},
                    "volumeContext": {"a": "b"}, "capability": {
                        "accessMode": "SINGLE_NODE_WRITER", "accessType": "mount", "fsType": "xfs",
                        "mountFlags": ["a"]}}}}]}
    }"#,
    );
}

#[test]
fn fields_of_an_app_in_the_older_form() {
    check(
        r#"{
        "id": "web", "healthChecks": [{"protocol": "MESOS_TCP", "port": 90}],
        "container": {"docker": {"image": "web", "network": "BRIDGE", "portMappings": [
            {"containerPort": 80, "hostPort": 81, "servicePort": 82, "protocol": "udp", "labels": {"a": "b"}},
            {"containerPort": 90, "name": "admin"}]}},
        "ipAddress": {"groups": ["a"], "labels": {"a": "b"}, "networkName": "a", "discovery": {
            "ports": [{"number": 1, "name": "a", "protocol": "udp", "labels": {"a": "b"}}]}}
    }"#,
    );
}

/// These objects are always listed as changed, so [`check`] would accept the loss of a field in them.
#[test]
fn fields_of_readiness_checks_and_persistent_volumes() {
    let persistent = json!({ "size": 5, "type": "mount", "maxSize": 6, "profileName": "a", "constraints": [["a", "IS", "b"]] });
    let converted = job(&json!({
        "id": "web", "cmd": "serve", "role": "shop", "portDefinitions": [{ "name": "www" }],
        "container": { "volumes": [{ "containerPath": "data", "mode": "RO", "persistent": persistent }] },
        "readinessChecks": [{
            "name": "a", "protocol": "HTTPS", "path": "/a", "portName": "www", "intervalSeconds": 1,
            "timeoutSeconds": 2, "httpStatusCodesForReady": [204], "preserveLastResponse": true,
        }],
    }));
    let file = file(&converted);
    let readiness = json!({ "port": "www", "path": "/a", "https": true, "interval": "1s", "timeout": "2s" });
    assert_eq!(file["readiness"], readiness);
    assert_eq!(file["volumes"], json!([{ "path": "data", "size": "5MB", "read_only": true }]));
    let keys: Vec<_> = converted.omitted.iter().filter_map(|it| it.field.rsplit('.').next()).collect();
    let volume_keys = ["type", "maxSize", "profileName", "constraints"];
    assert_eq!(keys[2..6], volume_keys);
    assert_eq!(keys[6..], ["name", "httpStatusCodesForReady", "preserveLastResponse"]);
}

#[test]
fn fields_of_a_chronos_job() {
    check(
        r#"{
        "name": "export", "command": "a", "shell": false, "arguments": ["b"], "runAsUser": "www",
        "schedule": "R/2024-03-01T00:00:00Z/P1D", "scheduleTimeZone": "Asia/Tokyo", "epsilon": "PT5M",
        "executor": "a", "executorFlags": "b", "taskInfoData": "c", "async": true, "concurrent": true,
        "owner": "a", "ownerName": "b", "description": "c", "highPriority": true, "softError": true,
        "dataProcessingJobType": true, "dataJob": true, "retries": 5, "maxCompletionTime": 9,
        "cpus": 2, "mem": 64, "disk": 5, "uris": ["a"], "constraints": [["a", "EQUALS", "b"], ["c", "LIKE", "d.*"]],
        "fetch": [{"uri": "b", "executable": true, "cache": true, "extract": false, "output_file": "c"}],
        "environmentVariables": [{"name": "A", "value": "b"}],
        "container": {
            "image": "a", "network": "BRIDGE", "networkName": "a", "forcePullImage": true,
            "parameters": [{"key": "a", "value": "b"}],
            "networkInfos": [{
                "name": "a", "protocol": "IPv6", "labels": [{"key": "a", "value": "b"}],
                "portMappings": [{"hostPort": 1, "containerPort": 2, "protocol": "udp"}]}],
            "volumes": [
                {"containerPath": "/a", "hostPath": "/b", "mode": "RO"},
                {"containerPath": "/c", "external": {"name": "a", "provider": "b", "options": [{"key": "a", "value": "b"}]}}]}
    }"#,
    );
    check(r#"{"name": "a", "command": "a", "arguments": ["b"], "parents": ["c"], "disabled": true}"#);
}

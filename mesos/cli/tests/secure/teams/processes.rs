//! Every way to start a process, and the user that it really has.

use std::path::Path;

use serde_json::{Value, json};

use super::Teams;
use crate::harness::{Daemon, command_task, resources};

const REFUSED: &str = "ot authorized";
const OTHER_USERS: [&str; 3] = ["games", "root", "nobody"];

/// Succeeds only as the user of the team `web`, with its group and no other.
const IS_OWN: &str = "test $(id -ru):$(id -u):$(id -G | tr ' ' ,) = 1:1:1";

fn task(command: &str, changes: &Value) -> Value {
    let mut task = command_task("task", &json!({ "agent_id": { "value": "" } }), command);
    task["resources"] = resources(1.0, 128.0);
    for (key, value) in changes.as_object().unwrap() {
        match key.as_str() {
            "user" | "uris" | "environment" => task["command"][key] = value.clone(),
            _ => task[key] = value.clone(),
        }
    }
    task
}

impl Teams {
    #[track_caller]
    fn refuse(&self, words: &str, more: &[&str], text: &str) {
        let finished = self.run("ann", words, more);
        let output = format!("{}{}", finished.stdout, finished.stderr);
        assert!(finished.code != Some(0) && output.contains(text), "{words} {more:?}: {finished:?}");
    }
}

pub(super) fn check(teams: &Teams) {
    commands(teams);
    checks(teams);
    groups(teams);
    files_and_secrets(teams);
    containers(teams);
    jobs(teams);
    shared_things(teams);
}

fn commands(teams: &Teams) {
    teams.succeed("ann", "run --master MASTER", &[IS_OWN]);
    for user in OTHER_USERS {
        teams.refuse("run --master MASTER --user", &[user, "true"], REFUSED);
    }
    teams.refuse("run --master MASTER --role zebra true", &[], REFUSED);
    let mut custom = task("", &json!({}));
    custom.as_object_mut().unwrap().remove("command");
    custom["executor"] = json!({
        "executor_id": { "value": "custom" },
        "command": { "value": "true", "user": "games" },
        "resources": resources(0.1, 32.0),
    });
    teams.refuse("execute --task", &[&custom.to_string()], REFUSED);
    if teams.has_image {
        let image = json!({ "type": "MESOS", "mesos": { "image": { "type": "DOCKER", "docker": { "name": "app:1" } } } });
        let script =
            "grep -q '^Uid:.1.1.1.1$' /proc/self/status && grep -q '^Gid:.1.1.1.1$' /proc/self/status";
        teams.succeed("ann", "execute --task", &[&task(script, &json!({ "container": image })).to_string()]);
    }
}

fn checks(teams: &Teams) {
    let with_checks = |user: Option<&str>, of: &str| {
        let command = json!({ "value": format!("{IS_OWN} && touch $MESOS_SANDBOX/checked"), "user": user });
        let command = if of == "check" { json!({ "command": command }) } else { command };
        let check =
            json!({ "type": "COMMAND", "command": command, "delay_seconds": 0, "interval_seconds": 0.2 });
        task("until test -e $MESOS_SANDBOX/checked; do sleep 0.1; done", &json!({ of: check })).to_string()
    };
    for of in ["check", "health_check"] {
        teams.succeed("ann", "execute --task", &[&with_checks(None, of)]);
        teams.refuse("execute --task", &[&with_checks(Some("games"), of)], REFUSED);
    }
}

fn groups(teams: &Teams) {
    let script = format!("{IS_OWN} && exec sleep 1000");
    let group = |changes| json!({ "tasks": [task(&script, &changes)] }).to_string();
    let command = teams.command("ann", "execute --task_group", &[&group(json!({}))]);
    let mut framework = Daemon::spawn(&teams.secure.scratch, "group", command);
    let id = framework.until_printed("the task", |output| {
        output.contains("TASK_RUNNING").then(|| output.split_whitespace().nth(3).unwrap().to_owned())
    });
    assert_eq!(executor_ids(&id), ["Uid:\t1\t1\t1\t1", "Gid:\t1\t1\t1\t1"]);
    teams.succeed("ann", "frameworks teardown", &[&id]);
    teams.refuse("execute --task_group", &[&group(json!({ "user": "games" }))], REFUSED);

    // The default executor has the framework's user, whichever the task has.
    let config = teams.secure.read("security/operators/ann/config.toml").replace("daemon", "root");
    teams.secure.scratch.file("security/operators/ann/root.toml", &config);
    let mut command = teams.command("ann", "execute --task_group", &[&group(json!({ "user": "daemon" }))]);
    let finished = crate::harness::finish(command.env("MESOS_CONFIG", "security/operators/ann/root.toml"));
    assert!(finished.code != Some(0) && finished.stdout.contains(REFUSED), "{finished:?}");
}

/// Returns the lines with the IDs of a framework's default executor, as the kernel reports them.
fn executor_ids(framework: &str) -> Vec<String> {
    let read = |process: &Path, file: &str| {
        String::from_utf8_lossy(&std::fs::read(process.join(file)).unwrap_or_default()).into_owned()
    };
    let processes = std::fs::read_dir("/proc").unwrap().map(|entry| entry.unwrap().path());
    let executors = processes.filter(|process| {
        read(process, "environ").contains(framework) && read(process, "cmdline").contains("default-executor")
    });
    let statuses: String = executors.map(|process| read(&process, "status")).collect();
    let ids = statuses.lines().filter(|line| line.starts_with("Uid:") || line.starts_with("Gid:"));
    ids.map(str::to_owned).collect()
}

fn files_and_secrets(teams: &Teams) {
    teams
        .secure
        .shell("echo a >public; chmod 644 public; echo b >private; chown games: private; chmod 640 private");
    let fetch = |name: &str| {
        let uris = json!({ "uris": [{ "value": teams.secure.scratch.join(name) }] });
        task(&format!("test $(stat -c %u {name}) = 1"), &uris).to_string()
    };
    teams.succeed("ann", "execute --task", &[&fetch("public")]);
    teams.refuse("execute --task", &[&fetch("private")], "ermission denied");

    let with_secret = |name: &str| {
        let secret = json!({ "type": "REFERENCE", "reference": { "name": name } });
        let environment = json!({ "variables": [{ "name": "KEY", "type": "SECRET", "secret": secret }] });
        task("test $KEY = password-of-web", &json!({ "environment": environment }))
    };
    teams.succeed(
        "ann",
        "execute --task_group",
        &[&json!({ "tasks": [with_secret("web-key")] }).to_string()],
    );
    teams.refuse("execute --task", &[&with_secret("foreign").to_string()], "has no such secret");
}

fn containers(teams: &Teams) {
    let (own, other) = (teams.container("web-job"), teams.container("zebra-job"));
    teams.succeed("ann", "containers exec", &[&own, "sh", "-c", IS_OWN]);
    for user in OTHER_USERS {
        teams.refuse("containers exec --user", &[user, &own, "true"], "403");
    }
    teams.refuse("containers exec", &[&other, "true"], "403");
    teams.refuse("containers launch --user daemon true", &[], "403");

    // An operator who may enter all containers needs the permission for the user that it inherits.
    teams.secure.run("security add-principal operator support", &[]);
    let mut acls: Value = serde_json::from_str(&teams.secure.read("security/acls.json")).unwrap();
    let administrators = acls["modify_resource_provider_configs"].as_array_mut().unwrap();
    administrators.retain(|entry| entry["principals"]["values"][0] != "support");
    teams.secure.scratch.file("security/acls.json", &acls.to_string());
    teams.secure.succeed("security sync", &[]);
    crate::harness::until("the refusal", || {
        teams
            .run("support", "containers exec", &[&other, "true"])
            .stderr
            .find("Not authorized to run as user 'games'")
    });
}

fn jobs(teams: &Teams) {
    let apply = |settings: &str| {
        teams.secure.scratch.file("job.toml", &format!("name = 'other'\ncommand = 'true'\n{settings}"))
    };
    if teams.has_image {
        images(teams);
    }
    for settings in ["user = 'games'", "user = 'nobody'", "role = 'zebra'", "role = '*'"] {
        teams.refuse("job apply", &[&apply(settings)], REFUSED);
    }
}

/// The image's `USER` is that of the other team.
fn images(teams: &Teams) {
    let file = |name: &str, settings: &str| {
        let command =
            "command = 'id -u; id -G; cat /etc/a'\nfiles = [{ path = '/etc/a', template = 'a', mode = 600 }]";
        let text =
            format!("name = '{name}'\nkind = 'batch'\nedition = 2\nimage = 'app:1'\n{command}\n{settings}");
        teams.secure.scratch.file("job.toml", &text)
    };
    teams.succeed("ann", "job apply", &[&file("own-user", "")]);
    assert_eq!(teams.succeed("ann", "job logs own-user", &[]), "1\n1\na");
    for user in ["true", "'games'", "5", "'0'", "'4321:4321'"] {
        teams.refuse("job apply", &[&file("other", &format!("image_user = {user}"))], REFUSED);
    }
    teams.refuse("job apply", &[&file("other", "env.MESOS_OCI_USER = 5")], "reserved");
    teams.refuse("run --master MASTER --env MESOS_OCI_PROCESS=1 --env MESOS_OCI_USER=5 true", &[], REFUSED);

    let original = teams.secure.read("security/acls.json");
    let mut acls: Value = serde_json::from_str(&original).unwrap();
    let entry =
        json!({ "principals": { "values": ["ann", "jobs"] }, "users": { "values": ["4321:4321", "ghost"] } });
    acls["run_tasks"].as_array_mut().unwrap().insert(0, entry.clone());
    acls["view_tasks"].as_array_mut().unwrap().insert(0, entry);
    teams.secure.scratch.file("security/acls.json", &acls.to_string());
    teams.secure.succeed("security sync", &[]);
    let granted = file("granted", "image_user = '4321:4321'\nrestart = { retries = 30, delay = '200ms' }");
    crate::harness::until("the permission", || {
        teams.run("ann", "job apply", &[&granted]).code.filter(|it| *it == 0)
    });
    assert_eq!(teams.succeed("ann", "job logs granted", &[]), "4321\n4321\na");
    teams.refuse("job apply", &[&file("ghost", "user = 'ghost'")], "does not exist on the agent");
    for name in ["own-user", "granted", "ghost"] {
        teams.succeed("ann", "job stop --purge", &[name]);
    }
    teams.secure.scratch.file("security/acls.json", &original);
    teams.secure.succeed("security sync", &[]);
    let revoked = file("other", "image_user = '4321:4321'");
    crate::harness::until("the refusal", || teams.run("ann", "job plan", &[&revoked]).stderr.find(REFUSED));
}

/// The names, ports and memory that all teams draw from. The image cache and the limits of the job server have tests
/// in their own crates.
fn shared_things(teams: &Teams) {
    let file = |text: &str| teams.secure.scratch.file("job.toml", text);
    teams.refuse("job apply", &[&file("name = 'zebra-job'\ncommand = 'true'")], REFUSED);
    teams.refuse("job apply", &[&file("name = 'Zebra-Job'\ncommand = 'true'")], "differs only in case");
    teams.refuse("volumes create zebra-disk --size 10MB", &[], "");

    let network =
        json!({ "name": "mesos-bridge", "port_mappings": [{ "host_port": 31500, "container_port": 80 }] });
    let mapping = task("true", &json!({ "container": { "type": "MESOS", "network_infos": [network] } }));
    teams.refuse("execute --task", &[&mapping.to_string()], "not in the task's 'ports' resources");

    teams.secure.succeed("quota set web --limit mem:400", &[]);
    let burst = |megabytes: u32| {
        let command = format!("dd if=/dev/zero of=/dev/null bs={megabytes}M count=1 iflag=fullblock");
        task(&command, &json!({ "limits": { "mem": { "value": 4096 } } })).to_string()
    };
    teams.succeed("ann", "execute --task", &[&burst(200)]);
    teams.refuse("execute --task", &[&burst(400)], "Memory limit exceeded");
    teams.secure.succeed("quota remove web", &[]);
}

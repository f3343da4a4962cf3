//! Tests of master and agent modules: a Python module, and oversubscription.

mod kit;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::{Value, json};

use mesos_testing::free_port;

use crate::harness::{
    Cluster, Daemon, Framework, Scratch, command_task, descriptors, framework_info, get_json, interpreter,
    post_json, request, until,
};

/// Returns one module's entry for `--modules`.
fn listed(name: &str, parameters: &[(&str, &str)]) -> Value {
    let parameters: Vec<_> =
        parameters.iter().map(|(key, value)| json!({ "key": key, "value": value })).collect();
    json!({ "name": name, "parameters": parameters })
}

fn flag(modules: &[Value]) -> String {
    format!("--modules={}", json!({ "libraries": [{ "modules": modules }] }))
}

#[test]
fn python_module_resolves_secrets_and_labels_tasks() {
    let Some(interpreter) = interpreter() else { return };
    let mut cluster = Cluster::separate(0, &[], &[]);
    let descriptors = descriptors(&cluster.scratch);
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/module.py");
    let command = format!("exec {} -B {script} {descriptors}", interpreter.display());
    let parameters =
        [("command", &*command), ("deadline", "30secs"), ("team", "search"), ("secret.db", "12345")];
    let modules = flag(&[listed("example", &parameters)]);
    cluster.add_agent(&["--hooks=example", "--secret_resolver=example", &modules]);
    cluster.until_agents(1);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("modules"));

    let mut run = |id: &str, secret: &str, command: &str| {
        let offer = framework.offer();
        let mut task = command_task(id, &offer, command);
        let secret = json!({ "type": "REFERENCE", "reference": { "name": secret } });
        let variable = json!({ "name": "PASSWORD", "type": "SECRET", "secret": secret });
        task["command"]["environment"] = json!({ "variables": [variable] });
        framework.launch(&offer, &[task]);
        framework.updates_to_end(id).pop().expect("an update")
    };
    let last = run("knows", "db", r#"test "$TEAM ${#PASSWORD}" = "search 5""#);
    assert_eq!(last["state"], "TASK_FINISHED", "{last}");
    // Check only the tasks, because the agent's flags contain the module parameters.
    let state = get_json(cluster.agent(0), "/state");
    let tasks = json!([state["frameworks"], state["completed_frameworks"]]).to_string();
    assert!(tasks.contains(r#"{"key":"team","value":"search"}"#), "{tasks}");
    assert!(!tasks.contains("12345"), "a secret is exposed: {tasks}");

    let last = run("does_not", "mail", "true");
    assert_eq!(last["state"], "TASK_FAILED", "{last}");
    assert!(last["message"].to_string().contains("failed to resolve secret 'mail'"), "{last}");
}

#[test]
fn revocable_tasks_are_preempted_when_the_machine_is_busy() {
    let mut cluster = Cluster::separate(0, &[], &[]);
    let estimator = "org_apache_mesos_FixedResourceEstimator";
    // A load threshold of zero is always exceeded.
    let controller = "org_apache_mesos_LoadQoSController";
    let modules = flag(&[
        listed(estimator, &[("resources", "cpus:3;mem:512")]),
        listed(controller, &[("load_threshold_5min", "0")]),
    ]);
    cluster.add_agent(&[
        &format!("--resource_estimator={estimator}"),
        &format!("--qos_controller={controller}"),
        "--oversubscribed_resources_interval=100ms",
        &modules,
    ]);
    cluster.until_agents(1);
    let mut info = framework_info("borrower");
    info["capabilities"] = json!([{ "type": "REVOCABLE_RESOURCES" }]);
    let mut framework = Framework::subscribe(cluster.master(), info);
    let (offer, revocable) = loop {
        let offer = framework.offer();
        let all = offer["resources"].as_array().cloned().unwrap_or_default();
        let revocable: Vec<Value> =
            all.into_iter().filter(|resource| resource["revocable"].is_object()).collect();
        if revocable.len() == 2 {
            break (offer, revocable);
        }
        framework.decline(&[offer], 0.1);
    };
    let mut task = command_task("borrows", &offer, "sleep 1000");
    task["resources"] = revocable.into();
    framework.launch(&offer, &[task]);
    let last = framework.updates_to_end("borrows").pop().expect("an update");
    assert_eq!(
        (&last["state"], &last["reason"]),
        (&json!("TASK_LOST"), &json!("REASON_CONTAINER_PREEMPTED"))
    );
    let metrics = get_json(cluster.agent(0), "/metrics/snapshot");
    assert_eq!(metrics["slave/executors_preempted"], 1.0);
    until("an estimate that includes the resources of the preempted task", || {
        (get_json(cluster.agent(0), "/metrics/snapshot")["slave/cpus_revocable_total"] == 3.0).then_some(())
    });
}

#[test]
fn python_module_authenticates_and_authorizes_http_requests() {
    let Some(interpreter) = interpreter() else { return };
    let scratch = Scratch::new();
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/module.py");
    let command = format!("exec {} -B {script} {}", interpreter.display(), descriptors(&scratch));
    let parameters = [
        ("command", &*command),
        ("deadline", "30secs"),
        ("token.ann", "a"),
        ("token.bob", "b"),
        ("operator", "ann"),
    ];
    let address = format!("127.0.0.1:{}", free_port());
    let arguments = [
        "master".to_owned(),
        "--ip=127.0.0.1".to_owned(),
        format!("--port={}", address.rsplit_once(':').unwrap().1),
        format!("--work_dir={}", scratch.join("master")),
        flag(&[listed("example", &parameters)]),
        "--http_authenticators=example".to_owned(),
        "--authorizers=example".to_owned(),
        "--authenticate_http_readwrite".to_owned(),
    ];
    let _master = Daemon::start(&scratch, "master", &arguments);
    let weights = |token: &str| {
        let body = json!([{ "role": "dev", "weight": 2.0 }]).to_string();
        let headers = [("Authorization", format!("Bearer {token}"))];
        let headers = headers.each_ref().map(|(name, value)| (*name, value.as_str()));
        request(&address, "PUT", "/weights", &headers, body.as_bytes())
    };
    // All requests are rejected until the module responds.
    until("the master to lead", || {
        std::net::TcpStream::connect(&address).ok()?;
        (weights("a").status == 200).then_some(())
    });
    let refused = weights("c");
    assert_eq!((refused.status, refused.header("www-authenticate")), (401, Some("Bearer realm=\"example\"")));
    assert_eq!(weights("b").status, 403);
}

/// Returns the Python module's command, if Python is available. The command succeeds only once, so the module
/// cannot be restarted after it is killed.
fn single_run_module(scratch: &Scratch) -> Option<String> {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/module.py");
    let (python, pid) = (interpreter()?, scratch.join("module.pid"));
    Some(format!("set -C; echo $$ > {pid} && exec {} -B {script} {}", python.display(), descriptors(scratch)))
}

fn kill_module(scratch: &Scratch) {
    let pid = std::fs::read_to_string(scratch.join("module.pid")).unwrap();
    kill(Pid::from_raw(pid.trim().parse().unwrap()), Signal::SIGKILL).unwrap();
}

#[test]
fn python_module_authenticates_agents_and_withholds_offers() {
    let scratch = Scratch::new();
    let Some(command) = single_run_module(&scratch) else { return };
    let modules =
        flag(&[listed("example", &[("command", &command), ("deadline", "30secs"), ("token.ann", "a")])]);
    let flags = [&*modules, "--authenticators=example", "--authenticate_agents", "--allocator=example"];
    let mut cluster = Cluster::separate(0, &flags, &[]);
    for secret in ["a", "b"] {
        let file = scratch.file(secret, &json!({ "principal": "ann", "secret": secret }).to_string());
        cluster.add_agent(&[&format!("--credential={file}"), "--attributes=only_for:second"]);
    }
    until("the wrong secret to be rejected", || {
        cluster.daemon().log().contains("missing or invalid credentials").then_some(())
    });
    cluster.until_agents(1);
    // This framework never responds, so it would hold on to any offer that it got.
    let _first = Framework::subscribe(cluster.master(), framework_info("first"));
    until("an offer to be withheld", || {
        let metrics = get_json(cluster.master(), "/metrics/snapshot");
        (metrics["allocator/mesos/offer_filters/roles/*/active"] == 1.0).then_some(())
    });
    Framework::subscribe(cluster.master(), framework_info("second")).offer();
}

#[test]
fn agent_applies_the_failure_policy_when_a_module_is_killed_under_load() {
    for (policy, runs) in [("open", true), ("closed", false)] {
        let mut cluster = Cluster::separate(0, &[], &[]);
        let Some(command) = single_run_module(&cluster.scratch) else { return };
        let parameters = [("command", &*command), ("deadline", "300ms"), ("on_failure", policy)];
        cluster.add_agent(&["--hooks=example", &flag(&[listed("example", &parameters)])]);
        let mut framework = Framework::subscribe(cluster.master(), framework_info("load"));
        let (offer, names) = (framework.offer(), ["a", "b", "c", "d", "e", "f"]);
        framework.launch(&offer, &names.map(|name| command_task(name, &offer, "true")));
        kill_module(&cluster.scratch);
        for name in names {
            let last = framework.updates_to_end(name).pop().unwrap();
            assert!(last["state"] == "TASK_FINISHED" || !runs, "{last}");
        }
        let offer = framework.offer();
        framework.launch(&offer, &[command_task("after", &offer, "true")]);
        let last = framework.updates_to_end("after").pop().unwrap();
        assert_eq!(last["state"] == "TASK_FINISHED", runs, "{last}");
        assert!(runs || last["message"].to_string().contains("module 'example'"), "{last}");
        // A hook that does not respond has not denied the task.
        assert!(
            runs || (last["state"] == "TASK_FAILED" && last["reason"] == "REASON_CONTAINER_LAUNCH_FAILED"),
            "{last}"
        );
        assert!(cluster.agent_daemon(0).is_running());
    }
}

/// The default executor of an earlier release fails its tasks after any other status.
#[test]
fn calls_on_a_container_get_503_during_an_outage_of_the_authorizer() {
    let mut cluster = Cluster::separate(0, &[], &[]);
    let Some(command) = single_run_module(&cluster.scratch) else { return };
    let parameters = [("command", &*command), ("deadline", "300ms")];
    cluster.add_agent(&["--authorizer=example", &flag(&[listed("example", &parameters)])]);
    cluster.until_agents(1);
    kill_module(&cluster.scratch);
    let id = json!({ "value": "task", "parent": { "value": "executor" } });
    for name in ["wait_nested_container", "kill_nested_container", "remove_nested_container"] {
        let call = json!({ "type": name.to_uppercase(), name: { "container_id": id } });
        let response = post_json(cluster.agent(0), "/api/v1", &call);
        assert_eq!(response.status, 503, "{name}: {}", response.text());
        assert!(response.text().contains("module 'example'"), "{name}: {}", response.text());
    }
}

#[test]
fn master_applies_the_failure_policy_when_the_allocator_module_is_killed() {
    for policy in ["open", "closed"] {
        let scratch = Scratch::new();
        let Some(command) = single_run_module(&scratch) else { return };
        let parameters = [("command", &*command), ("deadline", "300ms"), ("on_failure", policy)];
        let mut cluster =
            Cluster::separate(1, &["--allocator=example", &flag(&[listed("example", &parameters)])], &[]);
        kill_module(&scratch);
        let mut framework = Framework::subscribe(cluster.master(), framework_info("waits"));
        if policy == "open" {
            framework.offer();
        } else {
            until("the master to give up", || {
                cluster.daemon().log().contains("offer review failed").then_some(())
            });
            assert_eq!(get_json(cluster.master(), "/metrics/snapshot")["master/outstanding_offers"], 0.0);
        }
    }
}

//! Streams and tasks at the end of their token. The leeway for clocks is 30 seconds.

use serde_json::{Value, json};

use super::Provider;
use crate::harness::{Daemon, until};
use crate::secure::fixture::{ADMIN, Secure};

fn start(provider: &Provider) -> Option<Secure> {
    let mut secure = Secure::init("")?;
    secure.succeed("security add-team web --user daemon --member oidc:ann --member oidc:bob", &[]);
    let flags = ["--oidc_issuer", &provider.issuer, "--oidc_audience=mesos"];
    secure.add_master("127.0.0.1", &flags);
    secure.add_agent("127.0.0.1", &secure.masters[0].address.clone(), &flags);
    secure.until_agents(1);
    secure.scratch.file("oidc.toml", "ca_file = 'security/ca.pem'\nrole = 'web'\nuser = 'daemon'");
    Some(secure)
}

fn spawn(secure: &Secure, words: &str, (variable, value): (&str, &str)) -> Daemon {
    let mut command = secure.command(words, &[]);
    command.env("MESOS_CONFIG", "oidc.toml").env(variable, value);
    Daemon::spawn(&secure.scratch, words.split(' ').next().unwrap(), command)
}

/// Returns the framework with this name, if its task runs.
fn running(secure: &Secure, name: &str) -> Option<Value> {
    let state: Value =
        serde_json::from_str(&secure.client(Some(ADMIN)).get(&secure.masters[0], "/state").1).ok()?;
    let mut frameworks = state["frameworks"].as_array()?.iter();
    frameworks.find(|it| it["name"] == name && it["tasks"][0]["state"] == "TASK_RUNNING").cloned()
}

fn outlasts_a_day(framework: &Value) -> bool {
    framework["failover_timeout"].as_f64().is_some_and(|seconds| seconds > 86_400.0)
}

#[test]
fn stream_ends_with_the_last_token_of_its_user_and_no_task_dies_of_that() {
    let provider = Provider::start();
    let Some(secure) = start(&provider) else { return };
    let file = secure.scratch.file("token", &provider.token("ann", -18));
    let mut events = spawn(&secure, "events", ("MESOS_TOKEN_FILE", &file));
    let mut run =
        spawn(&secure, "run --master MASTER -- sleep 1000", ("MESOS_TOKEN", &provider.token("bob", -16)));
    until("the stream", || events.output().find("SUBSCRIBED"));
    secure.scratch.file("token", &provider.token("ann", 600));
    let bob = secure.client(None).with("authorization", &format!("Bearer {}", provider.token("bob", -16)));
    bob.stream(&secure.masters[0], "/api/v1", &json!({ "type": "SUBSCRIBE" })).until_closed();

    assert!(!run.wait().success());
    let log = run.log();
    assert!(log.contains("cannot be refreshed") && log.contains("is left running; see"), "{log}");
    assert!(running(&secure, "mesos run").as_ref().is_some_and(outlasts_a_day));
    assert!(events.is_running(), "{}", events.log());
}

#[test]
fn failover_timeout_is_raised_only_when_a_token_is_not_renewed() {
    let provider = Provider::start();
    let Some(secure) = start(&provider) else { return };
    let file = secure.scratch.file("token", &provider.token("ann", 600));
    let task = crate::harness::command_task("t", &json!({ "agent_id": { "value": "" } }), "sleep 1000");
    let words =
        format!("execute --role=web --task=file://{}", secure.scratch.file("task.json", &task.to_string()));
    let _execute = spawn(&secure, &words, ("MESOS_TOKEN_FILE", &file));
    let name = "mesos-execute instance";
    assert_eq!(until("the task", || running(&secure, name))["failover_timeout"], 10.0);
    secure.scratch.file("token", &provider.token("ann", 25));
    until("a longer timeout", || running(&secure, name).filter(outlasts_a_day));
}

//! `mesos job exec`, `run`, `promote` and `import`, and system jobs.

use super::{SERVICE, running, write};
use crate::harness::{Cluster, Scratch, Shell, Terminal, mesos_in_a_session};

#[test]
fn system_job_runs_on_each_agent_and_exec_enters_it() {
    let cluster = Cluster::local(2);
    let shell = Shell::of(&cluster);
    write(&shell, "node", &[SERVICE, "kind = 'system'", "secrets.KEY.value = 'sesame'"]);
    assert!(shell.output("job plan node.toml").contains("instances: 2 to start"));
    shell.output("job apply node.toml");
    let agents = running(&shell, "node", "agent_id");
    assert!(agents.len() == 2 && agents[0] != agents[1], "{agents:?}");

    let done = shell.exits("job exec node --instance 1 -- sh -c 'echo $MESOS_JOB_INSTANCE $KEY; exit 7'", 7);
    assert_eq!(done.stdout, "1 sesame\n");
    shell.fails("job exec node --instance 2 -- true", "no instance 2 that is running");

    let mut command = mesos_in_a_session(shell.scratch);
    command.env("MESOS_MASTER", shell.master).args(["job", "exec", "node", "--", "sh"]);
    let mut terminal = Terminal::start(command, 31, 97);
    terminal.type_in("stty size; exit\n");
    terminal.until_shown("31 97");
    assert!(terminal.wait().success());
}

#[test]
fn run_prints_the_output_and_returns_the_status() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    let command = "command = 'echo \"$TEXT\"; echo trouble >&2; exit $CODE'";
    let parameters = "parameters = { TEXT = { required = true }, CODE = 0 }";
    write(&shell, "task", &["kind = 'batch'", "manual = true", command, parameters]);
    assert!(shell.output("job apply task.toml").contains("task: idle"));
    shell.fails("job run task", "parameter TEXT is required");

    let done = shell.exits("job run task 'TEXT=$(id); `id` \"a=b\"'", 0);
    assert_eq!(done.stdout, "$(id); `id` \"a=b\"\n");
    assert!(done.stderr.contains("trouble\n"), "{done:?}");
    assert_eq!(shell.exits("job run task TEXT=a CODE=42", 42).stdout, "a\n");
    assert_eq!(shell.json("job run task TEXT=a")["exit_code"], 0);

    write(
        &shell,
        "task",
        &["kind = 'batch'", "manual = true", command, "init = [{ name = 'a', command = 'exit 9' }]"],
    );
    shell.output("job apply task.toml");
    let errors = shell.exits("job run task", 1).stderr;
    assert!(errors.contains("--container a") && !errors.contains("warning"), "{errors}");
}

#[test]
fn apply_returns_when_the_canary_awaits_promotion() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    for (version, expected) in [("env.V = 1", "web: running"), ("env.V = 2", "web: awaiting promotion")] {
        write(&shell, "web", &[SERVICE, "count = 2", "update.canaries = 1", version]);
        assert!(shell.output("job apply web.toml").starts_with(expected), "{version}");
    }
    assert_eq!(running(&shell, "web", "task_id").len(), 3);
    assert!(shell.output("job promote web").contains("2 of 2 healthy, 2 up to date"));
}

#[test]
fn import_lists_what_it_omits_and_overwrites_nothing() {
    let scratch = Scratch::new();
    let shell = Shell { scratch: &scratch, master: "127.0.0.1:1" };
    scratch
        .file("app.json", r#"{"id": "/shop/web", "cmd": "./serve", "instances": 2, "labels": {"a": "b"}}"#);
    let output = shell.output("job import app.json --output jobs");
    assert!(
        output.contains("from /shop/web\n") && output.contains("  omitted or changed: labels"),
        "{output}"
    );
    assert!(std::fs::read_to_string(scratch.join("jobs/shop-web.toml")).unwrap().contains("count = 2"));
    shell.fails("job import app.json --output jobs", "exists, so nothing was written");
}

//! Tests of the modules that `mesos module init` writes, of `mesos module test`, and of the Python scheduler.

use std::path::Path;
use std::process::Command;

use mesos_modules::check::SERVICES;
use mesos_testing::free_port;
use serde_json::{Value, json};

use super::{flag, kill_module, listed};
use crate::harness::{
    Cluster, Daemon, Framework, Scratch, Shell, command_task, finish, framework_info, interpreter, request,
    until,
};

/// A generated Python module.
struct Generated {
    scratch: Scratch,
    command: String,
}

impl Generated {
    fn new(services: &str) -> Option<Self> {
        let (python, scratch) = (interpreter()?, Scratch::new());
        let (pid, script) = (scratch.join("module.pid"), scratch.join("site/module.py"));
        let module =
            Self { command: format!("echo $$ > {pid}; exec {} -B {script}", python.display()), scratch };
        module.shell().output(&format!("module init {} --service {services}", module.scratch.join("site")));
        Some(module)
    }

    fn shell(&self) -> Shell<'_> {
        Shell { scratch: &self.scratch, master: "unused" }
    }

    fn edit(&self, from: &str, to: &str) {
        let text = std::fs::read_to_string(self.scratch.join("site/module.py")).unwrap();
        assert!(text.contains(from), "{from}");
        self.scratch.file("site/module.py", &text.replace(from, to));
    }

    fn flag(&self, more: &[(&str, &str)]) -> String {
        flag(&[listed("site", &[&[("command", &*self.command)], more].concat())])
    }

    /// Returns the checks that have not passed, as `CHECK RESULT: DETAIL`.
    fn problems(&self, code: i32) -> Vec<String> {
        let line = format!("module test --json --parameter deadline=30secs --command '{}'", self.command);
        let findings: Vec<Value> = serde_json::from_str(&self.shell().exits(&line, code).stdout).unwrap();
        let problems = findings.iter().filter(|it| it["result"] == "failed" || it["result"] == "warning");
        problems
            .map(|it| format!("{} {}: {}", it["check"], it["result"], it["detail"]).replace('"', ""))
            .collect()
    }
}

#[test]
fn generated_module_passes_and_each_mistake_is_reported() {
    let Some(module) = Generated::new(&SERVICES.join(",")) else { return };
    assert_eq!(module.problems(0), [""; 0]);
    module.shell().fails(&format!("module init {}", module.scratch.join("site")), "is not empty");
    module.edit(r#"services = ["Allocator""#, r#"services = ["Alocator""#);
    module.edit("def ResolveSecret", "def resolve_secret");
    module.edit(r#"{"permissive": allowed}"#, r#"{"run_task": []}"#);
    module.edit(r#", "revocable": {}}"#, "}");
    module.edit("if os.getloadavg()[0] < 1 else []", "");
    module.edit("request.container.id}", "request.container.name}");
    let problems = module.problems(1);
    let expected = [
        "Alocator failed: unknown service: did you mean Allocator?",
        "Authorizer.GetApprover (RUN_TASK) failed: invalid ACLs: 'run_task'",
        "Authorizer.GetApprover (anonymous) failed: invalid ACLs",
        "Isolator.Prepare failed: Unknown: ",
        "ResourceEstimator.Estimate failed: a resource is not marked 'revocable'",
        "SecretResolver failed: GetInfo lists this service, but",
    ];
    assert_eq!(problems.len(), expected.len(), "{problems:#?}");
    assert!(
        problems.iter().zip(expected).all(|(problem, start)| problem.starts_with(start)),
        "{problems:#?}"
    );
}

#[test]
fn module_that_exits_at_startup_is_reported_with_its_output() {
    let mut cluster = Cluster::separate(0, &[], &[]);
    let command = "echo no such library >&2; exit 42";
    let expected = "exited at startup (exit status: 42); its standard error ends with: no such library";
    let report = Shell::of(&cluster).exits(&format!("module test --command '{command}'"), 1).stdout;
    assert!(report.contains(expected), "{report}");
    cluster.add_agent(&["--hooks=site", &flag(&[listed("site", &[("command", command)])])]);
    assert!(!cluster.agent_daemon(0).wait().success());
    let log = cluster.agent_daemon(0).log();
    assert!(log.lines().last().unwrap().contains(expected), "{log}");
}

#[test]
fn module_that_stops_serving_is_restarted() {
    let Some(module) = Generated::new("Hook") else { return };
    let sick = module.scratch.join("sick");
    let status = format!(r#"b"\x08\x02" if Path("{sick}", str(os.getpid())).exists() else b"\x08\x01""#);
    module.edit(r#"b"\x08\x01""#, &status);
    let cluster = Cluster::separate(1, &[], &["--hooks=site", &module.flag(&[("deadline", "500ms")])]);
    let pid = || std::fs::read_to_string(module.scratch.join("module.pid")).unwrap();
    let first = pid();
    std::fs::create_dir_all(Path::new(&sick).join(first.trim())).unwrap();
    until("a new process", || (pid() != first).then_some(()));
    drop(cluster);
}

#[test]
fn isolator_that_was_down_gets_its_cleanup_after_an_agent_restart() {
    let Some(module) = Generated::new("Isolator") else { return };
    let [down, end, cleaned] = ["down", "end", "cleaned"].map(|name| module.scratch.join(name));
    module.edit(
        "        return {}\n",
        &format!("        Path('{cleaned}').write_text(request.container.id)\n        return {{}}\n"),
    );
    let module = Generated { command: format!("test ! -e {down} && {{ {}; }}", module.command), ..module };
    let flags = ["--isolation=posix/cpu,site", &module.flag(&[("deadline", "3secs")])];
    let mut cluster = Cluster::separate(1, &[], &flags);
    let (shell, master) = (Shell::of(&cluster), cluster.master());
    let task = format!("run -q --master {master} 'echo $CONTAINER; until [ -e {end} ]; do sleep 0.05; done'");
    let mut task = Daemon::spawn(&cluster.scratch, "task", shell.command(&task));
    let container =
        task.until_printed("its container", |output| output.strip_suffix('\n').map(str::to_owned));
    module.scratch.file("down", "");
    kill_module(&module.scratch);
    module.scratch.file("end", "");
    until("the cleanup to fail", || {
        cluster.agent_daemon(0).log().contains("cleanup will be retried").then_some(())
    });
    cluster.agent_daemon(0).kill();
    assert!(!Path::new(&cleaned).exists());
    std::fs::remove_file(down).unwrap();
    cluster.restart_agent(0);
    until("the cleanup", || std::fs::read_to_string(&cleaned).ok().filter(|id| *id == container));
}

#[test]
fn object_authorizer_decides_on_tasks_and_on_the_users_of_jobs() {
    let Some(module) = Generated::new("Authenticator,ObjectAuthorizer") else { return };
    let denied = r#""forbidden" in (request.object.task_info.command.value, request.object.framework.user)"#;
    module.edit("request.object.task_info.container.docker.privileged", denied);
    let modules = module.flag(&[("deadline", "30secs"), ("token.ann", "a")]);
    let cluster = Cluster::separate(1, &[&modules, "--authorizers=site"], &[&modules, "--authorizer=site"]);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("policy"));
    framework.run(|offer| command_task("yes", offer, "true"));
    framework.updates_to("yes", "TASK_FINISHED");
    let offer = framework.offer();
    framework.launch(&offer, &[command_task("no", &offer, "forbidden")]);
    let last = framework.updates_to_end("no").pop().unwrap();
    assert_eq!((&last["state"], &last["reason"]), (&json!("TASK_ERROR"), &json!("REASON_TASK_UNAUTHORIZED")));

    let port = free_port();
    let list = module.scratch.file("list.json", modules.strip_prefix("--modules=").unwrap());
    let flags = format!(
        " --modules=file://{list} --authorizer=site --http_authenticators=site --authenticate_http_readwrite"
    );
    let _server = crate::jobs::serve(&Shell::of(&cluster), port, &flags);
    let plan = |token: &str, user: &str| {
        let (file, value) =
            (format!("name = 'j'\ncommand = 'true'\nuser = '{user}'"), format!("Bearer {token}"));
        request(
            &format!("127.0.0.1:{port}"),
            "POST",
            "/jobs/v1/plan",
            &[("Authorization", &value)],
            file.as_bytes(),
        )
    };
    until("the job server to lead", || (plan("a", "nobody").status == 200).then_some(()));
    assert_eq!(plan("b", "nobody").status, 401);
    let refused = plan("a", "forbidden");
    assert!(refused.status == 403 && refused.text().contains("lacks run_tasks;"), "{}", refused.text());
}

#[test]
fn object_authorizer_decides_on_the_size_and_name_of_a_volume() {
    let Some(module) = Generated::new("ObjectAuthorizer") else { return };
    let denied = "(disk := request.object.resource).scalar.value > 8 \
        or (disk.disk.source.id and disk.disk.persistence.id == 'private')";
    module.edit("request.object.task_info.container.docker.privileged", denied);
    let flags = [&*module.flag(&[("deadline", "30secs")]), "--authorizer=site", "--local_volumes"];
    let cluster = Cluster::separate(1, &[], &flags);
    let shell = Shell::of(&cluster);
    shell.fails("volumes create large --size 9MB", "403");
    shell.output("volumes create private --size 4MB");
    shell.fails("volumes snapshot private copy", "403");
    shell.fails("volumes destroy private", "403");
    shell.output("volumes create other --size 4MB");
    shell.fails("volumes grow other --size 9MB", "403");
    shell.output("volumes snapshot other copy");
}

#[test]
fn object_authorizer_decides_on_the_image_of_a_standalone_container() {
    let Some(module) = Generated::new("ObjectAuthorizer") else { return };
    let denied = "('mesos-image', 'banned') in map(tuple, context.invocation_metadata())";
    module.edit("request.object.task_info.container.docker.privileged", denied);
    let cluster = Cluster::separate(1, &[], &[&module.flag(&[("deadline", "30secs")]), "--authorizer=site"]);
    let (shell, agent) = (Shell::of(&cluster), cluster.agent(0));
    shell.fails(&format!("containers launch --agent {agent} --image banned true"), "403");
    shell.output(&format!("containers launch --agent {agent} true"));
}

#[test]
fn python_scheduler_runs_its_tasks_and_a_misspelled_launch_gets_a_warning() {
    let Some(python) = interpreter() else { return };
    let cluster = Cluster::local(1);
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/framework.py");
    let guide = include_str!("../../../docs/writing-a-framework.md");
    assert!(guide.contains(&std::fs::read_to_string(script).unwrap()), "the guide has another version");
    for (command, code, state) in [("true", 0, "TASK_FINISHED"), ("false", 1, "TASK_FAILED")] {
        let done = finish(Command::new(&python).args([script, cluster.master(), "2", command]));
        assert_eq!((done.code, done.stdout.matches(state).count()), (Some(code), 2), "{done:?}");
    }
    let mut framework = Framework::subscribe(cluster.master(), framework_info("typo"));
    let offer = framework.offer();
    let launch = json!({ "type": "LAUNCH", "launch": { "tasks": [command_task("t", &offer, "true")] } });
    let accept = json!({ "offer_ids": [offer["id"]], "operations": [launch] });
    let response = framework.try_call(json!({ "type": "ACCEPT", "accept": accept }));
    assert_eq!((response.status, response.text().as_str()), (202, ""));
    assert!(response.header("warning").unwrap().contains("ignored: accept.operations[0].launch.tasks"));
}

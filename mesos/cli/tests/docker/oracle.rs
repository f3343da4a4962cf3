//! Compares a probe image under a real Docker engine with each way to run it under edition 2.

use std::collections::BTreeSet;
use std::process::Command;

use mesos_testing::free_port;
use serde_json::json;

use super::engine::Engine;
use crate::harness::{Cluster, Shell, interpreter, until};

type Facts = BTreeSet<String>;

/// The facts that differ from Docker's. `images.md` gives the reason for each.
const DIFFERENCES: [&str; 9] = [
    // Only recent releases of Docker hide it.
    "mount /proc/interrupts",
    "variable MESOS_",
    "mount /mnt/mesos/sandbox",
    "mount /etc/",
    "mount /dev/",
    "mount /sys/fs/cgroup",
    "device /dev/core",
    "memory ",
    "open files ",
];

/// The entrypoints and commands of the images whose arguments are compared.
const COMMANDS: [(&str, &str, &str); 3] = [
    ("both", r#"["echo","entry"]"#, r#"["default"]"#),
    ("entrypoint", r#"["echo","entry"]"#, "[]"),
    ("cmd", "[]", r#"["echo","default"]"#),
];

const JOB: &str = "edition = 2\nrole = 'probe'\nresources.mem = 64\n";
const VOLUME: &str =
    "volumes = [{ path = '/data', size = 8 }]\nupdate = { healthy_for = 0, drain_delay = 0 }\n";

const FILES: &str = r#"
    mkdir -p files/bin files/etc files/home/app files/data/sub images context && cd files
    cp "$(command -v busybox)" bin/ && cp ../probe.sh bin/probe && chmod 755 bin/probe
    for tool in $(busybox --list); do [ -e "bin/$tool" ] || ln -s busybox "bin/$tool"; done
    printf 'root:x:0:0::/root:/bin/sh\napp:x:4321:4321::/home/app:/bin/sh\n' >etc/passwd
    printf 'root:x:0:\napp:x:4321:\nshared:x:4400:app\n' >etc/group
    echo seeded >data/seed && chmod 640 data/seed && chown -R 4321:4321 data home/app && chmod 750 data
    tar -cf ../context/files.tar ."#;

struct Bench {
    cluster: Cluster,
    engine: Engine,
}

fn build_images(engine: &Engine) {
    engine.scratch.file("probe.sh", include_str!("probe.sh"));
    assert!(
        Command::new("sh")
            .args(["-ec", FILES])
            .current_dir(engine.scratch.path())
            .status()
            .unwrap()
            .success()
    );
    let build = |name: &str, changes: &[String]| {
        let dockerfile = format!("FROM scratch\nADD files.tar /\n{}\n", changes.join("\n"));
        engine.scratch.file("context/Dockerfile", &dockerfile);
        engine.docker(&format!("build --network host --tag {name} {}", engine.scratch.join("context")));
        engine.docker(&format!(
            "save {name} --output {}",
            engine.scratch.join(&format!("images/{name}:latest.tar"))
        ));
    };
    let probe = [r#"CMD ["probe"]"#, "STOPSIGNAL SIGUSR1", "ENV GREETING=hi"].map(str::to_owned);
    build("root", &probe);
    build("app", &[&probe[..], &["USER app".to_owned(), "WORKDIR /home/app".to_owned()]].concat());
    for (name, entrypoint, cmd) in COMMANDS {
        build(name, &[format!("ENTRYPOINT {entrypoint}"), format!("CMD {cmd}")]);
    }
}

/// Returns the flags of a hook that replaces the labels of each task, and adds a variable.
fn hook_flags(shell: &Shell<'_>) -> Option<[String; 2]> {
    let python = interpreter()?;
    shell.output("module init site --service Hook");
    let script = shell.scratch.file(
        "site/hook.py",
        "import module\n\
         module.Module.DecorateTask = lambda *_: {'labels': {'labels': [{'key': 'account'}]}}\n\
         variables = [{'name': 'MESOS_HOOKED', 'value': 'yes'}]\n\
         module.Module.DecorateExecutor = lambda *_: {'environment': {'variables': variables}}\n\
         module.main()\n",
    );
    let parameters = json!([{ "key": "command", "value": format!("exec {} -B {script}", python.display()) }]);
    let modules = json!({ "libraries": [{ "modules": [{ "name": "site", "parameters": parameters }] }] });
    Some([format!("--modules={modules}"), "--hooks=site".to_owned()])
}

fn facts(output: &str) -> Facts {
    output.lines().take_while(|line| *line != "end").map(str::to_owned).collect()
}

#[track_caller]
fn assert_same(form: &str, left: &Facts, right: &Facts, ignored: &[&str]) {
    let matters = |fact: &&String| !ignored.iter().any(|prefix| fact.starts_with(prefix));
    let only = |one: &Facts, other| one.difference(other).filter(matters).cloned().collect::<Vec<_>>();
    assert_eq!(only(left, right), only(right, left), "{form}");
}

impl Bench {
    fn start() -> Option<Self> {
        let engine = Engine::start()?;
        build_images(&engine);
        let mut cluster = Cluster::separate(0, &["--allocation_interval=50ms"], &[]);
        let [modules, hooks] = hook_flags(&Shell::of(&cluster))?;
        cluster.add_agent(&[
            "--image_providers=docker",
            "--isolation=cgroups/cpu,cgroups/mem,filesystem/linux,docker/runtime,namespaces/pid,namespaces/ipc",
            "--resources=cpus:8;mem:4096;disk:4096",
            &format!("--docker_registry={}", engine.scratch.join("images")),
            &modules,
            &hooks,
        ]);
        cluster.until_agents(1);
        Some(Self { cluster, engine })
    }

    /// Returns what a probe sees under Docker, and what it prints during a stop.
    fn under_docker(&self, image: &str) -> (Facts, String) {
        let options = format!("--network host --memory 64m --env WAIT=1 --volume {image}-data:/data");
        let id = self.engine.docker(&format!("run --detach {options} {image}"));
        until("the probe", || self.engine.docker(&format!("logs {id}")).find("waiting"));
        self.engine.docker(&format!("stop {id}"));
        let output = self.engine.docker(&format!("logs {id}"));
        (facts(&output), after_start(&output))
    }
}

fn after_start(output: &str) -> String {
    output.split_once("waiting").unwrap().1.trim().to_owned()
}

#[test]
fn every_form_of_a_job_matches_docker() {
    let Some(bench) = Bench::start() else { return };
    let (shell, port) = (Shell::of(&bench.cluster), free_port());
    let _server = crate::jobs::serve(&shell, port, "");
    let job = |words: &str| {
        let (command, rest) = words.split_once(' ').unwrap();
        shell.output(&format!("job {command} --server 127.0.0.1:{port} {rest}"))
    };
    let apply = |name: &str, lines: &str| {
        shell.scratch.file(&format!("{name}.toml"), &format!("name = '{name}'\n{JOB}{lines}"));
        job(&format!("apply {name}.toml"));
    };

    for image in ["app", "root"] {
        let (docker, docker_stop) = bench.under_docker(image);
        assert_eq!(docker_stop, "signal USR1\nstopped");
        let sidecar = "args = ['sleep', '100'], resources.mem = 32";
        let forms = [
            ("alone", "env.WAIT = 1".to_owned(), ""),
            (
                "file",
                "env.WAIT = 1\nfiles = [{ path = '/etc/a', template = 'a', mode = 600 }]".to_owned(),
                "",
            ),
            ("sidecar", format!("env.WAIT = 1\nsidecars = [{{ name = 's', {sidecar} }}]"), ""),
            (
                "as-sidecar",
                "args = ['sleep', '100']\ninit = [{ name = 'i', args = ['true'] }]\n\
                 sidecars = [{ name = 's', args = ['probe'], env.WAIT = 1, resources.mem = 64 }]"
                    .to_owned(),
                " --container s",
            ),
        ];
        let mut first = None;
        for (form, lines, container) in forms {
            let name = format!("{image}-{form}");
            apply(&name, &format!("image = '{image}'\n{VOLUME}{lines}"));
            let logs = || job(&format!("logs {name}{container}"));
            let seen =
                facts(&until("the probe", || Some(logs()).filter(|output| output.contains("waiting"))));
            assert_same(&name, &seen, &docker, &DIFFERENCES);
            let limit = if form == "alone" { 96 << 20 } else { 64 << 20 };
            assert!(seen.contains(&format!("memory {limit}")), "{name}: {seen:?}");
            assert!(seen.contains("variable MESOS_HOOKED=yes"), "{name}: {seen:?}");

            let of_job =
                ["variable MESOS_JOB_NAME=", "mount /etc/a ", "mount /mnt/mesos/sandbox/data", "memory "];
            assert_same(&name, &seen, first.get_or_insert_with(|| seen.clone()), &of_job);
            let entered = facts(&job(&format!("exec {name}{container} -- env WAIT= probe")));
            assert_same(&format!("exec in {name}"), &entered, &seen, &[]);
            if form == "file" {
                assert_eq!(job(&format!("exec {name} -- cat /etc/a")), "a");
            }
            job(&format!("stop {name}"));
            assert_eq!(after_start(&logs()), docker_stop, "{name}");
        }
    }

    apply(
        "host",
        "command = 'echo hooked $MESOS_HOOKED; sleep 100'\ninit = [{ name = 'i', args = ['true'] }]",
    );
    let output = until("its output", || Some(job("logs host")).filter(|output| output.contains("hooked")));
    assert_eq!(output.trim(), "hooked yes");
    job("stop host");

    for (image, ..) in COMMANDS {
        for (suffix, arguments) in [("default", vec![]), ("own", vec!["echo", "own"])] {
            let name = format!("{image}-{suffix}");
            apply(
                &name,
                &format!("kind = 'batch'\nimage = '{image}'\nentrypoint_args = {}", json!(arguments)),
            );
            let docker = bench.engine.docker(&format!("run --network host {image} {}", arguments.join(" ")));
            assert_eq!(job(&format!("logs {name}")).trim(), docker, "{name}");
        }
    }
    bench.cluster.until_no_containers(0);
}

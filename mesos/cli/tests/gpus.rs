//! GPUs, with stand-ins for their devices, driver and hooks.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use mesos_testing::{TestImage, skip};
use nix::sys::stat::{Mode, SFlag, makedev, mknod};
use serde_json::{Value, json};

use crate::harness::{Cluster, Framework, Scratch, command_task, framework_info, get_json, until};

/// A file in the form that `nvidia-ctk cdi generate` writes. HOST stands for the directory of the stand-ins.
const SPEC: &str = include_str!("gpus/nvidia.yaml");

/// Finds the container's root and creates a link there, as `nvidia-cdi-hook create-symlinks` does.
const HOOK: &str = r#"#!/bin/sh -e
bundle=$(sed 's/.*"bundle":"\([^"]*\)".*/\1/')
root=$(sed 's/.*"path":"\([^"]*\)".*/\1/' "$bundle/config.json")
test "$NVIDIA_CTK_DEBUG" = false && test -z "$MESOS_SANDBOX"
test -s "$root/usr/lib/libcuda.so.550.54.15"
ln -s "${3%::*}" "$root${3#*::}"
"#;

/// Prints `open` for each device that the cgroup allows. No driver has their numbers.
const OPEN: &str = "for node in $NODES; do busybox head -c0 $node 2>&1 | busybox grep -q 'not permitted' || echo open $node; done";

/// The directory with the stand-ins.
pub(crate) struct Host(pub(crate) Scratch);

impl Host {
    /// Returns `None` without root.
    pub(crate) fn new() -> Option<Self> {
        if !nix::unistd::geteuid().is_root() {
            skip("creating device nodes requires root");
            return None;
        }
        let host = Self(Scratch::new());
        for directory in ["dev", "cdi", "bin"] {
            fs::create_dir(host.0.join(directory)).unwrap();
        }
        for (name, minor) in
            [("nvidia0", 0), ("nvidia1", 1), ("nvidiactl", 255), ("nvidia-uvm", 2), ("renderD128", 3)]
        {
            let path = host.0.join(&format!("dev/{name}"));
            mknod(path.as_str(), SFlag::S_IFCHR, Mode::empty(), makedev(195, minor)).unwrap();
            fs::set_permissions(path, fs::Permissions::from_mode(0o660)).unwrap();
        }
        host.0.file("libcuda.so.550.54.15", "driver\n");
        host.program("nvidia-cdi-hook", HOOK);
        host.describe(SPEC);
        Some(host)
    }

    pub(crate) fn describe(&self, spec: &str) {
        self.0.file("cdi/nvidia.yaml", &spec.replace("HOST", self.0.path().to_str().unwrap()));
    }

    fn program(&self, name: &str, text: &str) {
        let path = self.0.file(&format!("bin/{name}"), text);
        fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
    }

    pub(crate) fn flags(&self) -> [String; 2] {
        let isolation =
            "--isolation=filesystem/linux,namespaces/pid,docker/runtime,cgroups/devices,gpu/nvidia";
        [isolation.to_owned(), format!("--cdi_spec_dirs=/absent,{}", self.0.join("cdi"))]
    }
}

pub(crate) fn subscribe(cluster: &Cluster) -> Framework {
    let mut info = framework_info("gpus");
    info["checkpoint"] = json!(true);
    info["capabilities"] = json!([{ "type": "GPU_RESOURCES" }]);
    Framework::subscribe(cluster.master(), info)
}

pub(crate) fn with_gpu(mut task: Value) -> Value {
    task["resources"]
        .as_array_mut()
        .unwrap()
        .push(json!({ "name": "gpus", "type": "SCALAR", "scalar": { "value": 1 } }));
    task
}

fn offered(cluster: &Cluster) -> f64 {
    until("the agent", || get_json(cluster.master(), "/slaves")["slaves"][0]["resources"]["gpus"].as_f64())
}

/// Returns the cluster with one agent, which has the test image as `test`.
fn cluster(host: &Host, image: &TestImage, more: &[&str]) -> Cluster {
    image.save(&host.0.path().join("test:latest.tar"), "test:latest");
    let mut cluster = Cluster::separate(0, &["--allocation_interval=50ms"], &[]);
    let mut flags = Vec::from(host.flags());
    flags.extend([
        "--image_providers=docker".to_owned(),
        format!("--docker_registry={}", host.0.join("")),
        format!("--docker_store_dir={}", cluster.scratch.join("store")),
        format!("--cgroups_root={}", cluster.scratch.cgroups_root()),
    ]);
    cluster.add_agent(&[&Vec::from_iter(flags.iter().map(String::as_str)), more].concat());
    cluster.until_agents(1);
    cluster
}

fn image_task(id: &str, offer: &Value, script: &str) -> Value {
    let mut task = with_gpu(command_task(id, offer, script));
    task["container"] =
        json!({ "type": "MESOS", "mesos": { "image": { "type": "DOCKER", "docker": { "name": "test" } } } });
    task
}

/// Waits for the file `out` in a task's sandbox.
pub(crate) fn output(cluster: &Cluster, task: &str) -> String {
    let find = format!(
        "cat {}/agent-0/slaves/*-S*/frameworks/*/executors/{task}/runs/latest/out",
        cluster.scratch.join("")
    );
    let read = || Command::new("sh").args(["-c", &find]).output().unwrap();
    until("the task's output", || {
        Some(read()).filter(|it| it.status.success()).map(|it| String::from_utf8(it.stdout).unwrap())
    })
}

fn check_cdi(flags: &[&str]) {
    let Some((host, image)) = Host::new().zip(TestImage::new()) else { return };
    let mut cluster = cluster(&host, &image, flags);
    assert_eq!(offered(&cluster), 2.0);
    let mut framework = subscribe(&cluster);
    let script = format!(
        "cd $MESOS_SANDBOX; NODES='/dev/nvidia* /dev/dri/*'; {{ {OPEN}; busybox stat -c '%n %t:%T %a %U' $NODES | busybox sed s/UNKNOWN/own/; \
         cat /usr/lib/libcuda.so.1; busybox grep -o 'libcuda.* ro,nosuid,nodev' /proc/self/mountinfo | busybox grep -o 'ro,.*'; \
         echo $NVIDIA_VISIBLE_DEVICES $GREETING; id -G; }} >part 2>&1; busybox mv part out; exec sleep 1000"
    );
    let offer = framework.offer();
    let mut first = image_task("first", &offer, &script);
    first["command"]["user"] = json!("nobody");
    // A check enters the image again, and the hook fails if it runs twice.
    first["health_check"] = json!({ "type": "COMMAND", "command": { "value": "test -e /usr/lib/libcuda.so.1" }, "delay_seconds": 0 });
    framework.launch(&offer, &[first]);
    let expected = "\
open /dev/nvidia-uvm
open /dev/nvidia1
open /dev/nvidiactl
open /dev/dri/renderD128
/dev/nvidia-uvm c3:2 660 own
/dev/nvidia1 c3:1 660 own
/dev/nvidiactl c3:ff 666 own
/dev/dri/renderD128 c3:3 660 own
driver
ro,nosuid,nodev
void cdi
65534 44
";
    assert_eq!(output(&cluster, "first"), expected);
    while framework.update_of("first")["healthy"] != true {}

    // A task without an image sees all nodes, and can open those of the other GPU.
    cluster.agent_daemon(0).kill();
    cluster.restart_agent(0);
    let script = format!(
        "cd {}; NODES='*'; {{ {OPEN}; }} >$MESOS_SANDBOX/part; cd $MESOS_SANDBOX; mv part out",
        host.0.join("dev")
    );
    framework.run(|offer| with_gpu(command_task("second", offer, &script)));
    assert_eq!(output(&cluster, "second"), "open nvidia-uvm\nopen nvidia0\nopen nvidiactl\n");
    framework.updates_to("second", "TASK_FINISHED");

    host.program("nvidia-cdi-hook", "#!/bin/sh\necho no ldconfig >&2; exit 3");
    let offer = until("an offer with the GPU", || {
        let offer = framework.offer();
        let has_gpu = offer["resources"].to_string().contains("gpus");
        if !has_gpu {
            framework.decline(std::slice::from_ref(&offer), 0.0);
        }
        has_gpu.then_some(offer)
    });
    framework.launch(&offer, &[image_task("third", &offer, "true")]);
    framework.updates_to("third", "TASK_FAILED");
}

#[test]
fn image_gets_what_the_cdi_file_prescribes() {
    check_cdi(&[]);
}

#[test]
fn image_gets_what_the_cdi_file_prescribes_under_cgroups_v2() {
    let mounts = fs::read_to_string("/proc/mounts").unwrap();
    let unified = mounts.lines().find(|line| line.split(' ').nth(2) == Some("cgroup2"));
    let Some(path) = unified.and_then(|line| line.split(' ').nth(1)) else {
        return skip("cgroups v2 is not mounted");
    };
    check_cdi(&[&format!("--cgroups_hierarchy={path}")]);
}

#[test]
fn agent_offers_only_usable_gpus_and_keeps_its_resources_at_an_upgrade() {
    let Some(host) = Host::new() else { return };
    let [isolation, directories] = host.flags();
    let mut cluster = Cluster::separate(1, &[], &[]);
    let cgroups = format!("--cgroups_root={}", cluster.scratch.cgroups_root());
    let isolation = isolation.replace("docker/runtime,", "");
    let restart = |cluster: &mut Cluster, more: &[&str]| {
        cluster.configure_agent(0, &[&[&*isolation, &directories, &cgroups], more].concat());
        cluster.agent_daemon(0).kill();
        cluster.restart_agent(0);
    };
    restart(&mut cluster, &[]);
    until("the advice", || cluster.agent_daemon(0).log().find("add gpus:2 to --resources"));
    assert_eq!(offered(&cluster), 0.0);

    fs::remove_file(host.0.join("dev/nvidia0")).unwrap();
    let refusal = |more: &[&str]| {
        let work_dir = format!("--work_dir={}", host.0.join("work"));
        let mut agent = crate::harness::mesos(&host.0);
        agent.args([
            "agent",
            "--standalone",
            "--ip=127.0.0.1",
            "--port=0",
            &work_dir,
            &isolation,
            &directories,
        ]);
        crate::harness::finish(agent.args(more)).stderr
    };
    for (flag, problem) in [
        ("--resources=gpus:2", "gpus is 2, but the number of usable GPUs is 1. GPU 1: cannot use"),
        ("--resources=gpus:0.5", "whole number"),
        (
            "--nvidia_gpu_devices=0,2",
            "'2' does not name exactly one GPU; this host has: nvidia.com/gpu=0, nvidia.com/gpu=1",
        ),
    ] {
        let error = refusal(&[flag]);
        assert!(error.contains(problem), "{error}");
    }
    host.describe(&SPEC.replace("minor: 255", "minor: 254"));
    assert!(refusal(&["--resources=gpus:1"]).contains("another type or number; generate the CDI file again"));
    host.describe(SPEC);
    cluster.add_agent(&[&isolation, &directories, &format!("--cgroups_root={}", host.0.cgroups_root())]);
    cluster.until_agents(2);
    assert_eq!(get_json(cluster.agent(1), "/state")["resources"]["gpus"], 1.0);
}

/// Runs in a mount namespace with its own `/dev`.
#[test]
fn image_gets_the_driver_and_the_selected_gpu_without_a_cdi_file() {
    let Some((host, image)) = Host::new().zip(TestImage::new()) else { return };
    fs::remove_file(host.0.join("cdi/nvidia.yaml")).unwrap();
    nix::sched::unshare(nix::sched::CloneFlags::CLONE_NEWNS | nix::sched::CloneFlags::CLONE_FS).unwrap();
    host.program("nvidia-smi", "#!/bin/sh\nprintf '    Minor Number : %s\\n' 1 0");
    host.program(
        "nvidia-modprobe",
        "#!/bin/sh\ntest \"$*\" = '-u -c 0' && mknod -m 666 /dev/nvidia-uvm c 195 2",
    );
    let setup = "mount --make-rprivate /; rm dev/nvidia-uvm; mkdir dev/pts dev/shm lib
        cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty /dev/fd dev
        echo 'int cuInit;' | cc -shared -Wl,-soname,libcuda.so.1 -o lib/libcuda.so.1 -xc -
        /sbin/ldconfig -X -i -C ld.so.cache $PWD/lib
        mount --bind ld.so.cache /etc/ld.so.cache; mount --bind bin /usr/local/sbin; mount --bind dev /dev";
    assert!(Command::new("sh").args(["-ec", setup]).current_dir(host.0.path()).status().unwrap().success());

    let cluster = cluster(&host, &image, &["--nvidia_gpu_devices=0"]);
    assert_eq!(offered(&cluster), 1.0);
    let mut framework = subscribe(&cluster);
    let script = "cd $MESOS_SANDBOX; echo /dev/nvidia* /usr/local/nvidia/*/* $LD_LIBRARY_PATH >part; busybox mv part out";
    let offer = framework.offer();
    let mut task = image_task("cuda", &offer, script);
    task["command"]["environment"] =
        json!({ "variables": [{ "name": "NVIDIA_VISIBLE_DEVICES", "value": "all" }] });
    framework.launch(&offer, &[task]);
    let expected = "/dev/nvidia-uvm /dev/nvidia1 /dev/nvidiactl /usr/local/nvidia/bin/nvidia-smi \
                    /usr/local/nvidia/lib64/libcuda.so.1 /usr/local/nvidia/lib:/usr/local/nvidia/lib64\n";
    assert_eq!(output(&cluster, "cuda"), expected);
}

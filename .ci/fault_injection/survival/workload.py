"""Starts and stops the tasks of all kinds."""

import json
import shlex
from typing import Any

from ..waiting import wait_until
from .cluster import Cluster
from .kinds import CHECK, LOCAL_VOLUMES, MEMORY_MB, ROLE, SECRET, Kind, Launcher, kind_named, launched_by

CPUS = 0.5
CSI_VOLUMES = {"built-in": "local", "provided": "plugin"}


def job_file(kind: Kind, has_secret_store: bool) -> str:
    lines = [
        f"name = '{kind.name}'",
        f"role = '{ROLE}'",
        f"command = {json.dumps(kind.command())}",
        f"resources.cpus = {CPUS}",
        f"resources.mem = {MEMORY_MB}",
        f"ports.http = {kind.port}",
        f"health = {{ command = '{CHECK}', interval = '2s', timeout = '60s' }}",
        kind.job,
    ]
    if kind.name == "group":
        sidecar = kind_named("sidecar")
        lines.append(f"ports.sidecar = {sidecar.port}")
        lines.append(f"sidecars = [{{ name = 'sidecar', command = {json.dumps(sidecar.command())} }}]")
    if kind.name == "secret":
        source = "reference = 'password'" if has_secret_store else f"value = '{SECRET}'"
        lines.append(f"secrets.PASSWORD = {{ {source} }}")
    if kind.name != "batch-run":
        lines.append("update = { healthy_for = '0.5s', drain_delay = '0s' }")
    return "\n".join(lines) + "\n"


def scalar(name: str, value: float) -> dict[str, Any]:
    return {"name": name, "type": "SCALAR", "scalar": {"value": value}}


def task_info(kind: Kind) -> dict[str, Any]:
    ports = {"name": "ports", "type": "RANGES", "ranges": {"range": [{"begin": kind.port, "end": kind.port}]}}
    task: dict[str, Any] = {
        "name": kind.name,
        "task_id": {"value": kind.name},
        "resources": [scalar("cpus", CPUS), scalar("mem", MEMORY_MB), ports],
        "kill_policy": {"grace_period": {"nanoseconds": 30 * 10**9}},
        **(kind.task or {}),
    }
    if kind.name == "custom-executor":
        command = f"exec python3 /usr/bin/executor.py {shlex.join(kind.arguments())}"
        resources = [scalar("cpus", 0.1), scalar("mem", 32)]
        task["executor"] = {
            "executor_id": {"value": "custom"},
            "command": {"value": command},
            "resources": resources,
        }
    else:
        task["command"] = {"value": kind.command()}
        task["health_check"] = {
            "type": "COMMAND",
            "command": {"value": CHECK},
            "delay_seconds": 0,
            "interval_seconds": 2,
            "timeout_seconds": 60,
        }
    return task


def start(cluster: Cluster, kinds: list[Kind]) -> None:
    for name, profile in CSI_VOLUMES.items():
        cluster.run(f"mesos volumes create {name} --size 8MB --role {ROLE} --profile {profile}")
    if cluster.is_secure:
        cluster.run(f"printf %s '{SECRET}' | mesos secrets set password --role {ROLE}")

    tasks = [task_info(kind) for kind in launched_by(Launcher.FRAMEWORK, kinds)]
    cluster.workstation.write("/var/lib/tasks.json", json.dumps(tasks))
    cluster.scheduler.launch()
    # The framework launches on its first offer, so the job server must not hold a part of the agent.
    wait_until("the framework has launched its tasks", 90, lambda: "docker" in cluster.run("mesos tasks"))

    for kind in launched_by(Launcher.JOB, kinds):
        cluster.workstation.write(f"/var/lib/{kind.name}.toml", job_file(kind, cluster.is_secure))
        cluster.run(f"mesos job apply /var/lib/{kind.name}.toml --detach")
    for kind in launched_by(Launcher.STANDALONE, kinds):
        options = f"--id {kind.name} --user nobody --resources 'cpus:{CPUS};mem:{MEMORY_MB}'"
        cluster.run(f"mesos containers launch {options} -- {shlex.join(kind.arguments())}")


def stop(cluster: Cluster, kinds: list[Kind]) -> None:
    for kind in launched_by(Launcher.JOB, kinds):
        cluster.run(f"mesos job stop {kind.name} --detach")
    for kind in launched_by(Launcher.FRAMEWORK, kinds):
        cluster.run(f"mesos tasks kill {kind.name}")
    for kind in launched_by(Launcher.STANDALONE, kinds):
        cluster.run(f"mesos containers kill {kind.name} --signal TERM && mesos containers wait {kind.name}")
    wait_until("the master has no active task", 90, lambda: not cluster.task_states())


def destroy_volumes(cluster: Cluster, kinds: list[Kind]) -> None:
    local = [f"{kind.name}.0.data" for kind in kinds if kind.storage == LOCAL_VOLUMES]
    for name in [*CSI_VOLUMES, *local]:
        cluster.run_until_success(f"mesos volumes destroy {name}")

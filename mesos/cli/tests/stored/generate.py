#!/usr/bin/env python3
"""Writes a fixture of stored data with a released `mesos` binary. Needs root.

Usage: generate.py BINARY ARCHIVE.tar.gz

The archive holds `master` (the registry), `agent` (a work directory) and `images` (an image store).
`../stored.rs` has the values that they must yield.
"""

import hashlib
import io
import json
import shutil
import subprocess
import sys
import tarfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

Json = dict[str, Any]

DIRECTORY = Path("/tmp/mesos-stored")
MASTER = "127.0.0.1:25050"
AGENT_PORT = 29051
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def post(path: str, body: Json, headers: dict[str, str] | None = None) -> Any:
    headers = {"Content-Type": "application/json", **(headers or {})}
    return HTTP.open(urllib.request.Request(f"http://{MASTER}{path}", json.dumps(body).encode(), headers))


def call(kind: str, body: Json | None = None) -> Any:
    return json.loads(post("/api/v1", {"type": kind, kind.lower(): body}).read() or "{}")


def wait_for(condition: Callable[[], Any]) -> Any:
    for _ in range(300):
        try:
            return condition()
        except (OSError, LookupError):
            time.sleep(0.1)
    sys.exit("timed out")


def archive(files: dict[str, bytes]) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as tar:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            tar.addfile(entry, io.BytesIO(content))
    return buffer.getvalue()


def image() -> bytes:
    """An image of two layers, in the format of `docker save`."""
    layers = {"1.tar": archive({"lower": b"lower layer\n"}), "2.tar": archive({"upper": b"upper layer\n"})}
    digests = [f"sha256:{hashlib.sha256(layer).hexdigest()}" for layer in layers.values()]
    config = {
        "architecture": "amd64",
        "os": "linux",
        "config": {"Env": ["STORED=environment"]},
        "rootfs": {"type": "layers", "diff_ids": digests},
    }
    manifest = [{"Config": "config.json", "RepoTags": ["stored:latest"], "Layers": list(layers)}]
    documents = {"config.json": json.dumps(config).encode(), "manifest.json": json.dumps(manifest).encode()}
    return archive(layers | documents)


def reserved(name: str, value: float) -> Json:
    reservation = {"type": "DYNAMIC", "role": "db"}
    return {"name": name, "type": "SCALAR", "scalar": {"value": value}, "reservations": [reservation]}


def events(stream: Any) -> Iterator[Json]:
    while True:
        yield json.loads(stream.read(int(stream.readline())))


def run_task(agent: Json) -> None:
    """Runs a task that writes to the volume, and leaves its terminal update unacknowledged."""
    capabilities = [{"type": "MULTI_ROLE"}, {"type": "RESERVATION_REFINEMENT"}]
    info = {"user": "root", "name": "stored", "roles": ["db"], "checkpoint": True, "failover_timeout": 1e9}
    subscribe = {"framework_info": {**info, "capabilities": capabilities}}
    stream = post("/api/v1/scheduler", {"type": "SUBSCRIBE", "subscribe": subscribe})
    received = events(stream)
    framework = next(received)["subscribed"]["framework_id"]

    def send(kind: str, body: Json) -> None:
        headers = {"Mesos-Stream-Id": stream.headers["Mesos-Stream-Id"]}
        post("/api/v1/scheduler", {"type": kind, "framework_id": framework, kind.lower(): body}, headers)

    offer = next(event for event in received if event["type"] == "OFFERS")["offers"]["offers"][0]
    task = {
        "name": "writer",
        "task_id": {"value": "writer"},
        "agent_id": agent,
        "resources": [resource for resource in offer["resources"] if resource.get("reservations")],
        "command": {"value": "echo precious > data/file"},
    }
    launch = {"type": "LAUNCH", "launch": {"task_infos": [task]}}
    send("ACCEPT", {"offer_ids": [offer["id"]], "operations": [launch]})
    for status in (event["update"]["status"] for event in received if event["type"] == "UPDATE"):
        if status["state"] == "TASK_FINISHED":
            return
        send("ACKNOWLEDGE", {key: status[key] for key in ("agent_id", "task_id", "uuid")})


def fill(binary: str) -> None:
    agent = wait_for(lambda: call("GET_AGENTS")["get_agents"]["agents"][0]["agent_info"]["id"])
    quota = ["quota", "set", "batch", "--guarantee=cpus:0.5", "--limit=cpus:2", f"--master={MASTER}"]
    subprocess.run([binary, *quota], check=True)
    call("UPDATE_WEIGHTS", {"weight_infos": [{"role": "web", "weight": 2.5}]})
    window = {"machine_ids": [{"hostname": "other.example"}], "unavailability": {"start": {"nanoseconds": 7}}}
    call("UPDATE_MAINTENANCE_SCHEDULE", {"schedule": {"windows": [window]}})
    resources = [reserved("cpus", 1), reserved("mem", 128), reserved("disk", 64)]
    call("RESERVE_RESOURCES", {"agent_id": agent, "resources": resources})
    disk = {"persistence": {"id": "data"}, "volume": {"mode": "RW", "container_path": "data"}}
    call("CREATE_VOLUMES", {"agent_id": agent, "volumes": [{**reserved("disk", 64), "disk": disk}]})
    run_task(agent)
    # The pull fills the store. The image has no program, so the container itself fails.
    launch = ["containers", "launch", f"--agent=127.0.0.1:{AGENT_PORT}", "--image=stored", "true"]
    subprocess.run([binary, *launch], check=False)
    time.sleep(5)


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    binary, target = sys.argv[1:]
    (DIRECTORY / "archives").mkdir(parents=True)
    (DIRECTORY / "archives/stored:latest.tar").write_bytes(image())
    master = [f"--port={MASTER.split(':')[1]}", f"--work_dir={DIRECTORY}/master"]
    agent = [
        f"--port={AGENT_PORT}",
        f"--master={MASTER}",
        "--hostname=stored.example",
        f"--work_dir={DIRECTORY}/agent",
        f"--runtime_dir={DIRECTORY}/runtime",
        "--resources=cpus:4;mem:1024;disk:1024;ports:[31000-31009]",
        "--attributes=rack:r1",
        "--image_providers=docker",
        "--isolation=filesystem/linux,docker/runtime",
        f"--docker_registry={DIRECTORY}/archives",
        f"--docker_store_dir={DIRECTORY}/images",
    ]
    commands = [["agent", *agent], ["master", *master]]
    daemons = [subprocess.Popen([binary, *command, "--ip=127.0.0.1", "--quiet"]) for command in commands]
    try:
        fill(binary)
    finally:
        for daemon in daemons:
            daemon.terminate()
            daemon.wait()
    # Every machine opens the fixture as after a reboot, including this one.
    (DIRECTORY / "agent/meta/boot_id").write_text("another boot")
    with tarfile.open(target, "w:gz") as tar:
        for name in ("master", "agent", "images"):
            tar.add(DIRECTORY / name, name)
    shutil.rmtree(DIRECTORY)


if __name__ == "__main__":
    main()

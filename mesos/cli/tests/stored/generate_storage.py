#!/usr/bin/env python3
"""Writes a fixture of storage provider state and CSI volumes with a released `mesos` binary.

Usage: generate_storage.py BINARY ARCHIVE.tar.gz

The archive holds `master` (the registry), `agent` (a work directory), `plugin` (the volumes of
`mesos csi-plugin`) and the agent's configuration. `storage.rs` has the values that they must yield.
"""

import json
import shutil
import subprocess
import sys
import tarfile
import time

from generate import DIRECTORY, MASTER, Json, call, events, post, wait_for

ENDPOINT = f"unix://{DIRECTORY}/csi.sock"
ADAPTOR = "org_apache_mesos_UriDiskProfileAdaptor"
FEATURES = ["MULTI_ROLE", "HIERARCHICAL_ROLE", "RESERVATION_REFINEMENT", "RESOURCE_PROVIDER"]


class Framework:
    def __init__(self) -> None:
        capabilities = [{"type": "MULTI_ROLE"}, {"type": "RESERVATION_REFINEMENT"}]
        info = {"user": "root", "name": "stored", "roles": ["db"], "capabilities": capabilities}
        self.stream = post("/api/v1/scheduler", {"type": "SUBSCRIBE", "subscribe": {"framework_info": info}})
        self.events = events(self.stream)
        self.id = next(self.events)["subscribed"]["framework_id"]

    def send(self, kind: str, body: Json | None) -> None:
        headers = {"Mesos-Stream-Id": self.stream.headers["Mesos-Stream-Id"]}
        post("/api/v1/scheduler", {"type": kind, "framework_id": self.id, kind.lower(): body}, headers)

    def accept(self, offer: Json, *operations: tuple[str, Json]) -> None:
        typed = [{"type": kind, kind.lower(): body} for kind, body in operations]
        self.send(
            "ACCEPT", {"offer_ids": [offer["id"]], "operations": typed, "filters": {"refuse_seconds": 0}}
        )

    def disk(self, kind: str, megabytes: int) -> tuple[Json, Json]:
        """Returns the next offer with a disk of this type and size, and that disk."""
        while True:
            offer = next(event for event in self.events if event["type"] == "OFFERS")["offers"]["offers"][0]
            for disk in offer["resources"]:
                if (
                    disk.get("disk", {}).get("source", {}).get("type") == kind
                    and disk["scalar"]["value"] == megabytes
                ):
                    return offer, disk
            self.accept(offer)


def fill() -> None:
    wait_for(lambda: call("GET_AGENTS")["get_agents"]["agents"][0]["resource_providers"][0])
    framework = Framework()
    offer, pool = framework.disk("RAW", 100)
    reserved = {**pool, "scalar": {"value": 40}, "reservations": [{"type": "DYNAMIC", "role": "db"}]}
    framework.accept(
        offer,
        ("RESERVE", {"resources": [reserved]}),
        ("CREATE_DISK", {"source": reserved, "target_type": "MOUNT"}),
        ("CREATE_DISK", {"source": {**pool, "scalar": {"value": 10}}, "target_type": "MOUNT"}),
    )
    offer, volume = framework.disk("MOUNT", 40)
    volume["disk"] |= {"persistence": {"id": "data"}, "volume": {"mode": "RW", "container_path": "data"}}
    task = {
        "name": "writer",
        "task_id": {"value": "writer"},
        "agent_id": offer["agent_id"],
        "resources": [
            volume,
            *(resource for resource in offer["resources"] if resource["name"] in ("cpus", "mem")),
        ],
        "command": {"value": "echo precious > data/file"},
    }
    framework.accept(offer, ("CREATE", {"volumes": [volume]}), ("LAUNCH", {"task_infos": [task]}))
    wait_for(lambda: list((DIRECTORY / "plugin").rglob("file"))[0])
    framework.send("TEARDOWN", None)
    time.sleep(5)


def configure() -> None:
    command = {"environment": {"variables": [{"name": "CSI_ENDPOINT", "value": ENDPOINT}]}}
    containers = [{"services": ["CONTROLLER_SERVICE", "NODE_SERVICE"], "command": command}]
    plugin = {"type": "org.apache.mesos.csi.local", "name": "disks", "containers": containers}
    capability = {"mount": {}, "access_mode": {"mode": "SINGLE_NODE_WRITER"}}
    module = {"name": ADAPTOR, "parameters": [{"key": "uri", "value": f"{DIRECTORY}/profiles.json"}]}
    documents = {
        "providers/stored.json": {
            "type": "org.apache.mesos.rp.local.storage",
            "name": "stored",
            "storage": {"plugin": plugin},
        },
        "profiles.json": {"profile_matrix": {"fs": {"volume_capabilities": capability}}},
        "modules.json": {"libraries": [{"modules": [module]}]},
        "features.json": {"capabilities": [{"type": feature} for feature in FEATURES]},
    }
    (DIRECTORY / "providers").mkdir(parents=True)
    for name, document in documents.items():
        (DIRECTORY / name).write_text(json.dumps(document))


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    binary, target = sys.argv[1:]
    configure()
    plugin = [f"--endpoint={ENDPOINT}", f"--root={DIRECTORY}/plugin", "--capacity=100MB", "--node-id=stored"]
    master = ["--ip=127.0.0.1", f"--port={MASTER.split(':')[1]}", f"--work_dir={DIRECTORY}/master", "--quiet"]
    agent = [
        "--ip=127.0.0.1",
        "--port=29052",
        f"--master={MASTER}",
        "--hostname=stored.example",
        f"--work_dir={DIRECTORY}/agent",
        f"--runtime_dir={DIRECTORY}/runtime",
        "--resources=cpus:4;mem:1024;disk:1024;ports:[31000-31009]",
        "--attributes=rack:r1",
        "--launcher=posix",
        f"--agent_features=file://{DIRECTORY}/features.json",
        f"--resource_provider_config_dir={DIRECTORY}/providers",
        f"--disk_profile_adaptor={ADAPTOR}",
        f"--modules=file://{DIRECTORY}/modules.json",
        "--quiet",
    ]
    commands = [["agent", *agent], ["master", *master], ["csi-plugin", *plugin, "--publish-by=link"]]
    daemons = [subprocess.Popen([binary, *command]) for command in commands]
    try:
        fill()
    finally:
        for daemon in daemons:
            daemon.terminate()
            daemon.wait()
    (DIRECTORY / "agent/meta/boot_id").write_text("another boot")
    shutil.rmtree(DIRECTORY / "runtime")
    with tarfile.open(target, "w:gz") as tar:
        for path in sorted(DIRECTORY.iterdir()):
            tar.add(path, path.name)
    shutil.rmtree(DIRECTORY)


if __name__ == "__main__":
    main()

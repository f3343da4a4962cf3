#!/usr/bin/env python3
"""Writes a fixture of an image store with a private image, using a released `mesos` binary. Needs root.

Usage: generate_private_image.py BINARY ARCHIVE.tar.gz

The archive holds `images` (the store) and `launch.json`, the agent call that has pulled the image.
`images.rs` has the values that they must yield.
"""

import base64
import hashlib
import json
import shutil
import subprocess
import sys
import tarfile
import threading
import urllib.request
from http.server import BaseHTTPRequestHandler, HTTPServer

from generate import DIRECTORY, HTTP, Json, archive, wait_for

REGISTRY_PORT = 29055
AGENT_PORT = 29053
LOGIN = base64.b64encode(b"ann:sesame").decode()
OCI = "application/vnd.oci.image"


def descriptor(media_type: str, blob: bytes) -> Json:
    digest = f"sha256:{hashlib.sha256(blob).hexdigest()}"
    return {"mediaType": f"{OCI}.{media_type}", "digest": digest, "size": len(blob)}


def documents() -> dict[str, bytes]:
    """Returns the registry's content by path."""
    layer = archive({"srv/content": b"private layer\n"})
    layer_descriptor = descriptor("layer.v1.tar", layer)
    config = {
        "architecture": "amd64",
        "os": "linux",
        "config": {"Env": ["STORED=environment"], "WorkingDir": "/srv", "StopSignal": "SIGQUIT"},
        "rootfs": {"type": "layers", "diff_ids": [layer_descriptor["digest"]]},
    }
    encoded_config = json.dumps(config).encode()
    config_descriptor = descriptor("config.v1+json", encoded_config)
    manifest = {"schemaVersion": 2, "config": config_descriptor, "layers": [layer_descriptor]}
    return {
        "/v2/private/manifests/latest": json.dumps(manifest).encode(),
        f"/v2/private/blobs/{config_descriptor['digest']}": encoded_config,
        f"/v2/private/blobs/{layer_descriptor['digest']}": layer,
    }


class Registry(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        is_authorized = self.headers["Authorization"] == f"Basic {LOGIN}"
        body = documents().get(self.path, b"") if is_authorized else b""
        self.send_response(200 if is_authorized else 401)
        self.send_header("WWW-Authenticate", 'Basic realm="stored"')
        self.send_header("Content-Type", f"{OCI}.manifest.v1+json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def launch_call() -> Json:
    """Returns a call that runs the image as a job of edition 2 does, with its own credentials."""
    registry = f"127.0.0.1:{REGISTRY_PORT}"
    credentials = json.dumps({"auths": {registry: {"auth": LOGIN}}}).encode()
    secret = {"type": "VALUE", "value": {"data": base64.b64encode(credentials).decode()}}
    image = {"type": "DOCKER", "docker": {"name": f"{registry}/private", "config": secret}}
    busybox = {"mode": "RO", "host_path": "/bin/busybox", "container_path": "/busybox"}
    launch = {
        "container_id": {"value": "private"},
        "resources": [{"name": "cpus", "type": "SCALAR", "scalar": {"value": 0.1}}],
        "container": {"type": "MESOS", "mesos": {"image": image}, "volumes": [busybox]},
        "command": {
            "shell": False,
            "value": "/busybox",
            "arguments": ["busybox", "sh", "-c", "/busybox cat content; echo $STORED"],
            "environment": {"variables": [{"name": "MESOS_OCI_PROCESS", "value": "1"}]},
        },
    }
    return {"type": "LAUNCH_CONTAINER", "launch_container": launch}


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    binary, target = sys.argv[1:]
    DIRECTORY.mkdir()
    call = json.dumps(launch_call()).encode()
    (DIRECTORY / "launch.json").write_bytes(call)
    registry = HTTPServer(("127.0.0.1", REGISTRY_PORT), Registry)
    threading.Thread(target=registry.serve_forever, daemon=True).start()
    flags = [
        "--standalone",
        "--ip=127.0.0.1",
        f"--port={AGENT_PORT}",
        f"--work_dir={DIRECTORY}/agent",
        f"--runtime_dir={DIRECTORY}/runtime",
        "--cgroups_root=mesos-stored",
        "--image_providers=docker",
        "--isolation=filesystem/linux,docker/runtime",
        f"--docker_store_dir={DIRECTORY}/images",
        "--quiet",
    ]
    address = f"127.0.0.1:{AGENT_PORT}"
    agent = subprocess.Popen([binary, "agent", *flags])
    try:
        wait_for(lambda: HTTP.open(f"http://{address}/state"))
        headers = {"Content-Type": "application/json"}
        HTTP.open(urllib.request.Request(f"http://{address}/api/v1", call, headers))
        for command in ("wait", "logs", "remove"):
            subprocess.run([binary, "containers", command, "private", f"--agent={address}"], check=True)
    finally:
        agent.terminate()
        agent.wait()
    with tarfile.open(target, "w:gz") as tar:
        for name in ("images", "launch.json"):
            tar.add(DIRECTORY / name, name)
    shutil.rmtree(DIRECTORY)


if __name__ == "__main__":
    main()

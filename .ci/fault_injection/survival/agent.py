"""The agent's machine, with everything that the kinds of tasks need."""

import io
import json
import os
import stat
import subprocess
import tarfile
from contextlib import suppress
from hashlib import sha256
from pathlib import Path
from typing import Any

from ..host import Host
from ..unit import Service
from .kinds import EXTERNAL_VOLUME, HOST_PATH, IMAGE

PROGRAMS = Path(__file__).with_name("programs")
DOCKER = Service(name="docker", script="exec dockerd --config-file /etc/dockerd.json", notifies=True)
ISOLATORS = "cgroups/devices,gpu/nvidia,allocations"
# The last release has no default isolation.
FORMER_ISOLATORS = (
    "cgroups/cpu,cgroups/mem,cgroups/pids,filesystem/linux,namespaces/pid,docker/runtime,"
    "volume/secret,volume/csi"
)
SECURE_ISOLATORS = "namespaces/ipc,linux/capabilities,linux/nnp,linux/seccomp"
MODULE_COMMAND = "exec /run/faults/python/bin/python -B /var/lib/module/isolator.py"


def cgroups_root() -> str:
    return f"mesos-survival-{os.getpid()}"


def cgroups() -> list[Path]:
    """Returns the cgroups of the agent and of Docker, children first."""
    mount = Path("/sys/fs/cgroup")
    names = [cgroups_root(), f"{cgroups_root()}-docker"]
    roots = {root.resolve() for name in names for root in [mount / name, *mount.glob(f"*/{name}")]}
    return [Path(directory) for root in roots for directory, _, _ in os.walk(root, topdown=False)]


def remove_cgroups() -> bool:
    for cgroup in cgroups():
        with suppress(OSError):
            cgroup.rmdir()
    return not cgroups()


def flags(is_secure: bool, is_last_release: bool) -> dict[str, str]:
    isolation = f"{FORMER_ISOLATORS if is_last_release else 'default'},{ISOLATORS}"
    profiles = {"key": "uri", "value": "/etc/profiles.json"}
    modules = [
        {"name": "org_apache_mesos_UriDiskProfileAdaptor", "parameters": [profiles]},
        {"name": "allocations", "parameters": [{"key": "command", "value": MODULE_COMMAND}]},
    ]
    return {
        "containerizers": "docker,mesos",
        "isolation": f"{isolation},{SECURE_ISOLATORS}" if is_secure else isolation,
        "cgroups_root": cgroups_root(),
        "resources": "cpus:16;mem:4096;disk:1024;ports:[31000-31099]",
        "reconfiguration_policy": "additive",
        "executor_reregistration_timeout": "15secs",
        "image_providers": "docker",
        "image_provisioner_backend": "copy",
        "docker_registry": "/var/lib/images",
        "docker_store_dir": "/var/lib/mesos/docker",
        "bridge_network": "172.30.0.0/24",
        "allowed_host_paths": HOST_PATH,
        "cdi_spec_dirs": "/etc/cdi",
        "local_volumes": "true",
        "resource_provider_config_dir": "/etc/providers",
        "csi_plugin_config_dir": "/etc/plugins",
        "disk_profile_adaptor": "org_apache_mesos_UriDiskProfileAdaptor",
        "modules": json.dumps({"libraries": [{"modules": modules}]}),
    }


def prepare(host: Host) -> None:
    write_image(host)
    write_storage(host)
    write_gpu(host)
    docker = {
        "storage-driver": "vfs",
        "exec-opts": ["native.cgroupdriver=cgroupfs"],
        "cgroup-parent": f"/{cgroups_root()}-docker",
        "bridge": "none",
        "iptables": False,
        "log-level": "warn",
    }
    host.write("/etc/dockerd.json", json.dumps(docker))
    host.path(HOST_PATH).mkdir()
    host.path(HOST_PATH).chmod(0o777)
    host.write("/var/lib/isolator.py", (PROGRAMS / "isolator.py").read_text())


def tar(files: dict[str, bytes], links: dict[str, str]) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            entry.mode = 0o755
            archive.addfile(entry, io.BytesIO(content))
        for name, target in links.items():
            entry = tarfile.TarInfo(name)
            entry.type = tarfile.SYMTYPE
            entry.linkname = target
            archive.addfile(entry)
    return buffer.getvalue()


def write_image(host: Host) -> None:
    """Writes an image with BusyBox and `survivor`, in the format of `docker save`."""
    files = {
        "bin/busybox": Path("/bin/busybox").read_bytes(),
        "bin/survivor": (PROGRAMS / "survivor").read_bytes(),
        "image-name": IMAGE.encode(),
    }
    layer = tar(
        files, {f"bin/{name}": "busybox" for name in ["sh", "cat", "head", "mkdir", "mv", "sleep", "wc"]}
    )
    config = {
        "architecture": subprocess.check_output(["dpkg", "--print-architecture"], text=True).strip(),
        "os": "linux",
        "config": {"Env": ["PATH=/bin"]},
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{sha256(layer).hexdigest()}"]},
    }
    manifest = [{"Config": "config.json", "RepoTags": [IMAGE], "Layers": ["layer.tar"]}]
    members = {"manifest.json": json.dumps(manifest).encode(), "config.json": json.dumps(config).encode()}
    host.path("/var/lib/images").mkdir()
    host.path(f"/var/lib/images/{IMAGE}.tar").write_bytes(tar({**members, "layer.tar": layer}, {}))


def plugin_containers(root: str) -> list[dict[str, Any]]:
    command = {"value": f"exec /usr/bin/mesos csi-plugin --root {root}"}
    return [{"services": ["CONTROLLER_SERVICE", "NODE_SERVICE"], "command": command}]


def write_storage(host: Host) -> None:
    plugin = {
        "type": "org.example.csi",
        "name": "plugin",
        "containers": plugin_containers("/var/lib/provider"),
    }
    provider = {"type": "org.apache.mesos.rp.local.storage", "name": "plugin", "storage": {"plugin": plugin}}
    host.write("/etc/providers/plugin.json", json.dumps(provider))
    capability = {"mount": {}, "access_mode": {"mode": "SINGLE_NODE_WRITER"}}
    host.write(
        "/etc/profiles.json", json.dumps({"profile_matrix": {"plugin": {"volume_capabilities": capability}}})
    )

    external = {"type": "external", "containers": plugin_containers("/var/lib/external")}
    host.write("/etc/plugins/external.json", json.dumps(external))
    record = {
        "id": EXTERNAL_VOLUME,
        "serial": 1,
        "name": EXTERNAL_VOLUME,
        "capacity": 1 << 20,
        "backing": "directory",
        "parameters": {},
        "published": {},
    }
    host.write(f"/var/lib/external/volumes/{EXTERNAL_VOLUME}/record.json", json.dumps(record))
    host.path(f"/var/lib/external/volumes/{EXTERNAL_VOLUME}/data").mkdir()


def write_gpu(host: Host) -> None:
    os.mknod(host.path("/var/lib/nvidia0"), stat.S_IFCHR, os.makedev(195, 0))
    host.path("/var/lib/nvidia0").chmod(0o666)
    edits = {"deviceNodes": [{"path": "/dev/nvidia0", "hostPath": "/var/lib/nvidia0"}]}
    spec = {
        "cdiVersion": "0.7.0",
        "kind": "nvidia.com/gpu",
        "devices": [{"name": "0", "containerEdits": edits}],
    }
    host.write("/etc/cdi/nvidia.json", json.dumps(spec))

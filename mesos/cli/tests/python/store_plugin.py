"""A CSI plugin for a storage system that several nodes share: a directory with one subdirectory per volume.

Usage: store_plugin.py link|fuse NODE SOCKET DIRECTORY DESCRIPTORS

It publishes a volume as a link, or as an rclone mount whose process ID it writes to DIRECTORY/rclone.pid.
Like many plugins, it trusts its own record of what is published, and lets any number of nodes use a volume.
DIRECTORY/published has a file VOLUME@NODE for each such record. A call fails with the text of
DIRECTORY/CALL.error, if that exists.
"""

import os
import shutil
import subprocess
import sys
import time
from concurrent import futures
from pathlib import Path

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

mode, node, socket, directory, descriptors = sys.argv[1:]
root = Path(directory)
volumes, published = root / "volumes", root / "published"


def list_volumes(_request):
    return {"entries": [{"volume": {"volume_id": path.name}} for path in volumes.iterdir()]}


def create_volume(request):
    (volumes / request.name).mkdir(exist_ok=True)
    return {"volume": {"volume_id": request.name}}


def publish(request):
    record, target = published / f"{request.volume_id}@{node}", Path(request.target_path)
    if record.exists():
        return
    if mode == "link":
        target.symlink_to(volumes / request.volume_id)
    else:
        target.mkdir(exist_ok=True)
        command = [
            "rclone",
            "mount",
            "--config=",
            "--vfs-cache-mode=off",
            volumes / request.volume_id,
            target,
        ]
        rclone = subprocess.Popen(command)
        while not os.path.ismount(target) and rclone.poll() is None:
            time.sleep(0.02)
        (root / "rclone.pid").write_text(str(rclone.pid))
    record.touch()


def unpublish(request):
    target = Path(request.target_path)
    if target.is_symlink():
        target.unlink()
    elif os.path.ismount(target):
        subprocess.run(["umount", "--lazy", target], check=True)
    (published / f"{request.volume_id}@{node}").unlink(missing_ok=True)


CALLS = {
    "GetPluginInfo": lambda _: {"name": "store.example.com"},
    "GetPluginCapabilities": lambda _: {"capabilities": [{"service": {"type": "CONTROLLER_SERVICE"}}]},
    "Probe": lambda _: None,
    "ControllerGetCapabilities": lambda _: {
        "capabilities": [{"rpc": {"type": name}} for name in ("CREATE_DELETE_VOLUME", "LIST_VOLUMES")]
    },
    "ListVolumes": list_volumes,
    "CreateVolume": create_volume,
    "DeleteVolume": lambda request: shutil.rmtree(volumes / request.volume_id, ignore_errors=True),
    "NodeGetCapabilities": lambda _: None,
    "NodePublishVolume": publish,
    "NodeUnpublishVolume": unpublish,
}


def handler(method):
    request, response = (
        message_factory.GetMessageClass(kind) for kind in (method.input_type, method.output_type)
    )

    def respond(message, context):
        error = root / f"{method.name}.error"
        if error.exists():
            context.abort(grpc.StatusCode.FAILED_PRECONDITION, error.read_text())
        return response(**(CALLS[method.name](message) or {}))

    return grpc.unary_unary_rpc_method_handler(respond, request.FromString, response.SerializeToString)


def main():
    for path in (volumes, published):
        path.mkdir(parents=True, exist_ok=True)
    pool = descriptor_pool.DescriptorPool()
    for file in descriptor_pb2.FileDescriptorSet.FromString(Path(descriptors).read_bytes()).file:
        if file.name.startswith(("google/", "csi/")):
            pool.AddSerializedFile(file.SerializeToString())
    server = grpc.server(futures.ThreadPoolExecutor(max_workers=4))
    for service in pool.FindFileByName("csi/v1.proto").services_by_name.values():
        methods = {method.name: handler(method) for method in service.methods if method.name in CALLS}
        server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler(service.full_name, methods)])
    server.add_insecure_port(f"unix://{socket}")
    server.start()
    server.wait_for_termination()


main()

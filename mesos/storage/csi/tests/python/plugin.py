"""A CSI plugin on grpcio, for versions 0.1, 0.2 and 1.

Usage: plugin.py VERSION SOCKET DIRECTORY DESCRIPTORS

Volumes are directories below DIRECTORY. Each call is a line in DIRECTORY/calls. There is no generated code: the messages
are made from the descriptors that `mesos api descriptors` prints.

If DIRECTORY/stop says "before CALL" or "after CALL", the plugin stops there once: it writes its process id to
DIRECTORY/stopped, and waits until that file is gone. If there is DIRECTORY/secrets, CreateVolume of version 1 wants them.
"""

import json
import os
import signal
import sys
import threading
import time
from concurrent import futures
from pathlib import Path

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

version, socket, root, descriptors = sys.argv[1:]
FILE = {"0.1": "csi/v0_1.proto", "0.2": "csi/v0_2.proto", "1": "csi/v1.proto"}[version]
CAPACITY = 1 << 30


def load():
    """The file of our version, in a pool with all that it needs."""
    files = descriptor_pb2.FileDescriptorSet()
    with open(descriptors, "rb") as source:
        files.ParseFromString(source.read())
    pool = descriptor_pool.DescriptorPool()
    for file in files.file:
        if file.name.startswith(("google/", "csi/")):
            pool.Add(file) if hasattr(pool, "Add") else pool.AddSerializedFile(file.SerializeToString())
    return pool.FindFileByName(FILE)


file = load()
catalog, stop, stopped, secrets = (Path(root, name) for name in ["catalog", "stop", "stopped", "secrets"])
volumes = json.loads(catalog.read_text()) if catalog.exists() else {}  # id -> size
lock = threading.Lock()


def reach(point):
    if stop.exists() and stop.read_text() == point:
        stop.write_text(str(os.getpid()))
        stop.rename(stopped)
        while stopped.exists():
            time.sleep(0.01)


def capabilities(kind, names):
    """A list of capabilities of the controller or the node service, by their names."""
    kind = file.message_types_by_name[kind]
    types = kind.nested_types_by_name["RPC"].enum_types_by_name["Type"].values_by_name
    return [{"rpc": {"type": types[name].number}} for name in names]


def volume(name):
    """A volume, as the version has it."""
    size = volumes[name]
    if version == "1":
        return {"capacity_bytes": size, "volume_id": name, "volume_context": {"made": "by grpcio"}}
    return {"capacity_bytes": size, "id": name, "attributes": {"made": "by grpcio"}}


def context(request):
    """What the plugin has said of a volume must come back with each call."""
    field = "volume_context" if version == "1" else "volume_attributes"
    return dict(getattr(request, field))


class Refused(Exception):
    def __init__(self, code, text):
        super().__init__(text)
        self.code = code


def refuse_unless(condition, code, text):
    if not condition:
        raise Refused(code, text)


class Plugin:
    def GetSupportedVersions(self, request):
        return {"supported_versions": [{"major": 0, "minor": 1, "patch": 0}]}

    def GetPluginInfo(self, request):
        return {"name": "grpcio.example.com", "vendor_version": version}

    def GetPluginCapabilities(self, request):
        return {"capabilities": [{"service": {"type": 1}}]}

    def Probe(self, request):
        return {}

    ControllerProbe = NodeProbe = Probe

    def ControllerGetCapabilities(self, request):
        names = ["CREATE_DELETE_VOLUME", "PUBLISH_UNPUBLISH_VOLUME", "LIST_VOLUMES", "GET_CAPACITY"]
        return {"capabilities": capabilities("ControllerServiceCapability", names)}

    def NodeGetCapabilities(self, request):
        names = [] if version == "0.1" else ["STAGE_UNSTAGE_VOLUME"]
        return {"capabilities": capabilities("NodeServiceCapability", names)}

    def NodeGetInfo(self, request):
        return {"node_id": "here"}

    GetNodeID = NodeGetId = NodeGetInfo

    def GetCapacity(self, request):
        return {"available_capacity": CAPACITY - sum(volumes.values())}

    def CreateVolume(self, request):
        name = "volume of " + request.name
        size = request.capacity_range.required_bytes
        refuse_unless(request.volume_capabilities[0].HasField("mount"), "INVALID_ARGUMENT", "only mounts")
        refuse_unless(volumes.get(name, size) == size, "ALREADY_EXISTS", "of another size")
        if secrets.exists():
            refuse_unless(dict(request.secrets) == json.loads(secrets.read_text()), "PERMISSION_DENIED", "no secrets")
        volumes[name] = size
        catalog.write_text(json.dumps(volumes))
        os.makedirs(os.path.join(root, name), exist_ok=True)
        return {"volume_info" if version == "0.1" else "volume": volume(name)}

    def DeleteVolume(self, request):
        if volumes.pop(request.volume_id, None) is not None:
            os.rmdir(os.path.join(root, request.volume_id))
            catalog.write_text(json.dumps(volumes))
        return {}

    def ValidateVolumeCapabilities(self, request):
        refuse_unless(request.volume_id in volumes, "NOT_FOUND", "no such volume")
        supported = all(capability.HasField("mount") for capability in request.volume_capabilities)
        if version != "1":
            return {"supported": supported, "message": "" if supported else "only mounts"}
        if not supported:
            return {"message": "only mounts"}
        return {"confirmed": {"volume_capabilities": request.volume_capabilities}}

    def ListVolumes(self, request):
        """A volume a page."""
        names = sorted(volumes)
        start = int(request.starting_token or 0)
        page = names[start : start + 1]
        entries = [{"volume_info" if version == "0.1" else "volume": volume(name)} for name in page]
        return {"entries": entries, "next_token": str(start + 1) if start + 1 < len(names) else ""}

    def ControllerPublishVolume(self, request):
        refuse_unless(request.node_id == "here", "NOT_FOUND", "no such node")
        refuse_unless(context(request) == {"made": "by grpcio"}, "INVALID_ARGUMENT", "not my volume")
        field = {"0.1": "publish_volume_info", "0.2": "publish_info", "1": "publish_context"}[version]
        return {field: {"device": "7"}}

    def ControllerUnpublishVolume(self, request):
        return {}

    def NodeStageVolume(self, request):
        refuse_unless(os.path.isdir(request.staging_target_path), "FAILED_PRECONDITION", "no staging directory")
        return {}

    def NodeUnstageVolume(self, request):
        return {}

    def NodePublishVolume(self, request):
        field = {"0.1": "publish_volume_info", "0.2": "publish_info", "1": "publish_context"}[version]
        refuse_unless(dict(getattr(request, field)) == {"device": "7"}, "INVALID_ARGUMENT", "no device")
        if os.path.islink(request.target_path):
            return {}
        if version != "1":
            # The caller has made the directory.
            os.rmdir(request.target_path)
        os.symlink(os.path.join(root, request.volume_id), request.target_path)
        return {}

    def NodeUnpublishVolume(self, request):
        if os.path.islink(request.target_path):
            os.unlink(request.target_path)
        return {}


plugin = Plugin()


def handler(method):
    request = message_factory.GetMessageClass(method.input_type)
    response = message_factory.GetMessageClass(method.output_type)

    def answer(message, context):
        with lock:
            with open(os.path.join(root, "calls"), "a") as calls:
                print(method.name, file=calls)
            if version == "0.1" and method.name != "GetSupportedVersions":
                named = message.version
                if (named.major, named.minor, named.patch) != (0, 1, 0):
                    context.abort(grpc.StatusCode.INVALID_ARGUMENT, "the version is missing")
            try:
                reach("before " + method.name)
                result = getattr(plugin, method.name)(message)
                reach("after " + method.name)
                return response(**result)
            except Refused as refused:
                context.abort(getattr(grpc.StatusCode, refused.code), str(refused))

    return grpc.unary_unary_rpc_method_handler(
        answer, request_deserializer=request.FromString, response_serializer=response.SerializeToString
    )


server = grpc.server(futures.ThreadPoolExecutor(max_workers=4))
for service in file.services_by_name.values():
    methods = {method.name: handler(method) for method in service.methods if hasattr(plugin, method.name)}
    server.add_generic_rpc_handlers((grpc.method_handlers_generic_handler(service.full_name, methods),))
server.add_insecure_port("unix:" + socket)
server.start()
signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
server.wait_for_termination()

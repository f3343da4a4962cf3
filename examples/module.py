"""A module in Python, on grpcio: it knows secrets, says whose a task is, and who may do what.

Agents start it, by its parameter `command`:

    mesos api descriptors > /etc/mesos/mesos.pb
    mesos agent ... --secret_resolver=example --hooks=example --modules='{"libraries": [{"modules": [{"name": "example",
        "parameters": [{"key": "command", "value": "python3 /etc/mesos/module.py /etc/mesos/mesos.pb"},
                       {"key": "team", "value": "search"}, {"key": "secret.db", "value": "12345"}]}]}]}'

There is no generated code: the messages are made from the descriptors. `grpc_tools.protoc` makes some of the same files.
"""

import hmac
import json
import os
import sys
from concurrent import futures

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

NEEDED = ("google/", "mesos/v1/mesos.proto", "mesos/ext/modules/")


class Module:
    """Each method is a call of a service. Those that are not here answer UNIMPLEMENTED, which changes nothing."""

    # What --modules says, but for what is meant for the agent.
    parameters = json.loads(os.environ.get("MESOS_MODULE_PARAMETERS", "{}"))

    def GetInfo(self, request, context):
        services = ["SecretResolver", "Hook", "Authenticator", "Authorizer", "Allocator"]
        return {"name": "example", "version": "1.0", "services": services}

    def ResolveSecret(self, request, context):
        name = request.secret.reference.name
        if "secret." + name not in self.parameters:
            context.abort(grpc.StatusCode.NOT_FOUND, f"there is no '{name}'")
        return {"value": self.parameters["secret." + name].encode()}

    def DecorateTask(self, request, context):
        labels = [label for label in request.task.labels.labels if label.key != "team"]
        return {"labels": {"labels": [*labels, {"key": "team", "value": self.parameters.get("team", "")}]}}

    def DecorateExecutor(self, request, context):
        return {"environment": {"variables": [{"name": "TEAM", "value": self.parameters.get("team", "")}]}}

    def Authenticate(self, request, context):
        token = request.headers["authorization"].removeprefix("Bearer ") if "authorization" in request.headers else ""
        names = [key[6:] for key, value in self.parameters.items() if key.startswith("token.") and value == token]
        if not names:
            return {"challenges": ['Bearer realm="example"']}
        return {"principal": {"value": names[0]}}

    def VerifyDigest(self, request, context):
        token = self.parameters.get("token." + request.principal, "")
        expected = hmac.new(token.encode(), request.challenge.encode(), "md5").hexdigest()
        return {"valid": bool(token) and hmac.compare_digest(expected.encode(), request.digest.encode())}

    def ReviewOffers(self, request, context):
        # An agent with the attribute `only_for` is offered to the framework of that name alone.
        def is_for_another(agent):
            return any(it.name == "only_for" and it.text.value != request.framework.name for it in agent.attributes)

        withheld = [place for place, offer in enumerate(request.offers) if is_for_another(offer.agent)]
        return {"withheld": withheld, "filters": {"refuse_seconds": 600}}

    def GetApprover(self, request, context):
        # Everybody may look, and whom the parameter `operator` names may do all the rest.
        looks = request.action.startswith(("GET_", "VIEW_"))
        allowed = looks or request.subject.value == self.parameters.get("operator")
        return {"acls": json.dumps({"permissive": allowed}), "valid_secs": 60}


def services(path):
    """The services of modules, from the descriptors in a file."""
    pool = descriptor_pool.DescriptorPool()
    with open(path, "rb") as source:
        for file in descriptor_pb2.FileDescriptorSet.FromString(source.read()).file:
            if file.name.startswith(NEEDED):
                pool.AddSerializedFile(file.SerializeToString())
    return pool.FindFileByName("mesos/ext/modules/v1/modules.proto").services_by_name.values()


def handler(module, method):
    request = message_factory.GetMessageClass(method.input_type)
    response = message_factory.GetMessageClass(method.output_type)
    return grpc.unary_unary_rpc_method_handler(
        lambda message, context: response(**getattr(module, method.name)(message, context)),
        request_deserializer=request.FromString,
        response_serializer=response.SerializeToString,
    )


if __name__ == "__main__":
    module = Module()
    server = grpc.server(futures.ThreadPoolExecutor(max_workers=4))
    for service in services(sys.argv[1]):
        methods = {method.name: handler(module, method) for method in service.methods if hasattr(module, method.name)}
        server.add_generic_rpc_handlers((grpc.method_handlers_generic_handler(service.full_name, methods),))
    server.add_insecure_port(os.environ["MESOS_MODULE_ENDPOINT"])
    server.start()
    # It ends when the agent is gone, however that came about.
    sys.stdin.read()
    server.stop(None)

"""The service of echo.rs in Python's grpcio: `serve` prints its port, and `call ADDRESS` checks a server."""

import sys
from concurrent import futures

import grpc
from google.protobuf.wrappers_pb2 import StringValue


def encode(text):
    return StringValue(value=text).SerializeToString()


def decode(data):
    return StringValue.FromString(data).value


def unary(text, context):
    if text == "deadline":
        return str(context.time_remaining() <= 61)
    if not text.startswith("header:"):
        return text
    name = text.removeprefix("header:")
    return dict(context.invocation_metadata()).get(name) or context.abort(grpc.StatusCode.NOT_FOUND, name)


def chat_compressed(texts, context):
    context.set_compression(grpc.Compression.Gzip)
    return texts


def serve():
    methods = {
        "Unary": grpc.unary_unary_rpc_method_handler(unary, decode, encode),
        "Split": grpc.unary_stream_rpc_method_handler(lambda text, _: iter(text.split()), decode, encode),
        "Join": grpc.stream_unary_rpc_method_handler(lambda words, _: " ".join(words), decode, encode),
        "Chat": grpc.stream_stream_rpc_method_handler(chat_compressed, decode, encode),
    }
    server = grpc.server(futures.ThreadPoolExecutor(4))
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("test.Echo", methods)])
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    print(port, flush=True)
    sys.stdin.read()


def code_of(call):
    try:
        call()
    except grpc.RpcError as error:
        return error.code()
    return grpc.StatusCode.OK


def call(address):
    channel = grpc.insecure_channel(address, [("grpc.enable_http_proxy", 0)], grpc.Compression.Gzip)
    say = channel.unary_unary("/test.Echo/Unary", encode, decode)
    assert say("x" * 100_000) == "x" * 100_000
    assert say("header:token", metadata=[("token", "abc")]) == "abc"
    assert code_of(lambda: say("header:absent")) == grpc.StatusCode.NOT_FOUND
    assert list(channel.unary_stream("/test.Echo/Split", encode, decode)("a b")) == ["a", "b"]
    assert channel.stream_unary("/test.Echo/Join", encode, decode)(iter("ab")) == "a b"
    chat = channel.stream_stream("/test.Echo/Chat", encode, decode)
    assert list(chat(iter("ab"))) == ["a", "b"]
    assert code_of(lambda: channel.unary_unary("/test.Other/Call")(b"")) == grpc.StatusCode.UNIMPLEMENTED

    stream = chat(iter(sys.stdin.readline, ""))
    print("streaming", next(stream).strip(), flush=True)
    print(code_of(lambda: next(stream)).name, flush=True)


if sys.argv[1] == "serve":
    serve()
else:
    call(sys.argv[2])

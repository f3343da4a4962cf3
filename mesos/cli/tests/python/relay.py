"""Passes connections on, so that a test's requests come from this process.
Usage: relay.py PORT=TARGET..., where a target is HOST:PORT or the path of a Unix socket."""

import contextlib
import socket
import sys
import threading


def start(work, *arguments):
    """Runs a function in a thread."""
    threading.Thread(target=work, args=arguments).start()


def copy(source, sink):
    """Copies one direction of a connection, and then ends both."""
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            sink.sendall(data)
    with contextlib.suppress(OSError):
        sink.shutdown(socket.SHUT_RDWR)


def connect(target):
    """Opens a connection to a target."""
    if target.startswith("/"):
        connection = socket.socket(socket.AF_UNIX)
        connection.connect(target)
        return connection
    host, _, port = target.rpartition(":")
    return socket.create_connection((host, int(port)))


def serve(listener, target):
    """Connects each client to the target."""
    while True:
        client, _ = listener.accept()
        try:
            server = connect(target)
        except OSError:
            client.close()
            continue
        start(copy, client, server)
        start(copy, server, client)


if __name__ == "__main__":
    for pair in sys.argv[1:]:
        number, _, destination = pair.partition("=")
        start(serve, socket.create_server(("", int(number))), destination)
    threading.Event().wait()

"""A web app that counts its visits in Redis."""

import os
import signal
import socket
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

REDIS = (os.environ["REDIS_HOST"], int(os.environ["REDIS_PORT"]))


def count_visit() -> int:
    with socket.create_connection(REDIS, timeout=5) as redis:
        redis.sendall(b"INCR visits\r\n")
        return int(redis.makefile().readline().lstrip(":"))


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path == "/health":
            self.respond(200, "ok")
            return
        try:
            self.respond(200, f"{os.environ['GREETING']} from {socket.gethostname()}, visit {count_visit()}")
        except (OSError, ValueError) as error:
            self.respond(503, f"Redis is unavailable: {error}")

    def respond(self, status: int, text: str) -> None:
        body = f"{text}\n".encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
ThreadingHTTPServer(("", int(os.environ["PORT_HTTP"])), Handler).serve_forever()

"""A Linux master with TLS and CRAM-MD5, Linux and Windows agents, and a pymesos framework."""

import contextlib
import functools
import hashlib
import http.server
import itertools
import json
import os
import queue
import select
import socket
import socketserver
import ssl
import struct
import subprocess
import threading
import time
import urllib.parse
import urllib.request
from pathlib import Path

import pymesos

MESOS = os.environ["MESOS_TEST_LINUX"]
MESOS_EXE = os.environ["MESOS_TEST_WINDOWS"]
PROBE_EXE = os.environ["MESOS_TEST_PROBE"]
WINE = os.environ["MESOS_TEST_WINE"]
TIMEOUT = 60
LIVE = {"TASK_STAGING", "TASK_STARTING", "TASK_RUNNING", "TASK_KILLING"}
# Below the ephemeral range, so that no outgoing connection takes a port before its server does.
PORTS = itertools.count(21000)


def windows_path(path):
    return "Z:" + str(path).replace("/", "\\")


def host_path(path):
    return Path(path.removeprefix("Z:").replace("\\", "/"))


def is_listening(port):
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0


def free_port():
    for port in PORTS:
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
            return port
    return None


def eventually(condition):
    deadline = time.monotonic() + TIMEOUT
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if result := condition():
                return result
        time.sleep(0.05)
    raise TimeoutError


def wine(*arguments, **options):
    return subprocess.run(
        [WINE, *arguments], input="", capture_output=True, text=True, timeout=TIMEOUT, check=False, **options
    )


def serve(server):
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.server_address[1]


class Files(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        self.server.requests.append(self.path)


class Tunnel(socketserver.BaseRequestHandler):
    """Adds TLS for pymesos, which has none."""

    def handle(self):
        with contextlib.suppress(OSError), self.server.connect() as master:
            master.settimeout(0.05)
            while True:
                for source in select.select([self.request, master], [], [])[0]:
                    try:
                        data = source.recv(1 << 16)
                    except TimeoutError:
                        continue  # A TLS record without data.
                    if not data:
                        return
                    (self.request if source is master else master).sendall(data)


class Certificate:
    def __init__(self, stem):
        self.file, self.key = stem.with_suffix(".pem"), stem.with_suffix(".key")
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                f"/O={os.urandom(8).hex()}",
                "-addext",
                "subjectAltName=DNS:localhost,IP:127.0.0.1",
                "-keyout",
                self.key,
                "-out",
                self.file,
            ],
            check=True,
            capture_output=True,
        )

    def context(self, purpose):
        context = ssl.create_default_context(purpose, cafile=self.file)
        context.load_cert_chain(self.file, self.key)
        return context

    def install(self, store="Root"):
        """Adds the certificate to a store of the Wine prefix."""
        der = ssl.PEM_cert_to_DER_cert(self.file.read_text())
        digest = hashlib.sha1(der).digest()
        blob = b"".join(
            struct.pack("<III", kind, 1, len(data)) + data for kind, data in [(3, digest), (32, der)]
        )
        key = rf"HKLM\Software\Microsoft\SystemCertificates\{store}\Certificates\{digest.hex().upper()}"
        wine("reg", "add", key, "/v", "Blob", "/t", "REG_BINARY", "/d", blob.hex(), "/f").check_returncode()


class Daemon:
    def __init__(self, cluster, name, command, path):
        self.cluster, self.name, self.port = cluster, name, free_port()
        self.command = [*command, "--ip=127.0.0.1", f"--port={self.port}"]
        self.log = cluster.root / f"{name}.log"
        certificate = cluster.certificate
        tls = {
            "ENABLED": "true",
            "REQUIRE_CERT": "true",
            "VERIFY_IPADD": "true",
            "KEY_FILE": path(certificate.key),
            "CERT_FILE": path(certificate.file),
            "CA_FILE": path(certificate.file),
        }
        self.environment = os.environ | {f"LIBPROCESS_SSL_{name}": value for name, value in tls.items()}
        self.start()
        cluster.daemons.append(self)

    def start(self):
        with self.log.open("a") as log:
            self.process = subprocess.Popen(
                self.command, env=self.environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )

    def kill(self):
        self.process.kill()
        self.process.wait()
        eventually(lambda: not is_listening(self.port))

    def request(self, route, body=None, **query):
        url = f"https://127.0.0.1:{self.port}{route}?{urllib.parse.urlencode(query)}"
        request = urllib.request.Request(
            url, body and json.dumps(body).encode(), {"Content-Type": "application/json"}
        )
        with urllib.request.urlopen(request, context=self.cluster.client, timeout=TIMEOUT) as response:
            return json.load(response)


class Cluster(pymesos.Scheduler):
    def __init__(self, root):
        self.root, self.daemons, self.downloads = root, [], []
        self.offers, self.updates = {}, {}
        self.certificate = Certificate(root / "cluster")
        self.client = self.certificate.context(ssl.Purpose.SERVER_AUTH)
        (root / "credentials").write_text("agent secret\r\n")
        flags = [
            f"--work_dir={root}/master",
            "--authenticate_agents",
            f"--credentials={root}/credentials",
            "--allocation_interval=50ms",
            "--hostname=localhost",
        ]
        self.master = Daemon(self, "master", [MESOS, "master", *flags], str)
        tunnel = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Tunnel)
        tunnel.connect = lambda: self.client.wrap_socket(
            socket.create_connection(("127.0.0.1", self.master.port)), server_hostname="localhost"
        )
        info = {"user": "root", "name": "mixed", "checkpoint": True}
        self.driver = pymesos.MesosSchedulerDriver(self, info, f"127.0.0.1:{serve(tunnel)}")

    def subscribe(self):
        eventually(lambda: self.master.request("/metrics/snapshot").get("master/elected"))
        self.driver.start()

    def stop(self):
        self.driver.stop()
        self.driver.join()
        for daemon in self.daemons:
            daemon.kill()

    def https(self, certificate):
        """Serves the cluster's directory, and returns the URL."""
        server = http.server.ThreadingHTTPServer(
            ("127.0.0.1", 0), functools.partial(Files, directory=self.root)
        )
        server.requests = self.downloads
        server.socket = certificate.context(ssl.Purpose.CLIENT_AUTH).wrap_socket(
            server.socket, server_side=True
        )
        return f"https://localhost:{serve(server)}"

    def agent(self, name, *flags, windows=True, credential="credentials"):
        program, path = ([WINE, MESOS_EXE], windows_path) if windows else ([MESOS], str)
        common = [
            f"--master=127.0.0.1:{self.master.port}",
            f"--work_dir={path(self.root / name)}",
            f"--runtime_dir={path(self.root / name / 'run')}",
            f"--credential={path(self.root / credential)}",
            "--hostname=localhost",
            "--registration_backoff_factor=10ms",
        ]
        return Daemon(self, name, [*program, "agent", *common, *flags], path)

    def resourceOffers(self, driver, offers):
        self.offers.update({offer["id"]["value"]: offer for offer in offers})

    def offerRescinded(self, driver, offer_id):
        self.offers.pop(offer_id["value"], None)

    def statusUpdate(self, driver, status):
        self.updates[status["task_id"]["value"]].put(status)

    def launch(self, agent, name, command, executor=None, **fields):
        """Launches a task, as a task group if `executor` names a default executor."""

        def enough():
            offers = [
                offer for offer in list(self.offers.values()) if offer["url"]["address"]["port"] == agent.port
            ]
            cpus = [
                it["scalar"]["value"] for offer in offers for it in offer["resources"] if it["name"] == "cpus"
            ]
            return sum(cpus) > 0.5 and offers

        offers = eventually(enough)
        resources = [
            {"name": "cpus", "type": "SCALAR", "scalar": {"value": 0.1}},
            {"name": "mem", "type": "SCALAR", "scalar": {"value": 64}},
        ]
        task = {
            "name": name,
            "task_id": {"value": name},
            "agent_id": offers[0]["agent_id"],
            "resources": resources,
            "command": {"value": command} if isinstance(command, str) else command,
            **fields,
        }
        operation = {"type": "LAUNCH", "launch": {"task_infos": [task]}}
        if executor:
            info = {
                "type": "DEFAULT",
                "executor_id": {"value": executor},
                "framework_id": offers[0]["framework_id"],
                "resources": [*resources, {"name": "disk", "type": "SCALAR", "scalar": {"value": 32}}],
            }
            operation = {
                "type": "LAUNCH_GROUP",
                "launch_group": {"executor": info, "task_group": {"tasks": [task]}},
            }
        self.updates[name] = queue.Queue()
        ids = [self.offers.pop(offer["id"]["value"])["id"] for offer in offers]
        self.driver.acceptOffers(ids, [operation], {"refuse_seconds": 0})
        return Task(self, agent, name, executor)


class Task:
    def __init__(self, cluster, agent, name, executor):
        self.cluster, self.agent, self.name = cluster, agent, name
        self.sandbox = f"/frameworks/{cluster.driver.framework_id}/executors/{executor or name}/runs/latest"
        self.sandbox += f"/tasks/{name}" if executor else ""

    def expect(self, state, **fields):
        while True:
            status = self.cluster.updates[self.name].get(timeout=TIMEOUT)
            if status["state"] == state and fields.items() <= status.items():
                return status
            assert status["state"] in LIVE, status

    def kill(self):
        self.cluster.driver.killTask({"value": self.name})
        return self.expect("TASK_KILLED")

    def read(self, name):
        return eventually(
            lambda: self.agent.request("/files/read", path=f"{self.sandbox}/{name}", offset=0)["data"]
        )

"""A complete scheduler that uses only the HTTP API and Python's standard library.

It runs a shell command a number of times, and exits with 0 if every run succeeds:

    python3 framework.py 127.0.0.1:5050 3 'echo hello'
"""

import getpass
import http.client
import json
import sys
import time
from collections.abc import Iterator
from typing import Any

Json = dict[str, Any]

NEEDS = {"cpus": 0.1, "mem": 32.0}
ROLE = "*"
ACTIVE = {"TASK_STAGING", "TASK_STARTING", "TASK_RUNNING", "TASK_KILLING"}
# The master sends a heartbeat every 15 seconds, so a longer silence means that the connection is dead.
TIMEOUT = 60


class Scheduler:
    def __init__(self, master: str, count: int, command: str) -> None:
        self.master = master
        self.command = command
        self.waiting = count
        self.launches = 0
        self.running: set[str] = set()
        self.failures = 0
        self.framework_id: Json | None = None
        self.stream_id = ""

    def post(self, call: Json, headers: dict[str, str]) -> http.client.HTTPResponse:
        connection = http.client.HTTPConnection(self.master, timeout=TIMEOUT)
        body = json.dumps({**call, "framework_id": self.framework_id})
        connection.request("POST", "/api/v1/scheduler", body, {"Content-Type": "application/json", **headers})
        response = connection.getresponse()
        if response.status == 307:
            self.master = response.headers["Location"].split("/")[2]
        if response.status in (400, 401):
            sys.exit(f"{call['type']} was rejected with {response.status}: {response.read().decode()}")
        if response.status not in (200, 202):
            raise ConnectionError(f"{call['type']} returned {response.status}")
        if "Warning" in response.headers:
            print(response.headers["Warning"], file=sys.stderr)
        return response

    def call(self, kind: str, arguments: Json) -> None:
        self.post({"type": kind, kind.lower(): arguments}, {"Mesos-Stream-Id": self.stream_id}).close()

    def subscribe(self) -> Iterator[Json]:
        """Yields the events. Each is preceded by its length and a line feed."""
        info = {
            "id": self.framework_id,
            "name": "python-example",
            "user": getpass.getuser(),
            "role": ROLE,
            # Tasks survive a restart of their agent, and a disconnection of up to five minutes.
            "checkpoint": True,
            "failover_timeout": 300,
        }
        with self.post({"type": "SUBSCRIBE", "subscribe": {"framework_info": info}}, {}) as stream:
            self.stream_id = stream.headers["Mesos-Stream-Id"]
            while length := stream.readline():
                yield json.loads(stream.read(int(length)))

    def subscribed(self, event: Json) -> None:
        self.framework_id = event["framework_id"]
        # Updates may have been missed, and a launch may have been lost.
        self.call("RECONCILE", {"tasks": [{"task_id": {"value": task}} for task in self.running]})
        self.call("REVIVE", {})

    def offered(self, offer: Json) -> None:
        resources = [it for it in offer.get("resources", []) if it.get("role", "*") == "*"]
        free = {it["name"]: it["scalar"]["value"] for it in resources if "scalar" in it}
        fitting = min(int(free.get(name, 0) / amount) for name, amount in NEEDS.items())
        tasks = [self.new_task(offer) for _ in range(min(fitting, self.waiting))]
        if not tasks:
            self.call("DECLINE", {"offer_ids": [offer["id"]]})
            return
        launch = {"type": "LAUNCH", "launch": {"task_infos": tasks}}
        self.call("ACCEPT", {"offer_ids": [offer["id"]], "operations": [launch]})
        if not self.waiting:
            self.call("SUPPRESS", {})

    def new_task(self, offer: Json) -> Json:
        self.waiting -= 1
        self.launches += 1
        name = f"task-{self.launches}"
        self.running.add(name)
        resources = [{"name": it, "type": "SCALAR", "scalar": {"value": NEEDS[it]}} for it in NEEDS]
        return {
            "name": name,
            "task_id": {"value": name},
            "agent_id": offer["agent_id"],
            "resources": resources,
            "command": {"value": self.command},
        }

    def updated(self, status: Json) -> None:
        task, state = status["task_id"]["value"], status["state"]
        # An update can arrive twice.
        if task in self.running and state not in ACTIVE:
            print(task, state, status.get("message", ""))
            self.running.remove(task)
            if state == "TASK_LOST":
                self.waiting += 1
                self.call("REVIVE", {})
            elif state != "TASK_FINISHED":
                self.failures += 1
        # The agent repeats an update that has a UUID until it is acknowledged.
        if "uuid" in status:
            self.call("ACKNOWLEDGE", {name: status[name] for name in ("agent_id", "task_id", "uuid")})

    def handle(self, event: Json) -> None:
        if event["type"] == "SUBSCRIBED":
            self.subscribed(event["subscribed"])
        elif event["type"] == "OFFERS":
            for offer in event["offers"].get("offers", []):
                self.offered(offer)
        elif event["type"] == "UPDATE":
            self.updated(event["update"]["status"])
        elif event["type"] == "ERROR":
            sys.exit(event["error"]["message"])

    def run(self) -> int:
        while True:
            try:
                for event in self.subscribe():
                    self.handle(event)
                    if not self.waiting and not self.running:
                        self.call("TEARDOWN", {})
                        return 1 if self.failures else 0
            except (OSError, http.client.HTTPException) as error:
                print(f"subscribing again: {error}", file=sys.stderr)
            time.sleep(1)


if __name__ == "__main__":
    if len(sys.argv) != 4 or not sys.argv[2].isdigit():
        sys.exit(__doc__)
    sys.exit(Scheduler(sys.argv[1], int(sys.argv[2]), sys.argv[3]).run())

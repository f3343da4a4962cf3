"""A framework that launches the tasks in /var/lib/tasks.json once, and outlives every master."""

import http.client
import json
import os
import ssl
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

PATH = "/api/v1/scheduler"
ROLE = "survival"
HEARTBEAT_TIMEOUT = 20


def connect(master: str) -> http.client.HTTPConnection:
    directory = os.environ.get("CERTIFICATES")
    if directory is None:
        return http.client.HTTPConnection(master, timeout=HEARTBEAT_TIMEOUT)
    context = ssl.create_default_context(cafile=f"{directory}/ca.pem")
    context.load_cert_chain(f"{directory}/cert.pem", f"{directory}/key.pem")
    return http.client.HTTPSConnection(master, timeout=HEARTBEAT_TIMEOUT, context=context)


def post(master: str, call: dict[str, Any], headers: dict[str, str]) -> http.client.HTTPResponse:
    connection = connect(master)
    connection.request("POST", PATH, json.dumps(call), {"Content-Type": "application/json", **headers})
    response = connection.getresponse()
    if response.status not in (200, 202):
        raise ConnectionError(f"{call['type']}: {response.status} {response.read()!r}")
    return response


def events(response: http.client.HTTPResponse) -> Iterator[Any]:
    while length := response.readline():
        yield json.loads(response.read(int(length)))


class Scheduler:
    def __init__(self) -> None:
        self._pending = json.loads(Path("/var/lib/tasks.json").read_text())
        self._identity: dict[str, Any] = {}
        self._master = ""
        self._stream = ""

    def subscribe(self, master: str) -> None:
        info: dict[str, Any] = {
            "name": "survival",
            "user": "nobody",
            "roles": [ROLE],
            "checkpoint": True,
            "failover_timeout": 3600,
            "capabilities": [{"type": name} for name in ("MULTI_ROLE", "PARTITION_AWARE", "GPU_RESOURCES")],
        }
        if "CERTIFICATES" in os.environ:
            info["principal"] = "survival"
        if self._identity:
            info["id"] = self._identity["framework_id"]
        call = {"type": "SUBSCRIBE", "subscribe": {"framework_info": info}, **self._identity}
        response = post(master, call, {})
        self._master = master
        self._stream = response.headers["Mesos-Stream-Id"]
        for event in events(response):
            self._handle(event)

    def _call(self, kind: str, body: dict[str, Any]) -> None:
        call = {"type": kind, kind.lower(): body, **self._identity}
        post(self._master, call, {"Mesos-Stream-Id": self._stream}).close()

    def _handle(self, event: Any) -> None:
        match event["type"]:
            case "SUBSCRIBED":
                self._identity = {"framework_id": event["subscribed"]["framework_id"]}
            case "OFFERS":
                for offer in event["offers"]["offers"]:
                    self._answer(offer)
            case "UPDATE":
                status = event["update"]["status"]
                print(status["task_id"]["value"], status["state"], status.get("message", ""), flush=True)
                if "uuid" in status:
                    self._call("ACKNOWLEDGE", {key: status[key] for key in ("agent_id", "task_id", "uuid")})

    def _answer(self, offer: Any) -> None:
        tasks = [{**task, "agent_id": offer["agent_id"]} for task in self._pending]
        self._pending = []
        operations = [{"type": "LAUNCH", "launch": {"task_infos": tasks}}] if tasks else []
        filters = {"refuse_seconds": 3600}
        self._call("ACCEPT", {"offer_ids": [offer["id"]], "operations": operations, "filters": filters})


def main() -> None:
    scheduler = Scheduler()
    while True:
        for master in sys.argv[1:]:
            try:
                scheduler.subscribe(master)
            except (OSError, http.client.HTTPException) as error:
                print(f"{master}: {error}", flush=True)
        time.sleep(1)


if __name__ == "__main__":
    main()

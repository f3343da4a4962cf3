"""A custom executor that runs its arguments as its one task, and subscribes again after an agent restart."""

import base64
import http.client
import json
import os
import socket
import subprocess
import sys
import time
import uuid
from typing import Any

IDENTITY = {
    "framework_id": {"value": os.environ["MESOS_FRAMEWORK_ID"]},
    "executor_id": {"value": os.environ["MESOS_EXECUTOR_ID"]},
}


def post(kind: str, body: dict[str, Any]) -> http.client.HTTPResponse:
    connection = http.client.HTTPConnection(os.environ["MESOS_AGENT_ENDPOINT"])
    if path := os.environ.get("MESOS_DOMAIN_SOCKET"):
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.connect(path)
    headers = {"Content-Type": "application/json"}
    if token := os.environ.get("MESOS_EXECUTOR_AUTHENTICATION_TOKEN"):
        headers["Authorization"] = f"Bearer {token}"
    call = {"type": kind, kind.lower(): body, **IDENTITY}
    connection.request("POST", "/api/v1/executor", json.dumps(call), headers)
    response = connection.getresponse()
    if response.status not in (200, 202):
        raise ConnectionError(f"{kind}: {response.status} {response.read()!r}")
    return response


class Executor:
    def __init__(self) -> None:
        self._process: subprocess.Popen[bytes] | None = None
        self._unacknowledged: dict[str, dict[str, Any]] = {}

    def subscribe(self) -> None:
        response = post("SUBSCRIBE", {"unacknowledged_updates": list(self._unacknowledged.values())})
        while length := response.readline():
            self._handle(json.loads(response.read(int(length))))

    def _update(self, task: Any, state: str) -> None:
        key = base64.b64encode(uuid.uuid4().bytes).decode()
        status = {"task_id": task, "state": state, "source": "SOURCE_EXECUTOR", "uuid": key}
        self._unacknowledged[key] = {"status": status}
        post("UPDATE", {"status": status}).close()

    def _handle(self, event: Any) -> None:
        match event["type"]:
            case "LAUNCH":
                self._process = subprocess.Popen(sys.argv[1:])
                self._update(event["launch"]["task"]["task_id"], "TASK_RUNNING")
            case "KILL" if self._process is not None:
                self._process.terminate()
                self._process.wait()
                self._update(event["kill"]["task_id"], "TASK_KILLED")
            case "ACKNOWLEDGED":
                self._unacknowledged.pop(event["acknowledged"]["uuid"], None)
                if not self._unacknowledged and self._process and self._process.returncode is not None:
                    sys.exit(0)
            case "SHUTDOWN":
                sys.exit(1)


def main() -> None:
    executor = Executor()
    while True:
        try:
            executor.subscribe()
        except (OSError, http.client.HTTPException) as error:
            print(error, file=sys.stderr, flush=True)
        time.sleep(0.5)


if __name__ == "__main__":
    main()

"""Makes each operation of the OpenAPI files, and validates the request and the response.

Usage: openapi.py MASTER_FILE MASTER AGENT_FILE AGENT JOBS_FILE JOBS
Prints the operations that it has not made.
"""

import json
import sys
import time
import urllib.error
import urllib.parse
import urllib.request

import jsonschema
import openapi_spec_validator


class NoRedirects(urllib.request.HTTPRedirectHandler):
    def redirect_request(self, *arguments):
        return None


OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}), NoRedirects)


class Daemon:
    def __init__(self, file, address):
        with open(file) as source:
            self.document = json.load(source)
        openapi_spec_validator.validate(self.document)
        self.address = address
        self.unchecked = {(method, path) for path, item in self.document["paths"].items() for method in item}

    def validate(self, value, content):
        jsonschema.validate(value, {**content["schema"], "components": self.document["components"]})

    def call(self, method, path, body=None, /, **parameters):
        operation = self.document["paths"][path][method]
        places = {it["name"]: it["in"] for it in operation["parameters"]}
        assert all(it["name"] in parameters for it in operation["parameters"] if it["required"]), path
        query = {name: value for name, value in parameters.items() if places[name] == "query"}
        url = f"http://{self.address}{path.format(**parameters)}?{urllib.parse.urlencode(query)}"
        request = urllib.request.Request(url, method=method.upper())
        for media_type, content in operation.get("requestBody", {}).get("content", {}).items():
            if not isinstance(body, bytes):
                self.validate(body, content)
                encode = json.dumps if media_type == "application/json" else urllib.parse.urlencode
                body = encode(body).encode()
            request.data = body
            request.add_header("Content-Type", media_type)
        try:
            response = OPENER.open(request, timeout=60)
        except urllib.error.HTTPError as error:
            response = error
        data = response.read()
        assert str(response.status) in operation["responses"], (method, url, response.status, data)
        contents = operation["responses"][str(response.status)].get("content")
        self.unchecked.discard((method, path))
        if contents is None or "*/*" in contents:
            assert contents or not data, (url, data)
            return data
        media_type = response.headers.get_content_type()
        assert media_type in contents, (url, media_type)
        if media_type == "application/json":
            data = json.loads(data)
            self.validate(data, contents[media_type])
        return data

    def get_the_rest(self):
        for method, path in sorted(self.unchecked):
            parameters = self.document["paths"][path][method]["parameters"]
            if method == "get" and not any(it["required"] for it in parameters):
                self.call(method, path)


def use_jobs(jobs):
    service = {"name": "web", "command": "exec sleep 1000", "ports": {"http": 0}, "resources": {"mem": 32}}
    jobs.call("post", "/jobs/v1/plan", service)
    jobs.call("post", "/jobs/v1/apply", service)
    once = b'name = "once"\nkind = "batch"\ncommand = "true"\nresources.mem = 32'
    jobs.call("post", "/jobs/v1/apply", once)
    while not jobs.call("get", "/jobs/v1/endpoints", job="web"):
        time.sleep(0.1)
    jobs.call("get", "/jobs/v1/endpoints", format="prometheus")
    jobs.call("get", "/jobs/v1/discovery")
    jobs.call("get", "/jobs/v1/drain", agents="a,b")
    jobs.call("post", "/jobs/v1/drain-verdict", {"agents": ["a", "b"]})
    jobs.call("get", "/jobs/v1/jobs/{name}/runs/{run}", name="once", run=1)
    jobs.call("post", "/jobs/v1/jobs/{name}/{action}", {"count": 1}, name="web", action="scale")
    jobs.call("get", "/jobs/v1/history/{name}", name="web")
    jobs.call("get", "/jobs/v1/definitions/{name}", name="web", version=1)
    jobs.call("get", "/jobs/v1/explain/{name}", name="web", instance=0)
    jobs.call("post", "/jobs/v1/backup")
    jobs.call("post", "/jobs/v1/stop-waiting")
    return jobs.call("get", "/jobs/v1/jobs/{name}", name="web")


def use_agent(agent, job):
    task = job["instances"][0]["task_id"]
    agent.call("get", "/task-command", framework_id=job["framework_id"], task_id=task)
    agent.call("get", "/task-download", framework_id=job["framework_id"], task_id=task)
    sandbox = next(path for path in agent.call("get", "/files/debug") if f"/{task}/" in path)
    agent.call("get", "/files/browse", path=sandbox)
    agent.call("get", "/files/read", path=f"{sandbox}/stderr", offset=0)
    agent.call("get", "/files/download", path=f"{sandbox}/stderr")
    archive = agent.call("post", "/api/ext/v1/storage/export", provider="local", snapshot="monday")
    volume = {"name": "copy", "profile": "local", "role": "volumes", "bytes": 8 << 20}
    agent.call("post", "/api/ext/v1/storage/import", archive, provider="local", **volume)


def use_persistent_volume(agent):
    while True:
        try:
            archive = agent.call("post", "/api/ext/v1/storage/export-volume", role="other", name="v")
            break
        except AssertionError as error:
            # The master replies before the agent has created the volume.
            assert error.args[0][2] == 404, error
            time.sleep(0.1)
    agent.call("post", "/api/ext/v1/storage/restore-volume", archive, role="other", name="v", replace="true")


def use_master(master, agent, agent_id):
    disk = {"name": "disk", "type": "SCALAR", "scalar": {"value": 8}}
    master.call("post", "/quota", {"role": "db", "guarantee": [disk]})
    master.call("put", "/weights", [{"role": "db", "weight": 2}])
    master.call("get", "/roles/explain", role="db")
    verdict = master.call("get", "/drain-verdict", agent=agent_id)
    assert verdict["unchecked"] == [] and verdict["effects"], verdict
    disk["reservations"] = [{"type": "DYNAMIC", "role": "other"}]
    volume = {**disk, "disk": {"persistence": {"id": "v"}, "volume": {"container_path": "v", "mode": "RW"}}}
    for path, field, resource in [
        ("/reserve", "resources", disk),
        ("/create-volumes", "volumes", volume),
        ("/destroy-volumes", "volumes", volume),
        ("/unreserve", "resources", disk),
    ]:
        master.call("post", path, {"slaveId": agent_id, field: json.dumps([resource])})
        if path == "/create-volumes":
            use_persistent_volume(agent)
    machines = [{"hostname": "other.example"}]
    window = {"machine_ids": machines, "unavailability": {"start": {"nanoseconds": 1}}}
    master.call("post", "/maintenance/schedule", {"windows": [window]})
    master.call("get", "/maintenance/status")
    master.call("post", "/machine/down", machines)
    master.get_the_rest()
    master.call("post", "/machine/up", machines)


def main():
    master, agent, jobs = daemons = [Daemon(*sys.argv[index : index + 2]) for index in (1, 3, 5)]
    job = use_jobs(jobs)
    use_agent(agent, job)
    assert master.call("get", "/memory-usage", framework_id=job["framework_id"], prefix="web.")["executors"]
    use_master(master, agent, job["instances"][0]["agent_id"])
    for daemon in (master, agent):
        daemon.call("post", "/log-levels", module="mesos_agent", level="default")
    for daemon in daemons:
        daemon.get_the_rest()
    master.call("post", "/teardown", {"frameworkId": job["framework_id"]})
    # The master has files only if it logs to a directory, and shares these routes with the agent.
    master.unchecked = {it for it in master.unchecked if not it[1].startswith("/files/")}
    print(json.dumps({"unchecked": sorted(it for daemon in daemons for it in daemon.unchecked)}))


main()

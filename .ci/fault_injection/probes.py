"""Reads the daemons' own view of the cluster, over HTTP from the workstation."""

import json
from collections.abc import Callable
from typing import Any

from .cluster import Cluster
from .unit import Unit
from .waiting import wait_until

MASTER_PORT = 5050
JOB_SERVER_PORT = 5052


class Probes:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster

    def _get(self, unit: Unit, port: int, path: str) -> str | None:
        """Returns the body of a response with status 200."""
        command = f"curl --silent --max-time 3 --write-out '%{{http_code}}' http://{unit.name}:{port}{path}"
        result = self._cluster.workstation.run(command, {}, 30)
        if result.status != 0 or not result.stdout.endswith("200"):
            return None
        return result.stdout.removesuffix("200")

    def _is_set(self, unit: Unit, port: int, metric: str) -> bool:
        metrics = self._get(unit, port, "/metrics") or ""
        return f"{metric} 1" in metrics.splitlines()

    def _first_json(self, units: list[Unit], port: int, path: str) -> Any:
        """Returns the leader's response, because standbys redirect, or an empty list if there is none."""
        for unit in units:
            body = self._get(unit, port, path)
            if body is not None:
                return json.loads(body)
        return []

    def has_registry(self, master: Unit) -> bool:
        return self._is_set(master, MASTER_PORT, "mesos_registrar_log_recovered")

    def has_job_log(self, server: Unit) -> bool:
        return self._is_set(server, JOB_SERVER_PORT, "mesos_jobs_log_recovered")

    def leads_masters(self, master: Unit) -> bool:
        return self._is_set(master, MASTER_PORT, "mesos_master_elected")

    def leads_job_servers(self, server: Unit) -> bool:
        return self._get(server, JOB_SERVER_PORT, "/jobs/v1/jobs") is not None

    def leading_master(self) -> Unit:
        return self._leader("a master leads", self._cluster.masters, self.leads_masters)

    def leading_job_server(self) -> Unit:
        return self._leader("a job server leads", self._cluster.job_servers, self.leads_job_servers)

    def _leader(self, description: str, units: list[Unit], leads: Callable[[Unit], bool]) -> Unit:
        leaders: list[Unit] = []

        def find() -> bool:
            leaders.extend(filter(leads, units))
            return bool(leaders)

        wait_until(description, 90, find)
        return leaders[0]

    def active_agents(self) -> list[str]:
        state = self._first_json(self._cluster.masters, MASTER_PORT, "/slaves") or {"slaves": []}
        return sorted(agent["hostname"] for agent in state["slaves"] if agent["active"])

    def weights(self) -> dict[str, float]:
        entries = self._first_json(self._cluster.masters, MASTER_PORT, "/weights")
        return {entry["role"]: entry["weight"] for entry in entries}

    def jobs(self) -> dict[str, dict[str, Any]]:
        summaries = self._first_json(self._cluster.job_servers, JOB_SERVER_PORT, "/jobs/v1/jobs")
        return {summary["name"]: summary for summary in summaries}

    def endpoints(self) -> set[tuple[str, str]]:
        """Returns the job and the address of each task in discovery."""
        entries = self._first_json(self._cluster.job_servers, JOB_SERVER_PORT, "/jobs/v1/endpoints")
        return {(entry["job"], entry["address"]) for entry in entries}

"""Lists what tasks can leave behind on the agent's machine."""

import re

from . import agent
from .cluster import Cluster

# What the first task of a kind creates for all later ones.
SHARED = re.compile(
    r"csi-plugin|mesos-internal-csi|CNI-HOSTPORT-DNAT( - .*)?$|docker/netns/default$|-docker$"
)

# They follow the agent's defaults, which can differ between releases.
STANDBY_SETTINGS = re.compile(r"(?<=--dns-standby) .*")

LISTINGS = """
    findmnt -rn -o TARGET | grep -E 'slaves|provisioner|containers|mounts/|staging/|netns' || true
    ip -oneline link show type veth | grep -v eth0@ || true
    iptables-save | grep -E 'DNAT|172.30.0.[0-9]+/32' || true
    docker ps --quiet
    ls /var/lib/allocations
    find /var/lib/mesos/provisioner/containers /var/lib/mesos/volumes/roles/* -mindepth 1 -maxdepth 1 || true
"""


def holdings(cluster: Cluster) -> set[str]:
    """Returns processes, cgroups, mounts, links, firewall rules, files and the resources in use."""
    found = set(cluster.run(LISTINGS, cluster.agent.host).splitlines())
    found |= {str(cgroup) for cgroup in agent.cgroups()}
    found |= {f"process {' '.join(words)}" for words in cluster.agent.host.processes().values()}
    used = (cluster.agent_entry() or {}).get("used_resources", {})
    found |= {f"the master counts {value} {name} as used" for name, value in used.items() if value}
    return {STANDBY_SETTINGS.sub("", item) for item in found if not SHARED.search(item)}

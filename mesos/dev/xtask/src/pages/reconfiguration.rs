//! Which changes of an agent's configuration each policy permits: a table that the check itself is held against.

// Under which of the policies `equal`, `additive` and `any` an agent is kept.
const ALL: [bool; 3] = [true, true, true];
const ADDITIVE: [bool; 3] = [false, true, true];
const ANY: [bool; 3] = [false, false, true];
const NONE: [bool; 3] = [false, false, false];

/// What is changed, from what, to what, and which policies permit that.
const CHANGES: [(&str, &str, &str, [bool; 3]); 32] = [
    ("hostname", "a.example", "b.example", NONE),
    ("port", "5051", "5052", NONE),
    ("domain", "", "west/1", ADDITIVE),
    ("domain", "west/1", "west/2", ANY),
    ("domain", "west/1", "", ANY),
    ("resources", "cpus:4;mem:1024", "mem:1024;cpus:4", ALL),
    ("resources", "cpus:4", "cpus:8", ADDITIVE),
    ("resources", "cpus:4", "cpus:2", ANY),
    ("resources", "cpus:4", "cpus:4;gpus:1", ADDITIVE),
    ("resources", "cpus:4;gpus:1", "cpus:4", ANY),
    ("resources", "cpus:4", "cpus(web):4", ANY),
    ("resources", "ports:[31000-32000]", "ports:[30000-32000]", ADDITIVE),
    ("resources", "ports:[31000-32000]", "ports:[31000-31500]", ANY),
    ("resources", "disks:{a,b}", "disks:{a,b,c}", ADDITIVE),
    ("resources", "disks:{a,b}", "disks:{a}", ANY),
    ("attributes", "rack:a;level:1", "level:1;rack:a", ALL),
    ("attributes", "", "rack:a", ADDITIVE),
    ("attributes", "rack:a", "", ANY),
    ("attributes", "rack:a", "rack:b", ANY),
    ("attributes", "rack:a", "rack:7", ANY),
    ("attributes", "rack:a", "rack:[1-2]", ANY),
    ("attributes", "level:1", "level:2", ANY),
    ("attributes", "level:2", "level:1", ANY),
    ("attributes", "level:1", "level:one", ANY),
    ("attributes", "level:1", "level:[1-1]", ANY),
    ("attributes", "zones:[1-5]", "zones:[1-9]", ADDITIVE),
    ("attributes", "zones:[1-5]", "zones:[1-3]", ANY),
    ("attributes", "zones:[1-5]", "zones:[7-9]", ANY),
    ("attributes", "zones:[1-5]", "zones:5", ANY),
    ("attributes", "zones:[1-5]", "zones:all", ANY),
    ("attributes", "rack:a", "rack:a;rack:b", ADDITIVE),
    ("attributes", "rack:a;rack:b", "rack:a", ANY),
];

/// The page, with a row for each change.
pub(super) fn page() -> String {
    let mut page = String::from(
        "# Restarting an agent with another configuration\n\n\
         An agent that starts again in the same `--work_dir` keeps its id, and its tasks go on, if\n\
         `--reconfiguration_policy` permits what has changed meanwhile. Otherwise it ends at once, says what has changed and which\n\
         policy permits it, and nothing is lost: start it as it was, or with that policy.\n\n\
         A test holds the agent to this table.\n\n\
         | What | Before | After | `equal` | `additive` | `any` |\n|---|---|---|---|---|---|\n",
    );
    for (what, before, after, kept) in CHANGES {
        let shown =
            [before, after].map(|value| if value.is_empty() { "-".to_owned() } else { format!("`{value}`") });
        let verdicts = kept.map(|kept| if kept { "kept" } else { "refused" });
        page += &format!("| {what} | {} | {} | {} |\n", shown[0], shown[1], verdicts.join(" | "));
    }
    page += "\n\
         Whatever the policy:\n\n\
         * The IP address must stay: executors call the old one, and the master shuts an agent down that comes back from another.\n  \
         The agent refuses to start and names both. Start it with the `--ip` or `--advertise_ip` that it had; or, to move it,\n  \
         `rm -f WORK_DIR/meta/slaves/latest`, which makes it a new agent and ends its tasks. Mesos does not write the address down,\n  \
         so the first start after an agent of Mesos is not checked.\n\
         * A second `mesos agent` in the same `--work_dir` is refused while the first one runs.\n\
         * Reservations and volumes that were made on the agent must fit its new resources. If one would vanish, the agent\n  \
         refuses to start and names it. Give the resources back, or remove the volume and the reservation first.\n\
         * Tasks are never killed by a change. Where they use more than the agent has now, they go on, and nothing of that kind is\n  \
         offered until enough of them have ended.\n\
         * The master hears of the new configuration when the agent registers again: offers, the API and the registry follow.\n  \
         Frameworks that had declined the agent are offered it again when its attributes have changed.\n\
         * After a reboot nothing runs that could be kept: an agent whose change is not permitted then starts as a new one,\n  \
         with a new id.\n\n\
         Resources that `--resources` does not name are found out at each start, and may differ: name them all where the policy\n\
         is `equal`.\n";
    page
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::domain_info::FaultDomain;
    use mesos_api::v1::domain_info::fault_domain::{RegionInfo, ZoneInfo};
    use mesos_api::v1::{AgentInfo, DomainInfo};
    use mesos_resources::Resources;
    use mesos_workload::attributes;
    use mesos_workload::compatible::{Policy, check};

    #[test]
    fn each_policy_permits_what_the_table_says() {
        for (what, before, after, kept) in super::CHANGES {
            let permits = |policy| check(policy, &agent(what, before), &agent(what, after)).is_ok();
            assert_eq!(Policy::ALL.map(permits), kept, "{what} from '{before}' to '{after}'");
        }
    }

    /// An agent that has this value where `what` says.
    fn agent(what: &str, value: &str) -> AgentInfo {
        let mut info = AgentInfo { hostname: "host".to_owned(), ..AgentInfo::default() };
        match what {
            "hostname" => info.hostname = value.to_owned(),
            "port" => info.port = value.parse().ok(),
            "domain" => info.domain = value.split_once('/').map(|(region, zone)| domain(region, zone)),
            "resources" => info.resources = Resources::parse(value, "*").expect("resources").to_protos(),
            _ => info.attributes = attributes::parse(value).expect("attributes"),
        }
        info
    }

    fn domain(region: &str, zone: &str) -> DomainInfo {
        let region = RegionInfo { name: region.to_owned() };
        let zone = ZoneInfo { name: zone.to_owned() };
        DomainInfo { fault_domain: Some(FaultDomain { region, zone }) }
    }
}

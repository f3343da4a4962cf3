//! Generates the agent reconfiguration page from a table of the changes that each policy permits. A test
//! verifies the table against the agent's compatibility check.

// Whether the policies `equal`, `additive` and `any` permit a change. `auto` agrees with `additive`.
const ALL: [bool; 3] = [true, true, true];
const ADDITIVE: [bool; 3] = [false, true, true];
const ANY: [bool; 3] = [false, false, true];
const NONE: [bool; 3] = [false, false, false];

/// Each change: the setting, its old value, its new value, and the policies that permit it.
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

/// Returns the page, with a row for each change.
pub(super) fn page() -> String {
    let mut page = String::from(
        "# Agent reconfiguration\n\n\
         An agent that restarts with the same `--work_dir` keeps its ID and its running tasks if `--reconfiguration_policy` permits\n\
         the configuration changes. Otherwise it exits immediately and reports what changed and which policy would permit it. No\n\
         state is lost: restart the agent with its previous configuration, or with that policy.\n\n\
         The default policy is `auto`: it allows what `additive` does, and any change of [detected resources](#detected-resources).\n\
         The table shows which changes each policy allows. A test verifies it against the agent's compatibility check.\n\n\
         | Setting | Before | After | `equal` | `additive`, `auto` | `any` |\n\
         |---|---|---|---|---|---|\n",
    );
    for (setting, before, after, permitted) in CHANGES {
        let shown =
            [before, after].map(|value| if value.is_empty() { "-".to_owned() } else { format!("`{value}`") });
        let verdicts = permitted.map(|permitted| if permitted { "allowed" } else { "rejected" });
        page += &format!("| {setting} | {} | {} | {} |\n", shown[0], shown[1], verdicts.join(" | "));
    }
    page += "\n\
        These rules apply under every policy:\n\n\
        * The IP address cannot change. Executors connect to the old address, and the master shuts down an agent that reregisters\n\
        \x20 from a different one. The agent refuses to start and reports both addresses. Restart it with its previous `--ip` or\n\
        \x20 `--advertise_ip`. To change the address anyway, run `rm -f WORK_DIR/meta/slaves/latest`, which makes it register as a new\n\
        \x20 agent and terminates its tasks. Apache Mesos does not record the address, so the first start after migrating from it is\n\
        \x20 not checked.\n\
        * A second `mesos agent` cannot start with the same `--work_dir` while the first is running.\n\
        * Existing reservations and volumes must fit in the given resources. If one does not, the agent refuses to start and reports\n\
        \x20 it. Restore the resources, or remove the volume and the reservation first.\n\
        * A permitted change never kills tasks. If tasks hold more of a resource than the agent now has, they keep running, and that\n\
        \x20 resource is not offered until enough of them have terminated.\n\
        * The master receives the new configuration when the agent reregisters, and updates offers, the API and the registry.\n\
        \x20 If the attributes changed, frameworks that had declined the agent receive offers for it again.\n\
        * After a host reboot there are no running tasks to preserve, so an agent whose change is not permitted starts as a new\n\
        \x20 agent with a new ID.\n\n\
        ## Detected resources\n\n\
        The agent detects the `cpus`, `mem` and `disk` that `--resources` omits at each start. Under `auto` and `any`, these amounts\n\
        may grow and shrink:\n\n\
        * An amount never falls below its reservations and volumes. The agent keeps them, offers nothing else of that resource, and\n\
        \x20 logs what the host lacks.\n\
        * A Mesos 1.4 master cannot update an agent. If only detected amounts have changed, the agent registers with its previous\n\
        \x20 ones. After any other change it exits.\n\n\
        `equal` and `additive` treat detected amounts like given ones, as Apache Mesos does. With them, list all three explicitly.\n";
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
    fn policies_match_the_table() {
        for (setting, before, after, permitted) in super::CHANGES {
            let permits = |policy| check(policy, &agent(setting, before), &agent(setting, after)).is_ok();
            let [equal, additive, any] = permitted;
            assert_eq!(
                Policy::ALL.map(permits),
                [equal, additive, additive, any],
                "{setting} from '{before}' to '{after}'"
            );
        }
    }

    /// Returns an `AgentInfo` with `setting` set to `value`.
    fn agent(setting: &str, value: &str) -> AgentInfo {
        let mut info = AgentInfo { hostname: "host".to_owned(), ..AgentInfo::default() };
        match setting {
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

use mesos_api::v1::{AgentInfo, DomainInfo};
use mesos_resources::Resources;

use super::{Incompatible, Policy, check};
use crate::attributes;

fn info(resources: &str, attributes: &str) -> AgentInfo {
    let resources = Resources::parse(resources, "*").unwrap().to_protos();
    AgentInfo {
        hostname: "h".into(),
        resources,
        attributes: attributes::parse(attributes).unwrap(),
        ..AgentInfo::default()
    }
}

fn additive_text(previous: &AgentInfo, current: &AgentInfo) -> String {
    match check(Policy::Additive, previous, current) {
        Ok(()) => "allowed".to_owned(),
        Err(Incompatible(text)) => text
            .trim_start_matches("Configuration change not permitted under `additive` policy: ")
            .lines()
            .next()
            .unwrap_or_default()
            .to_owned(),
    }
}

#[test]
fn additive_allows_only_additions() {
    let old = || info("cpus:2;ports:[1-10]", "rack:a;zones:[1-5];n:3");
    for (current, expected) in [
        (old(), "allowed"),
        (info("cpus:1;cpus:1;ports:[1-5];ports:[6-10]", "n:3;rack:a;zones:[1-5]"), "allowed"),
        (info("cpus:4;mem:10;ports:[1-20]", "rack:a;zones:[0-9];n:3;new:x"), "allowed"),
        (
            info("cpus:1;ports:[1-10]", "rack:a;zones:[1-5];n:3"),
            "Value of scalar resource 'cpus' decreased from 2 to 1",
        ),
        (info("ports:[1-10]", "rack:a;zones:[1-5];n:3"), "Resource not found: cpus:2"),
        (info("cpus(web):2;ports:[1-10]", "rack:a;zones:[1-5];n:3"), "Resource not found: cpus:2"),
        (
            info("cpus:2;ports:[2-10]", "rack:a;zones:[1-5];n:3"),
            "Previous value of range resource 'ports' (ports:[1-10]) not included in current (ports:[2-10])",
        ),
        (
            info("cpus:2;ports:[1-10]", "rack:b;zones:[1-5];n:3"),
            "Value of text attribute 'rack' changed from a to b",
        ),
        (
            info("cpus:2;ports:[1-10]", "rack:7;zones:[1-5];n:3"),
            "Type of attribute 'rack' changed from TEXT to SCALAR",
        ),
        (
            info("cpus:2;ports:[1-10]", "rack:a;zones:[2-5];n:3"),
            "Previous value of ranges resource 'zones' ([1-5]) not included in current [2-5]",
        ),
        (
            info("cpus:2;ports:[1-10]", "rack:a;zones:[1-5];n:4"),
            "Value of scalar attribute 'n' changed from 3 to 4",
        ),
    ] {
        assert_eq!(additive_text(&old(), &current), expected);
    }
}

#[test]
fn additive_rejects_changed_hostname_port_and_domain() {
    let old = info("cpus:1", "");
    let with = |change: fn(&mut AgentInfo)| {
        let mut info = old.clone();
        change(&mut info);
        info
    };
    let moved = with(|info| info.hostname = "i".into());
    assert_eq!(additive_text(&old, &moved), "Hostname changed from h to i");
    let port = with(|info| info.port = Some(1));
    assert_eq!(additive_text(&old, &port), "Port changed from 5051 to 1");
    let domain = with(|info| info.domain = Some(DomainInfo::default()));
    assert_eq!(additive_text(&old, &domain), "allowed");
    assert_eq!(additive_text(&domain, &old), "Domain changed from {} to none");
}

#[test]
fn equal_ignores_order_and_splitting_and_nothing_else() {
    let old = info("cpus:2;mem:5", "a:x;b:y");
    assert_eq!(check(Policy::Equal, &old, &info("mem:5;cpus:1;cpus:1", "b:y;a:x")), Ok(()));
    let Err(Incompatible(text)) = check(Policy::Equal, &old, &info("cpus:3;mem:5", "a:x;b:y")) else {
        panic!("allowed")
    };
    assert!(text.starts_with("Incompatible agent info detected"), "{text}");
    assert!(check(Policy::Equal, &old, &info("cpus:2;mem:5", "a:x")).is_err());
}

#[test]
fn error_names_the_change_and_the_policy_that_permits_it() {
    let old = info("cpus:2;mem:5", "a:x;b:y");
    let text = |policy, new: &AgentInfo| check(policy, &old, new).unwrap_err().to_string();
    let grown = info("cpus:3;mem:5;gpus:1", "a:x;b:y;c:[1-2]");
    let equal = text(Policy::Equal, &grown);
    let changes = "resource cpus:2 became cpus:3, resource gpus:1 is new, attribute c:[1-2] is new";
    assert!(equal.contains(changes), "{equal}");
    assert!(equal.ends_with("`--reconfiguration_policy=additive`."), "{equal}");
    let shrunk = info("cpus:1", "a:z");
    let equal = text(Policy::Equal, &shrunk);
    for part in ["resource mem:5 is missing", "attribute a:x is missing", "attribute a:z is new"] {
        assert!(equal.contains(part), "{equal}");
    }
    for policy in [Policy::Equal, Policy::Additive] {
        assert!(text(policy, &shrunk).ends_with("`--reconfiguration_policy=any`."));
    }
    assert_eq!(check(Policy::Any, &old, &shrunk), Ok(()));
    let moved = AgentInfo { hostname: "i".to_owned(), ..old.clone() };
    for policy in Policy::ALL {
        assert!(text(policy, &moved).ends_with("No reconfiguration policy permits this change."));
    }
}

#[test]
fn policy_names_round_trip() {
    for policy in Policy::ALL {
        assert_eq!(policy.to_string().parse(), Ok(policy));
    }
    assert!("foo".parse::<Policy>().is_err());
}

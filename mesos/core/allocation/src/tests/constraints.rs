//! Offer constraints and the minimums in offer filters.

use crate::{Constraints, Input};
use mesos_api::json::from_value;
use proptest::prelude::*;
use serde_json::{Value, json};

use crate::tests::support::{
    Cluster, MODERN, agent_capabilities, agent_id, framework_id, framework_info, resources,
};

fn compile(role: &str, groups: &[Vec<Value>]) -> Result<Constraints, String> {
    let groups: Value = groups.iter().map(|all| json!({ "attribute_constraints": all })).collect();
    Constraints::new(&from_value(&json!({ "role_constraints": { role: { "groups": groups } } })).unwrap())
}

/// An uppercase `name` is a pseudoattribute.
fn constraint(name: &str, predicate: &str, text: &str) -> Value {
    let kind = if name == name.to_uppercase() { "pseudoattribute_type" } else { "attribute_name" };
    json!({ "selector": { kind: name }, "predicate": { predicate: { "value": text, "regex": text } } })
}

fn add_framework(cluster: &mut Cluster, id: &str, role: &str, groups: &[Vec<Value>]) {
    let constraints = compile(role, groups).unwrap();
    cluster.framework(id, &[role]).apply(Input::SetConstraints { framework: framework_id(id), constraints });
}

fn is_offered(groups: &[Vec<Value>]) -> bool {
    let mut cluster = Cluster::new();
    add_framework(&mut cluster, "f", "r", groups);
    let attributes = json!([
        { "name": "rack", "type": "TEXT", "text": { "value": "a+1" } },
        { "name": "level", "type": "SCALAR", "scalar": { "value": 1 } },
    ]);
    cluster.apply(Input::AddAgent {
        id: agent_id("a"),
        info: from_value(&json!({ "hostname": "host", "attributes": attributes })).unwrap(),
        capabilities: agent_capabilities(&MODERN),
        unavailability: None,
        total: resources("cpus:1"),
        used: Default::default(),
    });
    !cluster.offers().is_empty()
}

fn reasons(cluster: &Cluster, role: &str) -> Vec<String> {
    cluster.allocation.explain(role, |_| true, cluster.now).frameworks.remove(0).reasons
}

#[test]
fn predicates_follow_the_mesos_rules() {
    for (name, predicate, text, expected) in [
        ("rack", "exists", "", true),
        ("rack", "not_exists", "", false),
        ("rack", "text_equals", "a+1", true),
        ("rack", "text_not_equals", "a+1", false),
        ("rack", "text_matches", "a|1", false),
        ("rack", "text_matches", r"\Qa+\E\d", true),
        ("rack", "text_not_matches", "(?i)A.*", false),
        ("rack", "text_matches", r"[\w-+]+", true),
        ("level", "text_equals", "x", true),
        ("level", "text_not_equals", "1", true),
        ("level", "not_exists", "", false),
        ("missing", "text_matches", ".*", false),
        ("missing", "text_not_equals", "", true),
        ("HOSTNAME", "text_equals", "host", true),
        ("ZONE", "exists", "", false),
    ] {
        assert_eq!(
            is_offered(&[vec![constraint(name, predicate, text)]]),
            expected,
            "{name} {predicate} {text}"
        );
    }
}

#[test]
fn all_constraints_of_one_group_must_hold() {
    let both = ["exists", "not_exists"].map(|predicate| constraint("rack", predicate, ""));
    assert!(!is_offered(&[both.to_vec()]));
    assert!(is_offered(&both.map(|one| vec![one])));
}

#[test]
fn invalid_constraints_are_rejected() {
    let regex = |text| constraint("rack", "text_matches", text);
    for (group, error) in [
        (vec![], "must not be empty"),
        (vec![constraint("UNKNOWN", "exists", "")], "'selector'"),
        (vec![constraint("rack", "resembles", "")], "'predicate'"),
        (vec![regex("a)(b")], "invalid regular expression"),
        (vec![regex("(a{1000}){1000}")], "invalid regular expression"),
        (vec![regex("a"); 1001], "the maximum is"),
    ] {
        assert!(compile("r", &[group]).unwrap_err().contains(error), "{error}");
    }
}

#[test]
fn constraints_are_explained_and_can_be_removed() {
    let mut cluster = Cluster::new();
    add_framework(&mut cluster, "f", "r", &[vec![constraint("rack", "exists", "")]]);
    cluster.agent("a", "cpus:1").tick().expect(&[]);
    assert_eq!(reasons(&cluster, "r"), ["1 of 1 agents do not satisfy the framework's offer constraints"]);
    cluster
        .apply(Input::SetConstraints { framework: framework_id("f"), constraints: Constraints::default() });
    cluster.tick().expect(&[("f", "r", "a", "cpus:1")]);
}

#[test]
fn offer_filters_replace_the_default_minimum() {
    let info = |role: &str, quantities: Value| {
        let filters = from_value(&json!({ "min_allocatable_resources": { "quantities": quantities } }));
        let mut info = framework_info(&[role], &[]);
        info.offer_filters.insert(role.to_owned(), filters.unwrap());
        info
    };
    let mut cluster = Cluster::new();
    cluster.framework_with("large", info("l", json!([{ "quantities": { "cpus": { "value": 8 } } }])));
    cluster.agent("a", "cpus:4").expect(&[]);
    assert_eq!(
        reasons(&cluster, "l"),
        ["1 of 1 agents have less than the minimum in the framework's offer filters"]
    );
    cluster.agent("b", "cpus:8").agent("c", "disk:1").expect(&[("large", "l", "b", "cpus:8")]);
    cluster.framework("default", &["d"]).expect(&[("default", "d", "a", "cpus:4")]);
    cluster.framework_with("any", info("n", json!([]))).expect(&[("any", "n", "c", "disk:1")]);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    /// Frameworks that exclude every agent switch the allocator from a walk to a scan, with the same offers.
    #[test]
    fn many_exclusions_keep_the_fair_order(
        frameworks in prop::collection::vec(("a|a/b|a/c|d|e", "[0-9]{1,6}"), 1..10),
        agents in prop::collection::vec((1..9, 32..999), 1..30),
    ) {
        let [walked, scanned] = [1, 40].map(|excluding| {
            let mut cluster = Cluster::new();
            cluster.allocation.disable_shuffling();
            cluster.weight("d", 2.0);
            let idle = std::iter::repeat_n(("idle".to_owned(), "x".to_owned()), excluding);
            for (index, (role, digits)) in frameworks.iter().cloned().chain(idle).enumerate() {
                let hosts = constraint("HOSTNAME", "text_matches", &format!(".*[{digits}]"));
                add_framework(&mut cluster, &format!("f{index}"), &role, &[vec![hosts]]);
            }
            for (index, (cpus, mem)) in agents.iter().enumerate() {
                cluster.agent(&format!("a{index}"), &format!("cpus:{cpus};mem:{mem}"));
            }
            [0.0, 9.0, 9.0, 0.0].map(|refuse_seconds| {
                let offers = cluster.offers();
                cluster.decline_all(&offers, refuse_seconds).tick();
                offers
            })
        });
        prop_assert_eq!(walked, scanned);
    }
}

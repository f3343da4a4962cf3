//! Tests of the collection.

use std::collections::BTreeMap;

use super::*;
use crate::Scalar;

fn disk(size: u32, fields: &str) -> Resource {
    let json = format!(r#"{{"name":"disk","type":"SCALAR","scalar":{{"value":{size}}},{fields}}}"#);
    Resource::from_proto(mesos_api::json::from_str(&json).unwrap()).unwrap()
}

/// Checks whether two equal resources merge, and whether half of one can be subtracted.
#[track_caller]
fn check(fields: &str, adds: bool, divides: bool) {
    let whole = disk(10, fields);
    let both: Resources = [whole.clone(), whole.clone()].into_iter().collect();
    assert_eq!(both.len() == 1, adds, "{both}");
    assert!(both.contains(&Resources::from(whole.clone())));
    assert!(!Resources::from(whole.clone()).contains(&both));
    let half = disk(5, fields);
    assert_eq!(Resources::from(whole.clone()).has(&half), divides);
    let (mut shrunk, limit) = (whole.clone(), Scalar::from_f64(5.0));
    assert_eq!(shrunk.shrink(limit), divides);
    assert_eq!(shrunk, if divides { half.clone() } else { whole.clone() });
    let rest = Resources::from(whole.clone()) - Resources::from(half.clone());
    assert_eq!(rest, if divides { half } else { whole }.into());
    assert!((both.clone() - both).is_empty());
}

#[test]
fn exclusive_disks_neither_merge_nor_divide() {
    check(r#""disk":{"source":{"type":"PATH","path":{"root":"/d"}}}"#, true, true);
    check(r#""disk":{"source":{"type":"RAW","profile":"fast"}}"#, true, true);
    check(r#""disk":{"source":{"type":"RAW","id":"1"}}"#, false, false);
    check(r#""disk":{"source":{"type":"MOUNT","mount":{"root":"/d"}}}"#, false, false);
    check(r#""disk":{"source":{"type":"BLOCK","id":"1"}}"#, false, false);
    check(r#""role":"a","disk":{"persistence":{"id":"v"}}"#, false, false);
}

#[test]
fn copies_of_a_shared_volume_are_counted() {
    let shared = r#""role":"a","shared":{},"disk":{"persistence":{"id":"v"}}"#;
    let one = Resources::from(disk(10, shared));
    let two = &one + &one;
    assert_eq!((two.len(), two.iter().next().unwrap().copies()), (1, 2));
    assert!(two.contains(&one) && !one.contains(&two));
    assert_eq!(two.get_scalar("disk"), one.get_scalar("disk"));
    assert_eq!(&two - &one, one);
    assert_eq!(two.to_protos(), one.to_protos());
}

/// Merging with the index gives the same result as a linear search.
#[test]
fn large_collections_merge_like_small_ones() {
    let kinds = [
        r#""role":"a""#,
        r#""role":"a","allocation_info":{"role":"x"}"#,
        r#""disk":{"source":{"type":"MOUNT","mount":{"root":"/d"}}}"#,
        r#""role":"a","shared":{},"disk":{"persistence":{"id":"v"}}"#,
        r#""role":"a","reservation":{"labels":{"labels":[{"key":"a"},{"key":"b"}]}}"#,
        r#""role":"a","reservation":{"labels":{"labels":[{"key":"b"},{"key":"a"}]}}"#,
    ];
    let mut protos: Vec<_> = (0..200).map(|n| disk(1, &format!(r#""role":"r{n}""#)).to_proto()).collect();
    for size in [1, 2] {
        protos.extend(kinds.iter().cycle().take(600).map(|fields| disk(size, fields).to_proto()));
    }
    let indexed = Resources::from_protos(protos.clone()).unwrap();
    let searched: Resources = protos.into_iter().map(|proto| Resource::from_proto(proto).unwrap()).collect();
    assert_eq!(indexed, searched);
    assert_eq!(indexed.len(), 200 + 1 + 1 + 200 + 2 + 1);
}

#[test]
fn indexed_containment_and_subtraction_match_a_linear_search() {
    let mount = r#""disk":{"source":{"type":"MOUNT","mount":{"root":"/d"}}}"#;
    let shared = r#""role":"a","shared":{},"disk":{"persistence":{"id":"v"}}"#;
    let parts = [
        (1, mount),
        (1, mount),
        (2, mount),
        (1, shared),
        (1, shared),
        (1, r#""role":"a""#),
        (2, r#""role":"a""#),
    ];
    let parts = parts.map(|(size, fields)| disk(size, fields));
    let subset = |bits: u32| (0..7).filter(|at| bits >> at & 1 == 1).map(|at| parts[at].clone()).collect();
    let subsets: Vec<Resources> = (0..128).map(subset).collect();
    for (one, other) in subsets.iter().flat_map(|one| subsets.iter().map(move |other| (one, other))) {
        assert_eq!(one.contains_indexed(other), one.contains(other), "{one} and {other}");
        let mut rest = one.clone();
        rest.subtract_indexed(other);
        assert_eq!(rest, one - other, "{one} and {other}");
    }
}

#[test]
fn too_many_distinct_resources_are_rejected() {
    let protos = |count| (0..count).map(|n| disk(1, &format!(r#""role":"r{n}""#)).to_proto());
    assert_eq!(Resources::from_protos(protos(12_000)).unwrap().len(), 12_000);
    assert!(Resources::from_protos(protos(12_001)).is_err());
}

#[test]
fn all_metadata_except_the_mount_point_distinguishes_resources() {
    let plain = disk(1, r#""role":"a""#);
    for other in [
        r#""role":"b""#,
        r#""role":"a","reservation":{}"#,
        r#""role":"a","revocable":{}"#,
        r#""role":"a","provider_id":{"value":"p"}"#,
        r#""role":"a","allocation_info":{"role":"a"}"#,
        r#""role":"a","disk":{"source":{"type":"PATH"}}"#,
    ] {
        let all: Resources = [plain.clone(), disk(1, other)].into_iter().collect();
        assert_eq!(all.len(), 2, "{all}");
    }
    let volume = |more: &str| disk(1, &format!(r#""role":"a","disk":{{"persistence":{{"id":"v"}}{more}}}"#));
    assert_eq!(volume(""), volume(r#","volume":{"mode":"RW","container_path":"p"}"#));
}

#[test]
fn labels_are_compared_in_any_order() {
    let reserved =
        |labels: &str| disk(1, &format!(r#""role":"a","reservation":{{"labels":{{"labels":[{labels}]}}}}"#));
    let (a, b) = (r#"{"key":"a","value":"1"}"#, r#"{"key":"b"}"#);
    assert_eq!(reserved(&format!("{a},{b}")), reserved(&format!("{b},{a}")));
    assert_ne!(reserved(a), reserved(b));
}

#[test]
fn allocation_is_set_and_removed_for_all() {
    let mut all: Resources = "cpus(allocated: a):1;cpus(allocated: b):2;mem(allocated: a):3".parse().unwrap();
    let by_role: BTreeMap<_, _> = all.allocations().collect();
    assert_eq!(by_role["a"].to_string(), "cpus(allocated: a):1; mem(allocated: a):3");
    assert_eq!(by_role["b"].cpus(), Some(2.0));
    all.allocate("c");
    assert_eq!(all, "cpus(allocated: c):3;mem(allocated: c):3".parse().unwrap());
    all.unallocate();
    assert_eq!(all.to_string(), "cpus:3; mem:3");
}

#[test]
fn find_prefers_the_target_role_then_unreserved_then_any_role() {
    let all: Resources =
        "cpus:1;cpus(reservations: [(STATIC,a)]):2;cpus(reservations: [(STATIC,b)]):4".parse().unwrap();
    let found = |target: &str| all.find(&target.parse().unwrap()).map(|found| found.to_string());
    assert_eq!(found("cpus:1").as_deref(), Some("cpus:1"));
    assert_eq!(
        found("cpus(reservations: [(STATIC,a)]):2.5").as_deref(),
        Some("cpus(reservations: [(STATIC,a)]):2; cpus:0.5")
    );
    assert_eq!(
        found("cpus:6").as_deref(),
        Some("cpus:1; cpus(reservations: [(STATIC,a)]):2; cpus(reservations: [(STATIC,b)]):3")
    );
    assert_eq!(found("cpus:8"), None);
    assert_eq!(found("mem:1"), None);
}

#[test]
fn role_can_use_its_own_and_its_ancestors_reservations() {
    let all: Resources =
        "cpus:1;cpus(reservations: [(STATIC,a)]):2;mem(reservations: [(STATIC,a),(DYNAMIC,a/b)]):4"
            .parse()
            .unwrap();
    assert_eq!(all.reservable_to("a/b/c"), all);
    assert_eq!(all.reservable_to("a").to_string(), "cpus:1; cpus(reservations: [(STATIC,a)]):2");
    assert_eq!(all.reservable_to("ab").to_string(), "cpus:1");
    assert_eq!(all.reservations().into_keys().collect::<Vec<_>>(), ["a", "a/b"]);
    assert_eq!(all.reserved_to("a").cpus(), Some(2.0));
}

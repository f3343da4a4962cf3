//! Tests of `mesos quota` and of the quota information in `mesos explain`.

use serde_json::Value;

use super::call;
use crate::harness::Cluster;

#[test]
fn quotas_are_set_listed_explained_and_removed() {
    let cluster = Cluster::local(1);
    let quota =
        |arguments: &[&str]| call(&cluster.scratch, &[arguments, &["--master", cluster.master()]].concat());
    let set = quota(&["quota", "set", "web", "--guarantee", "cpus:1;mem:64", "--limit", "cpus:2"]);
    assert_eq!(set.code, Some(0), "{}", set.stderr);
    assert_eq!(set.stdout, "ROLE  GUARANTEE      LIMIT   SET BY\nweb   cpus:1;mem:64  cpus:2\n");
    for (arguments, code, part) in [
        (
            &["quota", "set", "web/shop", "--limit", "cpus:3"][..],
            1,
            "would exceed the limit of its ancestor 'web' (2)",
        ),
        (&["quota", "set", "other", "--guarantee", "cpus:1000"], 1, "'force'"),
        (&["quota", "set", "other"], 2, "--guarantee"),
        (&["quota", "set", "other", "--limit", "cpus"], 2, "cpus:10"),
        (&["quota", "remove"], 2, "ROLE"),
    ] {
        let refused = quota(arguments);
        assert_eq!((refused.code, refused.stdout.as_str()), (Some(code), ""), "{arguments:?}");
        assert!(refused.stderr.contains(part), "{arguments:?}: {}", refused.stderr);
    }
    let both = quota(&["quota", "set", "a", "b", "--limit", "gpus:0", "--json"]);
    let response: Value = serde_json::from_str(&both.stdout).expect("JSON");
    assert_eq!(response["get_quota"]["quota_configs"].as_array().map(Vec::len), Some(3), "{response}");

    let explained = quota(&["explain", "role", "web"]);
    assert_eq!(explained.code, Some(0), "{}", explained.stderr);
    for part in ["cpus:1;mem:64", "cpus:2", "the role has no frameworks"] {
        assert!(explained.stdout.contains(part), "{part}: {}", explained.stdout);
    }
    let removed = quota(&["quota", "remove", "a", "b", "web", "typo"]);
    assert_eq!(removed.code, Some(0));
    assert_eq!(
        removed.stderr,
        "warning: role 'typo' had no quota that you can view; see `mesos quota list`\n"
    );
    assert_eq!(quota(&["quota", "list"]).stdout, "ROLE  GUARANTEE  LIMIT  SET BY\n");
}

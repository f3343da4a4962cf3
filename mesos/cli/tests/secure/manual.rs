//! The manual's examples of ACLs do what it says.

use crate::harness::{Scratch, finish, mesos};

const PAGE: &str = include_str!("../../../docs/access-control.md");

#[test]
fn each_decision_in_the_manual_follows_from_the_acls_before_it() {
    let scratch = Scratch::new();
    let (mut examples, mut decisions) = (0, 0);
    for block in PAGE.split("```").skip(1).step_by(2) {
        if let Some(acls) = block.strip_prefix("json").filter(|text| text.contains("\"principals\"")) {
            scratch.file("acls.json", acls);
            examples += 1;
        }
        for line in block.lines().filter_map(|line| line.strip_prefix("mesos security can ")) {
            let (arguments, expected) = line.split_once("# ").expect("a comment with the decision");
            let finished =
                finish(mesos(&scratch).args(["security", "can"]).args(arguments.split_whitespace()));
            assert!(finished.stdout.starts_with(expected), "{line}: {finished:?}");
            decisions += 1;
        }
    }
    assert!(examples > 0 && decisions >= 4 * examples, "{examples} examples, {decisions} decisions");
}

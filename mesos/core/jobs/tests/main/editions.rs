//! What edition 2 asks of an agent, whom it needs permission for, and what stays as it was.

use mesos_api::oci::{ProcessOptions, User};
use mesos_job_api::spec::Spec;
use mesos_job_api::{Change, Volumes};

use crate::harness::{Harness, spec};

fn options(lines: &str) -> Option<ProcessOptions> {
    let mut harness = Harness::new(&["a"]);
    harness.apply(lines).run(2);
    ProcessOptions::of(harness.launches()[0].command.as_ref().unwrap())
}

#[test]
fn only_edition_2_with_an_image_has_process_options() {
    assert_eq!(options("image = 'a'"), None);
    assert_eq!(options("edition = 2; command = 'a'"), None);
    let set = options("edition = 2; image = 'a'; stop_signal = 'SIGINT'; working_dir = '/srv'").unwrap();
    assert_eq!((set.stop_signal.unwrap(), set.working_dir.unwrap()), ("SIGINT".into(), "/srv".into()));
}

#[test]
fn image_selects_the_user_unless_the_file_does() {
    for (lines, expected) in [
        ("", User::OfImage),
        ("user = 'ann'", User::OfCommand),
        ("user = 'ann'; image_user = true", User::OfImage),
        ("image_user = false", User::OfCommand),
        ("image_user = 999", User::Named("999".to_owned())),
    ] {
        assert_eq!(options(&format!("edition = 2; image = 'a'; {lines}")).unwrap().user, expected, "{lines}");
    }
}

#[test]
fn image_user_needs_its_own_permission() {
    let harness = Harness::new(&["a"]);
    let allowed = |spec: &Spec| spec.access().image_user.is_none_or(|user| user == "999:999");
    for (lines, is_allowed) in [
        ("", true),
        ("image_user = '999:999'", true),
        ("image_user = '999:0'", false),
        ("image_user = true", false),
        ("image_user = 'postgres'", false),
    ] {
        let file = spec(&format!("edition = 2; image = 'a'; {lines}"));
        assert_eq!(harness.scheduler.plan(&file, Volumes::MustStay, &allowed).is_ok(), is_allowed, "{lines}");
    }
}

#[test]
fn edition_replaces_only_tasks_with_images() {
    for (program, launches) in [("command = 'a'", 1), ("image = 'a'", 2)] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(program).run(20);
        harness.apply(&format!("edition = 2; {program}")).run(40);
        harness.fail_over(0).change(Change::apply(spec(&format!("edition = 2; {program}")))).run(40);
        assert_eq!(harness.launches().len(), launches, "{program}");
    }
}

#[test]
fn plan_tells_what_edition_2_would_change() {
    let harness = Harness::new(&["a"]);
    let changes = |lines| {
        harness
            .scheduler
            .plan(&spec(lines), Volumes::MustStay, &|_| true)
            .unwrap()
            .edition_2_changes
            .join("\n")
    };
    assert!(changes("image = 'a'").contains("the image's USER"));
    assert!(!changes("image = 'a'; user = 'ann'").contains("the image's USER"));
    assert!(changes("image = 'a'; uris = ['http://a/b']").contains("working_dir"));
    assert_eq!(changes("edition = 2; image = 'a'") + &changes("command = 'a'"), "");
}

#[test]
fn files_outside_the_directory_are_not_missed_in_silence() {
    for (lines, warnings) in [
        ("uris = ['http://a/b']", 1),
        ("uris = ['http://a/b']; working_dir = '.'", 0),
        ("uris = ['http://a/b']; command = 'exec $MESOS_SANDBOX/b'", 0),
        ("files = [{ path = 'a', template = 'a' }]; command = 'exec $MESOS_SANDBOX/b'", 1),
        ("files = [{ path = 'a', template = 'a' }]; command = 'exec cat ${MESOS_SANDBOX}/a'", 0),
        ("role = 'r'; volumes = [{ path = 'data', size = 1 }]", 1),
    ] {
        assert_eq!(spec(&format!("edition = 2; image = 'a'; {lines}")).warnings().len(), warnings, "{lines}");
    }
}

#[test]
fn bad_keys_of_edition_2_are_refused() {
    for (lines, expected) in [
        ("edition = 3; image = 'a'", "expected 1 or 2"),
        ("image = 'a'; stop_signal = 'INT'", "requires edition = 2"),
        ("edition = 2; command = 'a'; working_dir = '/'", "requires 'image'"),
        ("edition = 2; image = 'a'; stop_signal = 'SOON'", "expected a signal"),
        ("edition = 2; image = 'a'; working_dir = '$MESOS_SANDBOX'", "is not expanded"),
        ("edition = 2; image = 'a'; image_user = 'a:b:c'", "expected USER or USER:GROUP"),
        ("edition = 2; image = 'a'; image_credentials = '{}'", "not its value"),
        ("image = 'a'; env.MESOS_OCI_USER = 'root'", "is reserved"),
    ] {
        let error = Spec::parse(&format!("name = 'a'\n{}", lines.replace("; ", "\n"))).unwrap_err();
        assert!(error.to_string().contains(expected), "{lines}: {error}");
    }
}

#[test]
fn image_waits_under_a_master_that_lists_no_features() {
    let mut harness = Harness::new(&["a"]);
    harness.cluster.lacks_directory = true;
    harness.apply("edition = 2; image = 'a'").run(20);
    assert_eq!(harness.launches().len(), 0);
    assert!(harness.reason().contains("edition 2"), "{}", harness.reason());
}

//! The conversion of Chronos jobs.

use mesos_job_import::convert;
use serde_json::json;

use crate::{CHRONOS_JOBS, fields, file, job};

#[test]
fn exact_intervals_become_cron() {
    let cases = [
        ("R/2024-03-01T02:30:05Z/PT10S", "5-59/10 * * * * *"),
        ("R/2024-03-01T02:30:00Z/PT60S", "* * * * *"),
        ("R/2024-03-01T02:07:30Z/PT15M", "30 7-59/15 * * * *"),
        ("R/2024-03-01T02:30:00.000Z/PT1H", "30 * * * *"),
        ("R/2024-03-01T12:30:00Z/PT6H", "30 */6 * * *"),
        ("R/2024-03-01T02:30:00+05:30/PT24H", "0 21 * * *"),
        ("R/2024-03-01T02:30:00Z/P1W", "30 2 * * FRI"),
        ("R/2024-02-29T23:00:00-0200/P7D", "0 1 * * FRI"),
        ("R/2023-01-01/P1W", "0 0 * * SUN"),
        ("R/2024-03-28T02:30Z/P1M", "30 2 28 * *"),
        ("R/2024-12-31T02:30:00Z/P1Y", "30 2 31 12 *"),
    ];
    for (schedule, cron) in cases {
        let file = file(&job(&json!({ "name": "a", "command": "true", "schedule": schedule })));
        assert_eq!(file["kind"], "scheduled", "{schedule}");
        assert_eq!(file["schedule"], json!({ "cron": cron }), "{schedule}");
    }
}

#[test]
fn other_intervals_become_manual_jobs() {
    let schedules = [
        "R5/2024-03-01T00:00:00Z/P1D",
        "R/2024-03-01T00:00:00Z/PT0S",
        "R/2024-03-31T00:00:00Z/P1M",
        "R/2024-03-01T00:00:00+01:00/P1M",
        "R/2024-02-29T00:00:00Z/P1Y",
        "R/2024-13-01T00:00:00Z/P1Y",
        "R/2024-03-01Té/P1é",
        "R/2024-03-01/P1é",
        "daily",
    ];
    for schedule in schedules {
        let job = job(&json!({ "name": "a", "command": "true", "schedule": schedule }));
        assert_eq!(file(&job)["manual"], true, "{schedule}");
        assert_eq!(fields(&job.omitted), ["schedule"]);
    }
}

#[test]
fn fixed_period_without_a_cron_form_is_kept() {
    for (schedule, seconds) in
        [("R//PT1H", 3600), ("R/2024-03-01T00:00:00Z/PT90M", 5400), ("R//P2D", 172_800)]
    {
        let job = job(&json!({ "name": "a", "command": "true", "schedule": schedule }));
        let expected = format!("name = 'a'\nkind = 'scheduled'\ncommand = 'a'\nschedule.every = {seconds}");
        let every = |text: &str| mesos_job_api::Spec::parse(text).unwrap().schedule.unwrap().every;
        assert_eq!(every(&job.toml), every(&expected), "{schedule}");
        assert_eq!(fields(&job.omitted), ["schedule"]);
    }
}

#[test]
fn time_zone_replaces_the_offset() {
    let jobs = convert(CHRONOS_JOBS).unwrap().jobs;
    assert_eq!(file(&jobs[0])["schedule"], json!({ "cron": "30 2 * * *", "time_zone": "Europe/Berlin" }));
    assert_eq!(fields(&jobs[0].omitted), ["name", "schedule", "owner"]);
}

#[test]
fn dependent_and_disabled_jobs_do_not_run_by_themselves() {
    let dependent = &convert(CHRONOS_JOBS).unwrap().jobs[1];
    assert_eq!(file(dependent)["manual"], true);
    assert_eq!(fields(&dependent.omitted), ["parents"]);

    let disabled =
        job(&json!({ "name": "a", "command": "a", "schedule": "R/2024-03-01/P1D", "disabled": true }));
    assert_eq!(file(&disabled)["manual"], true);
    assert_eq!(fields(&disabled.omitted), ["disabled", "schedule"]);
}

#[test]
fn arguments_without_a_shell_follow_the_containerizer() {
    let mut input = json!({ "name": "a", "command": "/bin/ls", "shell": false, "arguments": ["ls", "-l"] });
    assert_eq!(file(&job(&input))["args"], json!(["/bin/ls", "-l"]));
    input["container"] = json!({ "image": "tools" });
    assert_eq!(file(&job(&input))["entrypoint_args"], json!(["/bin/ls", "ls", "-l"]));
}

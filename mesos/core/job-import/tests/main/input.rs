//! Detection, names, errors and escaping.

use mesos_job_import::{Error, INPUT_BYTES_MAX, convert};
use serde_json::{Value, json};

use crate::{APP, CHRONOS_JOBS, GROUP, fields, file, job};

#[test]
fn every_form_of_an_app_gives_the_same_job() {
    let app = json!({ "id": "/web", "cmd": "serve" });
    for input in [json!([app]), json!({ "app": app }), json!({ "apps": [app] })] {
        assert_eq!(job(&input), job(&app));
    }
}

#[test]
fn bom_and_crlf_are_accepted() {
    let text = format!("\u{feff}{}", GROUP.replace('\n', "\r\n"));
    assert_eq!(convert(&text).unwrap(), convert(GROUP).unwrap());
}

#[test]
fn names_are_valid_and_unique() {
    let long = "x".repeat(70);
    let ids = ["/a/b", "/a-b", "/a.b", "/_é", &long, &long];
    let apps: Value = ids.iter().map(|id| json!({ "id": id, "cmd": "true" })).collect();
    let jobs = convert(&apps.to_string()).unwrap().jobs;
    let names: Vec<_> = jobs.iter().map(|job| job.name.as_str()).collect();
    assert_eq!(names, ["a-b", "a-b-2", "a-b-3", "unnamed", &long[..63], &format!("{}-2", &long[..61])]);
    assert!(jobs.iter().all(|job| fields(&job.omitted) == ["id"]));
}

#[test]
fn omissions_outside_jobs_are_listed() {
    let cases = [
        (json!({ "id": "/pod", "containers": [{}] }), vec!["containers"]),
        (json!({ "id": "/idle" }), vec!["cmd"]),
        (json!({ "app": { "id": "a", "cmd": "true" }, "extra": 1 }), vec!["extra"]),
        (
            json!({ "pods": [{}], "dependencies": ["a"], "enforceRole": true, "scaleBy": 2, "version": "1" }),
            vec!["pods[0]", "dependencies", "enforceRole", "scaleBy"],
        ),
    ];
    for (input, expected) in cases {
        assert_eq!(fields(&convert(&input.to_string()).unwrap().omitted), expected);
    }
}

#[test]
fn errors_name_the_line_or_field() {
    let cases = [
        ("{\n\"id\": }", "invalid JSON at line 2, column 7: expected value"),
        (r#"{"apps": [{"id": "a", "cmd": 1}]}"#, "invalid apps[0].cmd: expected a string"),
        (r#"{"id": "a", "mem": -1}"#, "invalid mem: expected a number from 0 to 4294967295"),
        ("7", "invalid input: expected a Marathon app or group with an 'id', or a Chronos job with a 'name'"),
    ];
    for (text, expected) in cases {
        assert_eq!(convert(text).unwrap_err().to_string(), expected);
    }
}

#[test]
fn oversized_inputs_are_rejected() {
    assert_eq!(convert(&" ".repeat(INPUT_BYTES_MAX + 1)), Err(Error::TooLarge));
    assert!(matches!(convert(&"[".repeat(100_000)), Err(Error::Syntax { .. })));
    let apps = json!(vec![json!({ "id": "a", "cmd": "true" }); 10_001]);
    assert_eq!(convert(&apps.to_string()), Err(Error::TooManyJobs));
}

#[test]
fn any_text_survives_in_strings_keys_and_comments() {
    let text = "a\"b\\c\n\r\t\u{1b}\u{7f}\u{85}é'#";
    let job = job(&json!({ "id": text, "args": ["run", text], "env": { text: text }, text: 1 }));
    let file = file(&job);
    assert_eq!(file["args"][1], text);
    assert_eq!(file["env"][text], text);
    assert!(!job.toml.contains(|it: char| it.is_control() && it != '\n'));
}

/// Returns the JSON pointer of `value` and of everything in it.
pub(crate) fn pointers(value: &Value, prefix: &str) -> Vec<String> {
    let members: Vec<_> = match value {
        Value::Object(fields) => fields.iter().map(|(key, field)| (key.clone(), field)).collect(),
        Value::Array(items) => items.iter().enumerate().map(|(at, item)| (at.to_string(), item)).collect(),
        _ => Vec::new(),
    };
    let mut all = vec![prefix.to_owned()];
    for (key, member) in members {
        all.extend(pointers(member, &format!("{prefix}/{key}")));
    }
    all
}

#[test]
fn any_value_in_any_field_gives_an_error_or_valid_toml() {
    let values =
        json!([null, true, 0, -1, 0.5, 4294967295u32, 1e300, "", " ", "é\n", [], [[]], {}, { "a": 1 }]);
    for sample in [APP, GROUP, CHRONOS_JOBS] {
        let original: Value = serde_json::from_str(sample).unwrap();
        for pointer in pointers(&original, "") {
            for value in values.as_array().unwrap() {
                let mut input = original.clone();
                *input.pointer_mut(&pointer).unwrap() = value.clone();
                let Ok(import) = convert(&input.to_string()) else { continue };
                for job in &import.jobs {
                    file(job);
                }
            }
        }
    }
}

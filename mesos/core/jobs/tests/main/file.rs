//! Job files.

use mesos_job_api::spec::Edition;
use mesos_job_api::view::format_time;
use mesos_job_api::{Change, Spec, Volumes};
use mesos_jobs::Error;

use crate::harness::{Harness, spec};

#[test]
fn error_names_the_line_and_field() {
    for (lines, expected) in [
        ("cuont = 3", "line 3: cuont: unknown key; did you mean 'count'?"),
        ("[resources]\ncpu = 1", "line 4: resources.cpu: unknown key; did you mean 'cpus'?"),
        ("kind = 'servce'", "line 3: kind: unknown value; did you mean 'service'?"),
        ("resources.memory = 1", "line 3: resources.memory: unknown key; did you mean 'mem'?"),
        ("secrets.A = 'hidden'", "line 3: secrets.A: expected a table"),
        ("count = ", "line 3: "),
        ("name = 'b'", "line 3: duplicate key"),
        ("count = -1", "line 3: count: invalid value: integer '-1', expected a whole number"),
        ("count = 100001", "line 3: count: must be at most 100000"),
        ("\nlimits.cpus = inf", "line 4: limits.cpus: expected a finite number"),
        ("resources.mem = '1 parsec'", "line 3: resources.mem: expected a size"),
        ("kill_grace_period = '-1s'", "line 3: kill_grace_period: expected a duration"),
        ("[health]\npath = '/'", "line 3: health: requires either"),
        ("[health]\nport = 'http'", "line 4: health.port: must be a name in 'ports'"),
        ("ports.a = 0\nenv.PORT_A = '1'", "line 4: env.PORT_A: defines a variable that is already defined"),
        (
            "[[volumes]]\npath = 'a'\nhost_path = '/a'\n[[volumes]]\npath = '../b'\nsize = 1",
            "line 7: volumes[1].path:",
        ),
        ("volumes = [{ path = 'a' }]", "line 3: volumes[0]: requires one of"),
        (
            "role = 'r'\nvolumes = [{ path = '/a', size = 1 }]",
            "line 4: volumes[0].path: expected the name of",
        ),
        ("update.min_healthy = 2", "line 3: update.min_healthy: must be at most count"),
        ("schedule.cron = '0 0 30 2 *'", "line 3: schedule.cron: matches no date"),
        ("[schedule]\ncron = '@daily'\ntime_zone = 'Mars'", "line 5: schedule.time_zone:"),
        ("schedule.cron = '@daily'", "line 3: schedule: requires kind"),
        ("env.A = [1]", "line 3: env.A: expected a string, a number or a boolean"),
        ("expand = true\nenv.A = '${B}'", "line 4: env.A: the variable 'B' is not defined"),
        (
            "expand = true\nenv.A = '${B}'\nenv.B = '${A}'",
            "line 4: env.A: the variables form a cycle: A -> B -> A",
        ),
        (
            "expand = true\nsecrets.B.value = 'x'\nenv.A = '${B}'",
            "line 5: env.A: the secret 'B' cannot be expanded",
        ),
        ("entrypoint_args = ['a']", "line 3: entrypoint_args: requires 'image'"),
        ("ports.a.container = 80", "line 3: ports.a: 'container' requires network"),
        (
            "network = 'bridge'\nports.a.container = 80\nports.b.container = 80",
            "line 5: ports.b: has the number of another port in the container",
        ),
        ("kind = 'system'\ncount = 2", "line 4: count: does not apply to a system job"),
        ("parameters.A = 1", "line 3: parameters.A: applies only to a batch or scheduled job"),
        ("sidecars = [{ name = 'a' }]", "line 3: sidecars[0].command: is required"),
        ("image = ' base '", "line 3: image: must not contain blanks"),
        ("schedule = { every = '90m', cron = '@daily' }", "line 3: schedule: requires either"),
        ("schedule.every = '1500ms'", "line 3: schedule.every: expected a whole number of seconds"),
        ("health = { command = 'a', args = ['a'] }", "line 3: health: requires either"),
        (
            "update = { stop_first = true, min_healthy = 1 }",
            "line 3: update.min_healthy: must be less than count",
        ),
        (
            "init = [{ name = 'a', command = 'a', restart_alone = true }]",
            "line 3: init[0].restart_alone: applies only",
        ),
        ("files = [{ path = 'a', template = '', mode = 999 }]", "line 3: files[0].mode: expected octal"),
        (
            "count = 3\nfiles = [{ path = 'a', template = '{{ [1, 2][env.MESOS_JOB_INSTANCE | int] }}' }]",
            "line 4: files[0].template: in instance 2: ",
        ),
        ("update.promote = 'auto'", "line 3: update.promote: requires 'canaries'"),
        (
            "[[files]]\npath = 'a'\ntemplate = \"\"\"\nfine\n{{ env.A }}\"\"\"",
            "line 7: files[0].template: 'A' is not in 'env'",
        ),
        (
            "files = [{ path = 'a', template = '{{ env.MESOS_SANDBOX }}' }]",
            "line 3: files[0].template: 'MESOS_SANDBOX' is not in 'env', because the containers",
        ),
        (
            "[[files]]\npath = 'a'\ntemplate = '{% include \"/etc/passwd\" %}'",
            "line 5: files[0].template: 'include' is not",
        ),
        (
            "[[files]]\npath = 'a'\nsource = '/etc/passwd'",
            "line 5: files[0].source: only the 'mesos job' commands",
        ),
        ("[[files]]\npath = '../a'\ntemplate = ''", "line 4: files[0].path: expected up to 128 bytes"),
    ] {
        let error = Spec::parse(&format!("name = 'a'\ncommand = 'b'\n{lines}\n")).unwrap_err().to_string();
        assert!(error.starts_with(expected), "{lines}: {error}");
    }
    for (text, expected) in [
        ("{\"command\": \"b\",\n\"name\": \"../a\"}", "line 2: name: expected a letter"),
        ("{\"resources\": {\n\"cpu\": 1\n}}", "line 2: resources.cpu: unknown key"),
        ("{\"name\": \"a\", \"name\": \"b\"}", "line 1: duplicate field 'name'"),
        ("{}\nx", "line 2: trailing characters"),
        ("", "line 1: name: is required"),
        (&"{\"a\":".repeat(10_000), "line 1: recursion limit"),
        (&format!("a = {}", "[".repeat(10_000)), "line 1: "),
        (&" ".repeat(300_000), "line 1: a job file has at most"),
    ] {
        let error = Spec::parse(text).unwrap_err().to_string();
        assert!(error.starts_with(expected), "{text:.60}: {error}");
    }
}

#[test]
fn variants_of_a_file_are_equal() {
    let clean = spec("kind = 'batch'; command = \"a\\nb\"; timeout = '1h30m'; resources.mem = '1536MB'");
    for text in [
        "\u{feff}name = 'job' \r\nkind = 'Batch'\r\ncommand = '''a\r\nb'''\r\ntimeout = '90mins'\r\nresources.mem = '1.5 GiB'",
        r#" {"name": "job", "kind": "BATCH", "command": "a\nb", "timeout": 5400, "resources": {"mem": 1536}}"#,
        &serde_json::to_string(&clean).unwrap(),
    ] {
        assert_eq!(Spec::parse(text).as_ref(), Ok(&clean), "{text}");
    }
}

#[test]
fn numbers_and_booleans_are_text_and_cpus_can_be_in_thousandths() {
    let written = spec("command = 'a'; env = { A = 8080, B = true, C = 3.10 }; resources.cpus = '500m'");
    assert_eq!(
        written,
        spec("command = 'a'; env = { A = '8080', B = 'true', C = '3.10' }; resources.cpus = 0.5")
    );
}

#[test]
fn likely_mistakes_get_a_warning() {
    let file = "files = [{ path = 'conf', template = '', on_change = 'SIGHUP' }]";
    for (lines, expected) in [
        (format!("command = 'serve'; {file}"), Some("goes to the shell")),
        (format!("command = 'cd a && exec serve'; {file}"), None),
        (format!("image = 'a'; {file}"), Some("not in the image's working directory")),
        ("args = ['serve', '${PORT_A}']; ports.a = 0".to_owned(), Some("stays literal")),
        ("args = ['sh', '-c', 'serve ${PORT_A}']; ports.a = 0".to_owned(), None),
        ("command = 'serve'; env.'cluster.name' = 'a'".to_owned(), Some("may drop 'cluster.name'")),
        ("args = ['serve']; env.'cluster.name' = 'a'".to_owned(), None),
    ] {
        let warnings = spec(&lines).warnings().join("\n");
        assert!(expected.map_or(warnings.is_empty(), |text| warnings.contains(text)), "{lines}: {warnings}");
    }
}

#[test]
fn daily_job_runs_once_on_the_days_when_clocks_change() {
    let job = spec(
        "command = 'a'; kind = 'scheduled'; schedule = { cron = '30 2 * * *', time_zone = 'Europe/Berlin' }",
    );
    let next = |time| job.schedule.as_ref().unwrap().next(time).unwrap();
    for (start, expected) in [
        (1_774_699_200, ["2026-03-29 03:00", "2026-03-30 02:30"]),
        (1_792_843_200, ["2026-10-25 02:30", "2026-10-26 02:30"]),
    ] {
        assert_eq!(
            [next(start), next(next(start))].map(|time| format_time(time, &job)[..16].to_owned()),
            expected
        );
    }
}

#[test]
fn plan_and_status_show_no_secret() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("command = 'a'; secrets.KEY.value = 'hidden1'; uris = ['https://me:hidden@host/a']");
    let plan = harness
        .scheduler
        .plan(&spec("command = 'a'; count = 3; secrets.KEY.value = 'hidden2'"), Volumes::MustStay, &|_| true)
        .unwrap();
    assert_eq!(
        Vec::from_iter(plan.differences.iter().map(|it| &it.field)),
        ["count", "secrets.KEY.value", "uris[0]"]
    );
    assert_eq!((plan.start, plan.replace, plan.stop), (2, 1, 0));
    assert!(!format!("{plan:?} {:?}", harness.status()).contains("hidden"));
}

const WITH_SECRETS: &str = "edition = 2; command = 'a'; keep_count = true; priority = 7; update.stop_first = true; \
    secrets.KEY.value = 'hidden1'; uris = ['https://me:hidden2@host/a', 'https://host/b?token=hidden3', 'https://host/b?token=hidden4']; \
    ports.http = 0; health = { port = 'http', path = '/', headers = { Authorization = 'hidden5' } }";

fn read_spec(harness: &Harness) -> Spec {
    Spec::parse(&serde_json::to_string(&harness.status().spec).unwrap()).unwrap()
}

#[test]
fn spec_that_is_read_and_applied_again_loses_nothing() {
    let mut harness = Harness::new(&["a"]);
    harness.apply(WITH_SECRETS).run(30);
    harness.fail_over(0).run(5);
    let file = |harness: &Harness| harness.scheduler.definition("job", None, &|_| true).unwrap();
    let before = file(&harness);
    assert!(before.file.contains("edition = 2") && before.file.contains("keep_count = true"), "{before:?}");

    harness.change(Change::apply(read_spec(&harness))).run(30);
    assert_eq!(file(&harness), before);
    let plan = harness.scheduler.plan(&spec(WITH_SECRETS), Volumes::MustStay, &|_| true).unwrap();
    assert_eq!(plan.differences, []);

    let edited = Spec { command: Some("b".to_owned()), ..read_spec(&harness) };
    harness.change(Change::apply(edited)).run(60);
    let plan = harness.scheduler.plan(&spec(WITH_SECRETS), Volumes::MustStay, &|_| true).unwrap();
    assert_eq!(Vec::from_iter(plan.differences.iter().map(|it| &it.field)), ["command"]);
}

#[test]
fn change_that_affects_no_task_is_stored() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("command = 'a'").run(300);
    harness.apply("edition = 2; command = 'a'; keep_count = true").run(1);
    harness.fail_over(0).run(30);
    let stored = harness.status().spec;
    assert!(stored.keep_count);
    assert_eq!(stored.edition, Edition::Second);
    assert_eq!(harness.launches().len(), 1);
}

#[test]
fn mask_that_stands_for_no_secret_is_refused() {
    let mut harness = Harness::new(&["a"]);
    harness.apply(WITH_SECRETS).run(30);
    for (name, lines, field) in [
        ("other", "secrets.KEY.value = '***'", "secrets.KEY.value"),
        ("job", "secrets.OTHER.value = '***'", "secrets.OTHER.value"),
        ("job", "uris = ['https://***@elsewhere/a']", "uris[0]"),
        ("job", "uris = ['https://host/b?token=***']", "uris[0]"),
        ("job", "uris = ['https://host/c?token=***']", "uris[0]"),
        (
            "job",
            "ports.http = 0; readiness = { port = 'http', path = '/', headers = { Authorization = '***' } }",
            "readiness.headers.Authorization",
        ),
    ] {
        let refusal = harness.refusal(name, &format!("command = 'a'; {lines}")).to_string();
        assert!(refusal.starts_with(&format!("{field}: is masked")), "{refusal}");
    }
    harness.apply("command = 'a'; uris = ['https://host/***']; env.STARS = '***'");
}

#[test]
fn change_requires_permission_for_the_old_and_the_new_definition() {
    let mut harness = Harness::new(&["a"]);
    let deny = |harness: &mut Harness, change| {
        let outcome =
            harness.scheduler.change("job", change, &|it| it.user.as_deref() != Some("root"), harness.now());
        let error = outcome.unwrap_err();
        assert!(matches!(error, Error::Forbidden { .. }));
        assert_eq!(error.to_string(), "not authorized to manage a stored version of job 'job'");
    };
    harness.apply("command = 'a'; user = 'root'").run(12);
    deny(&mut harness, Change::apply(spec("command = 'a'")));
    deny(&mut harness, Change::Stop { purge: false });
    harness.apply("command = 'a'").run(12);
    deny(&mut harness, Change::Rollback { version: None, volumes: Volumes::MustStay });
}

#[test]
fn day_fields_follow_crontab() {
    // 2026-03-01 is a Sunday.
    const MARCH_FIRST: i64 = 1_772_323_200;
    for (cron, expected) in [
        ("0 0 */2 * MON", ["03-09", "03-23", "04-13"]),
        ("0 0 0 */2 * MON", ["03-09", "03-23", "04-13"]),
        ("0 0 13 * */5", ["03-13", "09-13", "11-13"]),
        ("0 0 1-31/2 * MON", ["03-02", "03-03", "03-05"]),
        ("0 0 * * MON", ["03-02", "03-09", "03-16"]),
        ("0 0 4 * *", ["03-04", "04-04", "05-04"]),
    ] {
        let job = spec(&format!("command = 'a'; kind = 'scheduled'; schedule.cron = '{cron}'"));
        let times = job.schedule.as_ref().unwrap().upcoming(MARCH_FIRST).take(3);
        let days: Vec<_> = times.map(|time| format_time(time, &job)[5..10].to_owned()).collect();
        assert_eq!(days, expected, "{cron}");
    }
}

#[test]
fn nesting_is_limited_in_every_form() {
    let key = "a.".repeat(20);
    let product = format!("{}{}", format!("{key}a = {{").repeat(70), "}".repeat(70));
    let header = format!("[{key}a]\n{key}a = 1");
    let json = format!("{}1{}", r#"{"a":"#.repeat(33), "}".repeat(33));
    for text in [product, header, json, format!("a = {}", "[".repeat(100_000))] {
        assert!(Spec::parse(&text).unwrap_err().problem.contains("at most 32 levels"), "{}", &text[..40]);
    }
    assert!(mesos_job_api::spec::document(&format!("{}a = 1.5", "a.".repeat(31))).is_ok());
}

#[test]
fn mode_is_octal_however_it_is_written() {
    for mode in ["600", "0o600", "'0600'"] {
        let file = &spec(&format!("command = 'a'; files = [{{ path = 'a', template = '', mode = {mode} }}]"))
            .files[0];
        assert_eq!(file.mode.unwrap().0, 0o600);
    }
}

#[test]
fn script_in_an_argument_has_the_same_line_endings_in_a_windows_file() {
    let text = "name = 'a'\nargs = ['sh', '''\none\ntwo''']\n";
    assert_eq!(Spec::parse(&text.replace('\n', "\r\n")).unwrap(), Spec::parse(text).unwrap());
}

#[test]
fn interval_has_fixed_times() {
    let schedule = spec("command = 'a'; kind = 'scheduled'; schedule.every = '90m'").schedule.unwrap();
    assert_eq!(Vec::from_iter(schedule.upcoming(5400).take(2)), [10_800, 16_200]);
}

#[test]
fn template_that_depends_on_an_unknown_value_gets_only_a_warning() {
    let lines = "kind = 'batch'; manual = true; command = 'a'; parameters.A.required = true";
    let warnings =
        |template| spec(&format!("{lines}; files = [{{ path = 'a', template = '{template}' }}]")).warnings();
    assert_eq!(warnings("{{ env.A | int + env.A | int }}"), [""; 0]);
    assert!(warnings("{{ [1][env.A | int] }}")[0].contains("could not be checked"));
}

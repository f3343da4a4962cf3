use super::*;
use crate::messages::{OWN_INSTANCES, ServiceTask};

fn inputs() -> Inputs {
    let task = |instance: u32, host: &str| ServiceTask {
        instance,
        task_id: format!("my-app.{instance}.7"),
        host: host.to_owned(),
        ports: [("http".to_owned(), 31000 + instance as u16)].into(),
    };
    let service = Service { tasks: vec![task(0, "10.0.0.1"), task(1, "fd00::2")], ..Service::default() };
    Inputs {
        env: [("TEXT".to_owned(), "{{ secrets.KEY }} <&>".to_owned())].into(),
        secrets: [("KEY".to_owned(), "a\"b@c".to_owned())].into(),
        services: [("my-app".to_owned(), service.clone()), (OWN_INSTANCES.to_owned(), service)].into(),
    }
}

fn render(source: &str) -> Result<String, Error> {
    Ok(String::from_utf8(Template::parse(source)?.render(&inputs())?).unwrap())
}

fn try_out(source: &str) -> Result<Trial, Error> {
    let mut env = inputs().env;
    env.insert("MODE".to_owned(), "1".to_owned());
    let secrets = inputs().secrets.into_keys().collect();
    let sample = Sample { env, unknown: ["MODE".to_owned()].into(), secrets, count: Some(2) };
    Template::parse(source)?.try_out(&sample, &mut TrialBudget::default())
}

#[test]
fn trial_refuses_only_what_fails_for_every_real_task() {
    let is_inconclusive = |source| matches!(try_out(source), Ok(Trial::Inconclusive(_)));
    assert!(is_inconclusive("{% if env.MODE == 'fast' %}{% set n = 1 %}{% endif %}{{ n }}"));
    assert!(is_inconclusive("{{ ['a'][secrets.KEY | int] }}"));
    assert_eq!(try_out("{{ endpoints('my-app', 'http')[6] }}"), Ok(Trial::Passed));
    assert!(try_out("{{ env.MODE }} {{ secrets.KEY | tojson }} {{ env.TEXT | int }}").is_err());
    assert!(try_out("{{ instances('http')[2] }}").is_err());
}

#[test]
fn syntax_that_an_older_agent_rejects_is_recognized() {
    for source in
        ["{{ instances('a') }}", "{{ env.A | int + env.B | int }}", "{{ env.A | default('x', true) }}"]
    {
        assert!(Template::has_newer_syntax(source), "{source}");
    }
    assert!(!Template::has_newer_syntax("{% set instances = env.A | default(1) %}{{ instances + 1 }}"));
}

#[test]
fn templates_render_variables_secrets_and_endpoints() {
    for (source, expected) in [
        ("{{ env.TEXT }}\n", "{{ secrets.KEY }} <&>\n"),
        ("{{ secrets.KEY | tojson }} {{ secrets['KEY'] | urlencode | upper }}", "\"a\\\"b@c\" A%22B%40C"),
        ("{{ env.NONE | default('x') }}{% if env.NONE is defined %}y{% endif %}", "x"),
        (r#"{{ endpoints("my-app", "http") | join(",") }}"#, "10.0.0.1:31000,[fd00::2]:31001"),
        (r#"{{ endpoints("my-app", "http") | tojson }}"#, r#"["10.0.0.1:31000", "[fd00::2]:31001"]"#),
        (
            r#"{% set all = endpoints("my-app", "http") %}{{ all | length }} {{ (all | first).port }}"#,
            "2 31000",
        ),
        (
            "a\n  {% for it in endpoints('my-app', 'http') %}\n  s{{ it.instance + 1 }} {{ it.host }}\n  {% endfor %}\nb\n",
            "a\n  s1 10.0.0.1\n  s2 fd00::2\nb\n",
        ),
        ("{% for it in endpoints('gone', 'http') %}x{% else %}none{% endfor %}", "none"),
        ("{{ instances('http') | join(' ') }}", "10.0.0.1:31000 [fd00::2]:31001"),
        ("{{ '2' | int + env.TEXT | length + 1 }} {{ '' | default('x', true) }}", "24 x"),
        ("{% raw %}{{ x }}{% endraw %}", "{{ x }}"),
    ] {
        assert_eq!(render(source).as_deref(), Ok(expected), "{source}");
        assert_eq!(try_out(source), Ok(Trial::Passed), "{source}");
    }
}

#[test]
fn dependencies_include_branches_that_are_not_taken() {
    let template = Template::parse("\n{% if false %}{{ endpoints('db', 'sql') }}{% endif %}").unwrap();
    assert_eq!(template.dependencies(), [Dependency { job: "db".into(), port: "sql".into(), line: 2 }]);
    assert!(!template.uses_secrets());
}

#[test]
fn errors_name_the_line_and_the_problem() {
    for (source, expected) in [
        ("{{ env.TEXT", "syntax error"),
        ("{{ TEXT }}", "'TEXT' is undefined"),
        ("{% if false %}{{ secrets.OTHER }}{% endif %}", "'OTHER' is not in 'secrets'"),
        ("{{ env.TEXT | title }}", "unknown filter 'title'"),
        ("{% for it in endpoints('a', 'b') %}{{ it.adress }}{% endfor %}", "a value is undefined"),
        ("{{ endpoints(env.TEXT, 'b') }}", "two quoted names"),
        ("{% set f = endpoints %}", "'endpoints' is undefined"),
        ("{% include '/etc/passwd' %}", "'include' is not supported"),
        ("{{ range(10) }}", "the only function"),
        ("{{ 'x' * 100000000 }}", "not supported"),
        ("{% set a = env.TEXT ~ env.TEXT %}", "not supported"),
        ("{% set a = env.TEXT + env.TEXT %}", "must be a number"),
        ("{% set a = [env, env] %}", "only strings and numbers"),
        ("{% set a %}x{% endset %}", "'endset' is not supported"),
    ] {
        let error = try_out(&format!("first\n{source}")).unwrap_err();
        assert_eq!(error.line, 2, "{source}: {error}");
        assert!(error.problem.contains(expected), "{source}: {error}");
    }
}

#[test]
fn size_time_and_nesting_are_limited() {
    let loops = |depth, body: &str| {
        format!("{}{body}{}", "{% for a in 'abcdefghij' %}".repeat(depth), "{% endfor %}".repeat(depth))
    };
    for (source, expected) in [
        ("x".repeat(TEMPLATE_BYTES_MAX + 1), "at most 65536 bytes"),
        (loops(33, ""), "can be nested"),
        (format!("{{% if 1 %}}{}{{% endif %}}", "{% elif 1 %}".repeat(5000)), "can be nested"),
        ("{% set a %}".repeat(5000), "recursion"),
        (format!("{{{{ 1{} }}}}", "+1".repeat(30_000)), "a tag has at most"),
    ] {
        let error = try_out(&source).unwrap_err();
        assert!(error.problem.contains(expected), "{expected}: {error}");
    }
    assert!(matches!(try_out(&loops(30, "")), Ok(Trial::Inconclusive(_))));
    for (source, expected) in [
        (loops(30, ""), "too many steps"),
        (loops(3, &"x".repeat(10_000)), "the file exceeds"),
        (format!("{{% set a = '\"' %}}{}", "{% set a = a | tojson %}".repeat(60)), "too much text"),
    ] {
        let error = Template::parse(&source).unwrap().render(&Inputs::default()).unwrap_err();
        assert!(error.problem.contains(expected), "{expected}: {error}");
    }
    let deepest = loops(1, &format!("{{{{ {}1{} }}}}", "(".repeat(31), ")".repeat(31)));
    assert_eq!(
        try_out(&format!("{}{deepest}{}", "{% if 1 %}".repeat(31), "{% endif %}".repeat(31))),
        Ok(Trial::Passed)
    );
}

#[test]
fn variable_can_be_used_as_a_number() {
    let inputs = Inputs { env: [("ID".to_owned(), "2".to_owned())].into(), ..Inputs::default() };
    let template = Template::parse("{{ env.ID | int + 1 }}").unwrap();
    assert_eq!(template.render(&inputs).unwrap(), b"3");
}

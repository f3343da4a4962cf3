//! The questions of the person on call, in a browser and with commands, on separate daemons.

use serde_json::Value;

use super::fixture::{Node, Secure};
use super::logins::Provider;
use crate::harness::{Browser, finish, until};

const MARKUP: &str = "<img src=x onerror=alert(1)>";
const QUICK: &str = "update = { healthy_for = 0, drain_delay = 0, max_failures = 1 }";

struct Console {
    server: Node,
    secure: Secure,
}

impl Console {
    fn start(provider: &Provider) -> Option<Self> {
        let mut secure = Secure::init("--master 127.0.0.1 --agent 127.0.0.1 --agent 127.0.0.2")?;
        secure.succeed("security add-principal framework jobs --job-server --host 127.0.0.1", &[]);
        secure.succeed("security add-team web --user daemon --member ann --member oidc-group:dev", &[]);
        secure.succeed("security add-team zebra --user games --member zoltan", &[]);
        secure.add_master("127.0.0.1", &provider.flags().each_ref().map(String::as_str));
        let master = secure.masters[0].address.clone();
        for ip in ["127.0.0.1", "127.0.0.2"] {
            secure.add_agent(ip, &master, &["--hostname", ip]);
        }
        secure.until_agents(2);
        let server = secure.node("job serve", "127.0.0.1", &["--master", &master]);
        let console = Self { server, secure };
        until("the job server", || console.try_run("ann", "job list").ok());
        Some(console)
    }

    fn try_run(&self, member: &str, words: &str) -> Result<String, String> {
        let done =
            finish(self.secure.command_of(member, words, &[]).env("MESOS_JOB_SERVER", &self.server.address));
        if done.code == Some(0) { Ok(done.stdout) } else { Err(done.stdout + &done.stderr) }
    }

    #[track_caller]
    fn run(&self, member: &str, words: &str) -> String {
        self.try_run(member, words).unwrap()
    }

    fn apply(&self, member: &str, name: &str, lines: &[&str]) -> Result<String, String> {
        self.secure.scratch.file("job.toml", &format!("name = '{name}'\n{QUICK}\n{}", lines.join("\n")));
        self.try_run(member, "job apply job.toml")
    }

    /// A healthy service with two versions, and three jobs that fail in different ways.
    fn create_jobs(&self) {
        let shop = |greeting: &str| {
            let command = format!(
                "command = 'echo \"{greeting}\"; echo complaint >&2; while echo tick $((i+=1)); do sleep 1; done'"
            );
            let lines = [
                &command,
                "count = 2",
                "resources.mem = 64",
                "placement.spread = 'hostname'",
                "secrets.KEY = { value = 'hunter2' }",
            ];
            self.apply("ann", "shop", &lines).unwrap();
        };
        shop("hello");
        shop(MARKUP);
        let init = "init = [{ name = 'migrate', command = 'echo table users is locked >&2; exit 3' }]";
        self.apply("ann", "api", &["command = 'exec sleep 1000'", init]).unwrap_err();
        self.apply(
            "ann",
            "hog",
            &["command = 'head -c 300m /dev/zero | tail'", "resources.mem = 32", "health.command = 'false'"],
        )
        .unwrap_err();
        self.apply("zoltan", "zebra-job", &["command = 'exit 7'", "health.command = 'false'"]).unwrap_err();
    }

    fn url(&self) -> String {
        format!("https://{}/", self.secure.masters[0].address)
    }
}

fn answer_in_browser(browser: &Browser, who: &str, sees_others: bool) {
    browser.shows("Needs attention");
    browser.shows("Init step 'migrate'");
    browser.shows("Memory limit exceeded");
    let overview = browser.text();
    assert_eq!(overview.contains("zebra-job"), sees_others, "{overview}");
    assert!(!overview.contains("MEMORY STATISTICS") && !overview.contains("disconnected"), "{overview}");
    browser.shows("live");
    browser.save_screenshot(&format!("console-{who}-overview"));

    browser.click("api");
    browser.shows("What is wrong");
    browser.until("return document.querySelector('.why pre')?.innerText.includes('table users is locked')");
    browser.shows("version 1 on 127.0.0.");
    browser.save_screenshot(&format!("console-{who}-broken"));
    browser.click("stderr");
    browser.until("return document.querySelector('pre.tall')?.innerText.includes('table users is locked')");

    browser.click("Jobs");
    browser.until("return /shop.*MiB \\/ 128 MiB/s.test(document.querySelector('tbody')?.innerText)");
    browser.save_screenshot(&format!("console-{who}-jobs"));
    browser.click("shop");
    browser.shows("of 128 MiB requested, limit");
    browser.until("return document.querySelector('.uses .chart .line') !== null");
    for text in ["shop.0.", "shop.1."] {
        browser.until(&format!(
            "return /{text}\\d+ stderr \\| complaint/.test(document.querySelector('[role=log]').innerText)"
        ));
    }
    let ticks = || browser.text().matches("| tick").count();
    let before = ticks();
    until("more output", || (ticks() > before).then_some(()));
    browser.shows("an update or restart replaces it (requested by ann)");
    browser.shows(" by ann");
    browser.shows(&format!("+ command = echo \"{MARKUP}\""));
    browser.click("Job file of version 2");
    browser.shows("KEY = { value = { masked = true } }");
    assert!(!browser.text().contains("hunter2"));
    browser.save_screenshot(&format!("console-{who}-job"));

    browser.click("Agents");
    browser
        .until("const button = document.querySelectorAll('tbody button')[1]; button?.click(); return button");
    browser.shows("Drain 127.0.0.2?");
    browser
        .shows("shop: 1 task is moved first, once other agents have room. Healthy on other agents: 1 of 2.");
    assert_eq!(browser.run("return document.querySelector('[name=migrate]').checked"), true);
    browser.save_screenshot(&format!("console-{who}-drain"));
}

fn answer_with_commands(console: &Console, member: &str) {
    let problems = console.run(member, "problems");
    assert!(problems.contains("api") && problems.contains("Memory limit exceeded"), "{problems}");
    assert_eq!(problems.contains("zebra-job"), member == "admin", "{problems}");
    let why = console.run(member, "explain job api");
    assert!(why.contains("placed") && why.contains("\n  table users is locked\n"), "{why}");
    let used: Value = serde_json::from_str(&console.run(member, "job top --json")).unwrap();
    // The job that exceeds its limit is listed only while it runs.
    let shop = used.as_array().unwrap().iter().find(|job| job["name"] == "shop");
    assert_eq!(shop.map(|shop| &shop["requested_bytes"]), Some(&(128 << 20).into()), "{used}");
    assert!(used[0]["used_bytes"].as_u64() > Some(0), "{used}");
    let output = console.run(member, "job logs shop --all --tail 2");
    assert_eq!(output.matches(" stderr | complaint\n").count(), 2, "{output}");
    assert!((2..=4).contains(&output.matches(" stdout | tick").count()), "{output}");
    let effect = console.run(member, "maintenance drain 127.0.0.2 --dry-run");
    assert!(effect.contains("shop") && effect.contains("1/2"), "{effect}");
}

#[test]
fn administrator_and_member_get_their_answers() {
    let provider = Provider::start();
    let Some((console, browser)) = Console::start(&provider).zip(Browser::start()) else { return };
    console.create_jobs();
    answer_with_commands(&console, "admin");
    answer_with_commands(&console, "ann");

    // The provider's user is in the team through a group.
    browser.set_viewport(1280, 1500, "dark");
    browser.open(&console.url());
    browser.click_starting_with("Log in at");
    browser.shows("oidc:Zoë B");
    browser.shows("allocated to your tasks");
    answer_in_browser(&browser, "member", false);
    browser.click("Cancel");
    for page in ["Tasks", "Frameworks", "Roles", "Offers", "Storage", "Maintenance", "Events", "Master"] {
        browser.click(page);
        browser.until(&format!("return document.title.startsWith('{page}') && !document.querySelector('.loading')?.checkVisibility()"));
        assert_eq!(browser.run("return document.querySelector('.problem')?.innerText ?? ''"), "", "{page}");
    }
    assert_eq!(browser.console_errors(), [""; 0]);
    browser.click("Jobs");
    browser.click("hog");
    browser.click("Stop…");
    browser.click("Stop");
    browser.shows("stopped");
    assert!(console.server.daemon.log().contains("oidc:Zoë B"));
    console.try_run("ann", "job restart hog").unwrap_err();
    browser.click("Log out");
    browser.shows("Use a password");

    browser.set_viewport(1366, 800, "light");
    browser.send_password("admin", &console.secure.read("security/operators/admin/secret"));
    browser.click("Use a password or certificate");
    browser.click("Overview");
    answer_in_browser(&browser, "admin", true);
    browser.click("Drain");
    browser.shows("127.0.0.2 is draining");
    let events = console.run("ann", "explain job shop");
    assert!(events.contains("it moves to another agent") && !events.contains("was drained"), "{events}");

    let Console { mut server, mut secure } = console;
    browser.click("Overview");
    // The name is also on the previous page, and in other parts of this one.
    browser.until("return document.querySelector('.needs-attention')?.innerText.includes('zebra-job')");
    server.daemon.kill();
    secure.agents[0].daemon.kill();
    browser.shows("is not responding");
    browser.shows("outdated");
    browser.shows("Agent 127.0.0.1");
    browser.save_screenshot("console-outage");
    browser.click("Roles");
    browser.shows("Guarantee");
    secure.masters[0].daemon.kill();
    browser.shows("The data on this page is outdated");
    browser.shows("zebra");
}

//! A headless browser driven through WebDriver.

use std::path::Path;
use std::process::Command;

use mesos_testing::free_port;
use serde_json::{Value, json};

use super::daemon::Daemon;
use super::http::Connection;
use super::scratch::Scratch;
use super::wait::until;

const BROWSER: &str = "/usr/bin/chromium";
const DRIVER: &str = "/usr/bin/chromedriver";

/// Flags that speed up Chromium and disable its background traffic. Its sandbox is unavailable on test
/// machines.
const ARGUMENTS: [&str; 12] = [
    "--headless",
    "--no-sandbox",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--disable-quic",
    "--disable-extensions",
    "--disable-sync",
    "--disable-component-update",
    "--disable-background-networking",
    "--no-first-run",
    "--hide-scrollbars",
    "--force-device-scale-factor=1",
];

/// A browser with one window.
pub(crate) struct Browser {
    _driver: Daemon,
    address: String,
    session: String,
    _scratch: Scratch,
}

impl Browser {
    /// Starts the browser, or reports a skip and returns `None` if it is not installed.
    pub(crate) fn start() -> Option<Self> {
        if !Path::new(BROWSER).exists() || !Path::new(DRIVER).exists() {
            super::skip("/usr/bin/chromium or its driver is missing");
            return None;
        }
        let scratch = Scratch::new();
        let port = free_port();
        let mut command = Command::new(DRIVER);
        command.arg(format!("--port={port}")).env("TMPDIR", scratch.temporary()).env("HOME", scratch.path());
        let driver = Daemon::spawn(&scratch, "chromedriver", command);
        let address = format!("127.0.0.1:{port}");
        until("the driver to listen", || std::net::TcpStream::connect(&address).ok());
        let mut arguments: Vec<String> = ARGUMENTS.map(str::to_owned).to_vec();
        arguments.push(format!("--user-data-dir={}", scratch.join("profile")));
        let options = json!({ "binary": BROWSER, "args": arguments });
        let wanted = json!({ "acceptInsecureCerts": true, "goog:chromeOptions": options, "goog:loggingPrefs": { "browser": "ALL" } });
        let session =
            ask(&address, "POST", "/session", &json!({ "capabilities": { "alwaysMatch": wanted } }));
        let session = session["sessionId"].as_str().expect("a session").to_owned();
        Some(Self { _driver: driver, address, session, _scratch: scratch })
    }

    #[track_caller]
    fn command(&self, method: &str, path: &str, content: &Value) -> Value {
        ask(&self.address, method, &format!("/session/{}{path}", self.session), content)
    }

    /// Opens a page.
    #[track_caller]
    pub(crate) fn open(&self, url: &str) {
        self.command("POST", "/url", &json!({ "url": url }));
    }

    /// Runs a script and returns its result.
    #[track_caller]
    pub(crate) fn run(&self, script: &str) -> Value {
        self.command("POST", "/execute/sync", &json!({ "script": script, "args": [] }))
    }

    /// Waits until a script returns a truthy value.
    #[track_caller]
    pub(crate) fn until(&self, script: &str) -> Value {
        until(script, || {
            let value = self.run(script);
            let is_true =
                !matches!(value, Value::Null | Value::Bool(false)) && value != json!("") && value != json!(0);
            is_true.then_some(value)
        })
    }

    /// Returns the text that is visible on the page.
    #[track_caller]
    pub(crate) fn text(&self) -> String {
        self.run("return document.body.innerText").as_str().unwrap_or_default().to_owned()
    }

    /// Waits until a text is visible.
    #[track_caller]
    pub(crate) fn shows(&self, text: &str) {
        let began = std::time::Instant::now();
        until(text, || {
            let page = self.text();
            assert!(began.elapsed() < super::TIMEOUT / 2, "the page does not show {text:?}:\n{page}");
            page.find(text)
        });
    }

    /// Clicks the first visible link or button whose first line is this text. An open dialog hides the others.
    #[track_caller]
    pub(crate) fn click(&self, text: &str) {
        self.click_first(&format!("it.innerText.split('\\n')[0] === {}", json!(text)));
    }

    #[track_caller]
    pub(crate) fn click_starting_with(&self, text: &str) {
        self.click_first(&format!("it.innerText.startsWith({})", json!(text)));
    }

    #[track_caller]
    fn click_first(&self, condition: &str) {
        self.until(&format!(
            "const all = (document.querySelector('dialog[open]') ?? document).querySelectorAll('a, button, summary');
             const found = [...all].find((it) => it.checkVisibility() && {condition});
             found?.click();
             return found !== undefined"
        ));
    }

    /// Sends a password with each request, as a browser does once its user has entered it.
    pub(crate) fn send_password(&self, principal: &str, secret: &str) {
        let value = libprocess::http::basic_authorization(principal, secret);
        let headers = json!({ "headers": { "Authorization": value.to_str().expect("ASCII") } });
        for (cmd, params) in [("Network.enable", json!({})), ("Network.setExtraHTTPHeaders", headers)] {
            self.command("POST", "/goog/cdp/execute", &json!({ "cmd": cmd, "params": params }));
        }
    }

    /// Presses keys.
    #[track_caller]
    pub(crate) fn keys(&self, keys: &str) {
        let actions = keys.chars().flat_map(|key| {
            [
                json!({ "type": "keyDown", "value": key.to_string() }),
                json!({ "type": "keyUp", "value": key.to_string() }),
            ]
        });
        let actions: Vec<Value> = actions.collect();
        self.command(
            "POST",
            "/actions",
            &json!({ "actions": [{ "type": "key", "id": "keys", "actions": actions }] }),
        );
    }

    /// Sets the viewport size and the light or dark color scheme.
    #[track_caller]
    pub(crate) fn set_viewport(&self, width: u32, height: u32, colours: &str) {
        let chrome = |cmd: &str, params: Value| {
            self.command("POST", "/goog/cdp/execute", &json!({ "cmd": cmd, "params": params }));
        };
        chrome(
            "Emulation.setDeviceMetricsOverride",
            json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 600 }),
        );
        let feature = json!({ "name": "prefers-color-scheme", "value": colours });
        chrome("Emulation.setEmulatedMedia", json!({ "features": [feature] }));
    }

    /// Saves a screenshot as `NAME.png` in the directory `MESOS_TEST_SCREENSHOTS`, if that is set.
    #[track_caller]
    pub(crate) fn save_screenshot(&self, name: &str) {
        use base64::Engine as _;
        let Some(directory) = std::env::var_os("MESOS_TEST_SCREENSHOTS") else { return };
        std::fs::create_dir_all(&directory).expect("a screenshot directory");
        let path = Path::new(&directory).join(format!("{name}.png"));
        let image = self.command("GET", "/screenshot", &Value::Null);
        let image = base64::engine::general_purpose::STANDARD.decode(image.as_str().unwrap_or_default());
        std::fs::write(path, image.expect("the screenshot is not base64"))
            .expect("failed to write the screenshot");
    }

    /// Returns the browser errors logged since the last call, such as script errors and blocked loads.
    #[track_caller]
    pub(crate) fn console_errors(&self) -> Vec<String> {
        let log = self.command("POST", "/se/log", &json!({ "type": "browser" }));
        let entries = log.as_array().into_iter().flatten().filter(|entry| entry["level"] == "SEVERE");
        entries.map(|entry| entry["message"].as_str().unwrap_or_default().to_owned()).collect()
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // Deleting the session closes the browser. After a panic, dropping the scratch directory kills it.
        if !std::thread::panicking() {
            self.command("DELETE", "", &Value::Null);
        }
    }
}

#[track_caller]
fn ask(address: &str, method: &str, path: &str, content: &Value) -> Value {
    let body = if content.is_null() { String::new() } else { content.to_string() };
    let length = body.len();
    let head = format!("{method} {path} HTTP/1.1\r\nHost: {address}\r\nContent-Length: {length}\r\n\r\n");
    let mut connection = Connection::open(address);
    connection.send(format!("{head}{body}").as_bytes());
    let response = connection.response().unwrap_or_else(|| panic!("no response to {method} {path}"));
    assert_eq!(response.status, 200, "{path} {content}: {}", response.text());
    response.json()["value"].clone()
}

//! `mesos log-levels`.

use anyhow::Context as _;
use libprocess::http::Method;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;

use crate::api::Api;
use crate::args::LogLevels;
use crate::output::{line, plain, print, table};

const PATH: &str = "/log-levels";

pub(super) async fn log_levels(args: LogLevels) -> anyhow::Result<()> {
    let master = &args.list.master;
    let daemon = match args.agent {
        Some(address) => {
            Api::new("agent", " (--agent)", address, master.timeout).with_credentials(&master.login)
        }
        None => Api::master(master).await?,
    };
    for (module, level) in &args.levels {
        let [module, level] = [module, level].map(|text| utf8_percent_encode(text, NON_ALPHANUMERIC));
        let path = format!("{PATH}?module={module}&level={level}&duration={}ms", args.lasts.as_millis());
        daemon.endpoint(Method::POST, &path).await?;
    }
    let response = daemon.endpoint(Method::GET, PATH).await?;
    if args.list.json {
        return line(&response);
    }
    let response: Value =
        serde_json::from_slice(&response).with_context(|| format!("{PATH} returned invalid JSON"))?;
    let modules = response["modules"].as_object().into_iter().flatten();
    let rows: Vec<_> =
        modules.map(|(module, level)| [plain(module), plain(level.as_str().unwrap_or_default())]).collect();
    print(table(["MODULE", "LEVEL"], &rows).as_bytes())
}

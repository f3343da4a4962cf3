//! `mesos security can`.

use anyhow::{Context, Error, Result, bail};
use mesos_access::Decision;
use mesos_auth::Role;
use mesos_daemon::access::read_acls;
use serde_json::json;

use super::check::examine_as;
use crate::api::Api;
use crate::args::security::Can;
use crate::output::line;

/// Prints the decision with its reasons, and returns whether the action is allowed.
pub(super) async fn can(args: &Can) -> Result<bool> {
    if let Some(rule) = args.action.rules().iter().find(|rule| rule.names_objects() && args.object.is_none())
    {
        bail!("{} requires an OBJECT, which is matched against its '{}'", rule.field, rule.objects);
    }
    let acls = match &args.acls {
        Some(path) => read_acls(path).map_err(Error::msg)?,
        None => {
            let leader = Api::master(&args.list.master).await?.leader().await?;
            examine_as(Role::Master, &leader)
                .await?
                .acls()
                .context("the master does not report its ACLs: use --acls")?
        }
    };
    let decisions = acls.explain(&args.subject, args.action, args.object.as_deref());
    let allowed = decisions.iter().all(|decision| decision.allowed);
    let mut reasons: Vec<_> = decisions.iter().map(reason).collect();
    if reasons.is_empty() {
        reasons.push("this list is omitted, and then allows everything".to_owned());
    }
    if let Some(rule) = args.action.alternative_rule().filter(|rule| !allowed && acls.has_entries(rule)) {
        reasons.push(format!("{} can still allow it, by its '{}'", rule.field, rule.objects));
    }
    match args.list.json {
        true => line(&json!({ "allowed": allowed, "reasons": reasons }).to_string())?,
        false => line(&format!("{}: {}", if allowed { "allowed" } else { "denied" }, reasons.join("; ")))?,
    }
    Ok(allowed)
}

fn reason(&Decision { list, entry, allowed }: &Decision) -> String {
    match entry {
        Some(index) if allowed => format!("{list}[{index}] is the first match"),
        Some(index) => format!("{list}[{index}] is the first match, and has the type NONE"),
        None => format!("no entry of {list} matches, and 'permissive' is {allowed}"),
    }
}

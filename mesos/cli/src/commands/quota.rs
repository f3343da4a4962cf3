//! `mesos quota`.

use std::collections::BTreeSet;

use mesos_api::ContentType;
use mesos_api::ext::v1::call::UpdateQuota;
use mesos_api::ext::v1::{Amount, Call, QuotaConfig};

use crate::api::Api;
use crate::args::{Amounts, List, RemoveQuota, SetQuota};
use crate::commands::agent_name::agents;
use crate::output::{self, Style, amounts, note, plain, table};

pub(super) async fn list(args: &List) -> anyhow::Result<Vec<u8>> {
    text(&Api::master(&args.master).await?, args.json, |_| true).await
}

pub(super) async fn set(args: SetQuota) -> anyhow::Result<()> {
    let named = |all: &Option<Amounts>| -> Vec<Amount> {
        all.iter().flatten().map(|(name, value)| Amount { name: name.clone(), value: *value }).collect()
    };
    let config = |role: &String| QuotaConfig {
        role: role.clone(),
        guarantees: named(&args.guarantee),
        limits: named(&args.limit),
        ..QuotaConfig::default()
    };
    let api = Api::master(&args.list.master).await?;
    let new: Vec<_> = args.roles.iter().map(config).collect();
    // The principal may be allowed to set quotas but not to read them or the agents.
    let removed = removed_amounts(&configs(&api).await.unwrap_or_default(), &new);
    update(&api, new.clone(), args.force).await?;
    let agents = agents(&api).await.unwrap_or_default();
    let is_unknown = |name: &&str| {
        !agents.is_empty()
            && !agents.iter().flat_map(|agent| &agent.total_resources).any(|it| it.name == *name)
    };
    let named = new.iter().flat_map(|config| config.guarantees.iter().chain(&config.limits));
    let unknown: BTreeSet<_> =
        named.filter(|it| it.value > 0.0).map(|it| it.name.as_str()).filter(is_unknown).collect();
    let unknown = unknown.into_iter().map(|name| format!("no agent has a resource named '{}'", plain(name)));
    removed.into_iter().chain(unknown).for_each(|warning| note(&format!("warning: {warning}")));
    output::print(&text(&api, args.list.json, |role| args.roles.iter().any(|set| set == role)).await?)
}

/// Describes the limits and guarantees that the new quotas omit, and therefore remove.
fn removed_amounts(old: &[QuotaConfig], new: &[QuotaConfig]) -> Vec<String> {
    let mut warnings = Vec::new();
    for new in new {
        let Some(old) = old.iter().find(|old| old.role == new.role) else { continue };
        let limits = if old.guarantee_is_limit() { &old.guarantees } else { &old.limits };
        for (kind, old, kept) in
            [("limit", limits, &new.limits), ("guarantee", &old.guarantees, &new.guarantees)]
        {
            let mut removed = old.clone();
            removed.retain(|amount| kept.iter().all(|kept| kept.name != amount.name));
            if !removed.is_empty() {
                let (role, removed) = (plain(&new.role), amounts(&removed));
                warnings.push(format!(
                    "removed the {kind} {removed} of role '{role}'; add it to --{kind} to keep it"
                ));
            }
        }
    }
    warnings
}

async fn configs(api: &Api) -> anyhow::Result<Vec<QuotaConfig>> {
    let call = Call::get_quota();
    Ok(api.call_extension(&call).await?.get_quota.unwrap_or_default().quota_configs)
}

pub(super) async fn remove(args: RemoveQuota) -> anyhow::Result<()> {
    let api = Api::master(&args.master).await?;
    // The principal may be allowed to remove quotas but not to read them.
    let before = configs(&api).await.ok();
    let none = |role: &String| QuotaConfig { role: role.clone(), ..QuotaConfig::default() };
    update(&api, args.roles.iter().map(none).collect(), false).await?;
    let Some(before) = before else { return Ok(()) };
    for role in args.roles.iter().filter(|role| before.iter().all(|config| config.role != **role)) {
        note(&format!(
            "warning: role '{}' had no quota that you can view; see `mesos quota list`",
            plain(role)
        ));
    }
    Ok(())
}

async fn update(api: &Api, quota_configs: Vec<QuotaConfig>, force: bool) -> anyhow::Result<()> {
    let update_quota = UpdateQuota { force: Some(force), quota_configs };
    let call = Call::update_quota(update_quota);
    api.raw_extension(&call, ContentType::Protobuf).await?;
    Ok(())
}

/// Renders the quotas of the roles selected by `wanted`. JSON output always includes all roles.
async fn text(api: &Api, json: bool, wanted: impl Fn(&str) -> bool) -> anyhow::Result<Vec<u8>> {
    let call = Call::get_quota();
    if json {
        return Ok([api.raw_extension(&call, ContentType::Json).await?, b"\n".to_vec()].concat());
    }
    let configs = configs(api).await?;
    let rows: Vec<_> = configs.iter().filter(|config| wanted(&config.role)).map(row).collect();
    Ok(table(["ROLE", "GUARANTEE", "LIMIT", "SET BY"], &rows).into_bytes())
}

fn row(config: &QuotaConfig) -> [String; 4] {
    let style = Style::of_stdout();
    let limits = match config.guarantee_is_limit() {
        true => "its guarantee".to_owned(),
        false => style.amounts(&config.limits),
    };
    [plain(&config.role), style.amounts(&config.guarantees), limits, plain(config.principal())]
}

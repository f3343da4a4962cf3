//! Arguments of `mesos quota`.

use std::collections::BTreeMap;

use clap::{Args, Subcommand};

use super::{List, Master, Name, Watched, examples};

/// Scalar quantities by resource name.
pub(crate) type Amounts = BTreeMap<String, f64>;

/// Subcommands of `mesos quota`.
#[derive(Debug, Subcommand)]
pub(crate) enum Quota {
    /// List the guarantees and limits of roles
    #[command(after_help = examples::QUOTA_LIST)]
    List(Watched<List>),
    /// Set the quota of roles, replacing any existing quota
    #[command(after_help = examples::QUOTA_SET)]
    Set(SetQuota),
    /// Remove the quota of roles, both guarantee and limit
    #[command(after_help = examples::QUOTA_REMOVE)]
    Remove(RemoveQuota),
}

#[derive(Debug, Args)]
pub(crate) struct SetQuota {
    /// Roles that each get this quota. The update is atomic: if it fails for one role, no role is changed
    #[arg(value_name = "ROLE", required = true, value_parser = Name::new())]
    pub(crate) roles: Vec<String>,
    /// Resources guaranteed to each role, such as 'cpus:10;mem:4096' (mem and disk in MB)
    #[arg(long, value_name = "AMOUNTS", value_parser = amounts, required_unless_present = "limit")]
    pub(crate) guarantee: Option<Amounts>,
    /// Maximum resources for each role, including its subroles, such as 'cpus:20'. Unlisted resources are
    /// unlimited
    #[arg(long, value_name = "AMOUNTS", value_parser = amounts)]
    pub(crate) limit: Option<Amounts>,
    /// Set the quota even if the total of all guarantees exceeds the cluster's capacity
    #[arg(long)]
    pub(crate) force: bool,
    #[command(flatten)]
    pub(crate) list: List,
}

#[derive(Debug, Args)]
pub(crate) struct RemoveQuota {
    /// Roles whose quota to remove. The update is atomic: if it fails for one role, no role is changed
    #[arg(value_name = "ROLE", required = true, value_parser = Name::new())]
    pub(crate) roles: Vec<String>,
    #[command(flatten)]
    pub(crate) master: Master,
}

/// Parses scalar resource quantities. Zero is a valid quantity and is kept.
fn amounts(text: &str) -> Result<Amounts, String> {
    let mut all = Amounts::new();
    for part in text.split(';').map(str::trim).filter(|part| !part.is_empty()) {
        let named = part.split_once(':').map(|(name, amount)| (name.trim(), amount.trim().parse::<f64>()));
        let Some((name, Ok(amount))) = named.filter(|(name, _)| !name.is_empty()) else {
            return Err(format!("invalid quantity '{part}': expected NAME:NUMBER, such as cpus:10"));
        };
        if all.insert(name.to_owned(), amount).is_some() {
            return Err(format!("resource '{name}' is specified more than once"));
        }
    }
    Ok(all)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_parse_and_reject_duplicates_and_bad_syntax() {
        let read = amounts(" cpus:0 ; mem:1.5;").unwrap();
        assert_eq!(read, BTreeMap::from([("cpus".to_owned(), 0.0), ("mem".to_owned(), 1.5)]));
        for wrong in ["cpus", "cpus:", ":1", "cpus:x", "cpus:1;cpus:2", "cpus=1"] {
            assert!(amounts(wrong).is_err(), "{wrong}");
        }
    }
}

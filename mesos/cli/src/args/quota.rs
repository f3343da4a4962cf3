//! What can be typed after `mesos quota`.

use std::collections::BTreeMap;

use clap::{Args, Subcommand};

use super::{List, Master, Name, Watched, examples};

/// By the name of the resource.
pub(crate) type Amounts = BTreeMap<String, f64>;

/// What can be done to quotas.
#[derive(Debug, Subcommand)]
pub(crate) enum Quota {
    /// List what roles are guaranteed and limited to
    #[command(after_help = examples::QUOTA_LIST)]
    List(Watched<List>),
    /// Set the quota of roles, in place of the one that they have
    #[command(after_help = examples::QUOTA_SET)]
    Set(SetQuota),
    /// Remove the quota of roles: its guarantee and its limit
    #[command(after_help = examples::QUOTA_REMOVE)]
    Remove(RemoveQuota),
}

#[derive(Debug, Args)]
pub(crate) struct SetQuota {
    /// Roles; each gets this quota, and if one cannot, none does
    #[arg(value_name = "ROLE", required = true, value_parser = Name::new())]
    pub(crate) roles: Vec<String>,
    /// What each role is sure to get, as in 'cpus:10;mem:4096'
    #[arg(long, value_name = "AMOUNTS", value_parser = amounts, required_unless_present = "limit")]
    pub(crate) guarantee: Option<Amounts>,
    /// The most that each role may have, with all roles below it; what is not named has no limit
    #[arg(long, value_name = "AMOUNTS", value_parser = amounts)]
    pub(crate) limit: Option<Amounts>,
    /// Also when all roles together are guaranteed more than the agents have
    #[arg(long)]
    pub(crate) force: bool,
    #[command(flatten)]
    pub(crate) list: List,
}

#[derive(Debug, Args)]
pub(crate) struct RemoveQuota {
    /// Roles; if one cannot lose its quota, none does
    #[arg(value_name = "ROLE", required = true, value_parser = Name::new())]
    pub(crate) roles: Vec<String>,
    #[command(flatten)]
    pub(crate) master: Master,
}

/// Reads amounts of scalar resources. Nothing of one is an amount, too.
fn amounts(text: &str) -> Result<Amounts, String> {
    let mut all = Amounts::new();
    for part in text.split(';').map(str::trim).filter(|part| !part.is_empty()) {
        let named = part.split_once(':').map(|(name, amount)| (name.trim(), amount.trim().parse::<f64>()));
        let Some((name, Ok(amount))) = named.filter(|(name, _)| !name.is_empty()) else {
            return Err(format!("'{part}' is not an amount such as cpus:10"));
        };
        if all.insert(name.to_owned(), amount).is_some() {
            return Err(format!("there are two amounts of '{name}'"));
        }
    }
    Ok(all)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_are_named_once() {
        let read = amounts(" cpus:0 ; mem:1.5;").unwrap();
        assert_eq!(read, BTreeMap::from([("cpus".to_owned(), 0.0), ("mem".to_owned(), 1.5)]));
        for wrong in ["cpus", "cpus:", ":1", "cpus:x", "cpus:1;cpus:2", "cpus=1"] {
            assert!(amounts(wrong).is_err(), "{wrong}");
        }
    }
}

//! An operator who reactivates an agent during a migration may need it to bring an instance back.
//!
//! The migration must then neither move the new task off the agent, nor go on to drain it.

use std::fmt;

use anyhow::Result;

use crate::api::Api;
use crate::commands::agent_name::agents;

/// A migration has ended because an agent was reactivated while an instance that it waited for was down.
#[derive(Debug)]
pub(crate) struct Reactivated {
    agent: String,
    outages: Vec<String>,
}

impl fmt::Display for Reactivated {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let outages = self.outages.join(", and ");
        write!(f, "nothing was drained, because agent '{}' was reactivated, and {outages}", self.agent)
    }
}

impl std::error::Error for Reactivated {}

impl Reactivated {
    /// Asks the master only if there is an outage.
    pub(super) async fn find(master: &Api, drained: &[String], outages: Vec<String>) -> Result<Option<Self>> {
        if outages.is_empty() {
            return Ok(None);
        }
        let active = agents(master).await?.into_iter().filter(|agent| !agent.deactivated());
        let mut ids = active.filter_map(|agent| agent.agent_info.id).map(|id| id.value);
        Ok(ids.find(|id| drained.contains(id)).map(|agent| Self { agent, outages }))
    }
}

//! The fields of an offer that describe its agent.

use std::sync::{Arc, OnceLock};

use mesos_api::protobuf;
use mesos_api::v1::AgentInfo;

use crate::agents::agent::Agent;
use crate::connection::AgentPeer;

/// Field numbers of the agent fields in `mesos.v1.Offer`.
const AGENT_ID: u32 = 3;
const HOSTNAME: u32 = 4;
const ATTRIBUTES: u32 = 7;
const URL: u32 = 8;
const DOMAIN: u32 = 11;

/// An agent's identity and address, shared by all offers of its resources.
#[derive(Debug)]
pub struct AgentFields {
    /// The `AgentInfo` that the agent reported.
    pub info: Arc<AgentInfo>,
    /// The agent's connection at the time of the offer.
    pub peer: Arc<AgentPeer>,
    /// The protobuf encoding of these offer fields, computed on first use.
    encoded: OnceLock<Box<[u8]>>,
}

impl AgentFields {
    pub(crate) fn new(info: Arc<AgentInfo>, peer: Arc<AgentPeer>) -> Arc<Self> {
        Arc::new(Self { info, peer, encoded: OnceLock::new() })
    }

    /// Returns the protobuf encoding of the agent fields of an offer.
    pub(crate) fn encoded(&self) -> &[u8] {
        self.encoded.get_or_init(|| {
            let mut bytes = Vec::new();
            let Self { info, peer, .. } = self;
            info.id.iter().for_each(|id| protobuf::put(&mut bytes, AGENT_ID, id));
            protobuf::put_message(&mut bytes, HOSTNAME, std::iter::once(info.hostname.as_bytes()));
            protobuf::put(&mut bytes, URL, &peer.url(&info.hostname));
            info.domain.iter().for_each(|domain| protobuf::put(&mut bytes, DOMAIN, domain));
            info.attributes.iter().for_each(|attribute| protobuf::put(&mut bytes, ATTRIBUTES, attribute));
            bytes.into()
        })
    }
}

impl PartialEq for AgentFields {
    fn eq(&self, other: &Self) -> bool {
        self.info == other.info && self.peer == other.peer
    }
}

impl Agent {
    /// Returns the agent fields for a new offer, reusing the cached ones if they are current.
    pub(crate) fn offer_fields(&mut self) -> Arc<AgentFields> {
        let current = |made: &&Arc<AgentFields>| {
            Arc::ptr_eq(&made.info, &self.info) && Arc::ptr_eq(&made.peer, &self.peer)
        };
        if let Some(made) = self.agent_fields.as_ref().filter(current) {
            return Arc::clone(made);
        }
        let made = AgentFields::new(Arc::clone(&self.info), Arc::clone(&self.peer));
        self.agent_fields = Some(Arc::clone(&made));
        made
    }
}

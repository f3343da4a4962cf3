//! Leader election in ZooKeeper: the oldest candidate is the leader.

use libprocess::Future;
use mesos_api::v1::MasterInfo;
use mesos_api::{json, protobuf};
use tracing::warn;

use crate::contender::{Candidacy, CandidacyCallback, MasterContender};
use crate::detector::{Detected, DetectorError, Leader, LeaderCallback, MasterDetector};
use crate::group::{Group, GroupState, Member, MembershipState};
use crate::url::ZooKeeperUrl;

/// Node label of masters that publish their `MasterInfo` as JSON.
const JSON_LABEL: &str = "json.info";

/// Node label of masters older than 0.24, which publish it as protobuf.
const PROTOBUF_LABEL: &str = "info";

/// A contender in the leader election of a ZooKeeper group.
#[derive(Clone, Debug)]
pub struct ZooKeeperContender {
    group: Group,
}

impl ZooKeeperContender {
    /// Creates a contender in `group`.
    pub fn new(group: Group) -> Self {
        Self { group }
    }
}

impl MasterContender for ZooKeeperContender {
    fn contend(&self, master: MasterInfo, mut notify: CandidacyCallback) {
        self.group.join(Some(JSON_LABEL), json::v0::to_vec(&master), move |state| {
            notify(match state {
                MembershipState::Member(_) => Candidacy::Entered,
                MembershipState::Lost(reason) => Candidacy::Lost(reason),
                MembershipState::Failed(error) => Candidacy::Failed(error.to_string()),
            });
        });
    }

    fn withdraw(&self) -> Future<()> {
        self.group.leave()
    }
}

/// A detector for the leader of a ZooKeeper group.
#[derive(Clone, Debug)]
pub struct ZooKeeperDetector {
    group: Group,
    /// The URL, for error messages.
    master: String,
}

impl ZooKeeperDetector {
    /// Creates a detector for `group`, which is located at `url`.
    pub fn new(group: Group, url: &ZooKeeperUrl) -> Self {
        Self { group, master: url.to_string() }
    }
}

impl MasterDetector for ZooKeeperDetector {
    fn watch(&self, mut notify: LeaderCallback) {
        let master = self.master.clone();
        let mut last_reported = None;
        self.group.watch(move |state| {
            let detected: Detected = match state {
                GroupState::Known(members) => Ok(leader(&members).unwrap_or_else(|reason| {
                    warn!(%master, reason, "failed to identify the leading master");
                    None
                })),
                GroupState::Unknown(_) => Ok(None),
                GroupState::Failed(error) => {
                    Err(DetectorError { master: master.clone(), reason: error.to_string() })
                }
            };
            // Do not report membership changes that leave the leader unchanged.
            if last_reported.as_ref() != Some(&detected) {
                last_reported = Some(detected.clone());
                notify(detected);
            }
        });
    }
}

/// Returns the oldest master. If its data is invalid, it is still the leader, so the result is an error.
pub(crate) fn leader(members: &[Member]) -> Result<Option<Leader>, String> {
    for member in members {
        let info: Result<MasterInfo, String> = match member.label.as_deref() {
            Some(JSON_LABEL) => json::v0::from_slice(&member.data).map_err(|error| error.to_string()),
            Some(PROTOBUF_LABEL) => {
                protobuf::decode(&member.data).map_err(|error| protobuf::describe(&error))
            }
            // Not a master.
            _ => continue,
        };
        let leader = info.and_then(Leader::new);
        let name = |reason| {
            format!(
                "failed to parse the leading master's node (sequence number {}): {reason}",
                member.sequence
            )
        };
        return leader.map(Some).map_err(name);
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn info(port: u32) -> MasterInfo {
        MasterInfo {
            id: "m".to_owned(),
            ip: 16_777_343,
            port,
            pid: Some(format!("master@127.0.0.1:{port}")),
            ..MasterInfo::default()
        }
    }

    fn member(label: &str, sequence: i64, data: Vec<u8>) -> Member {
        Member { label: Some(label.to_owned()), sequence, data }
    }

    fn port(members: &[Member]) -> Result<Option<u16>, String> {
        leader(members).map(|leader| leader.map(|leader| leader.pid.address().port()))
    }

    #[test]
    fn oldest_master_leads_in_either_encoding() {
        let json = member("json.info", 4, json::v0::to_vec(&info(2)));
        let protobuf = member("info", 3, protobuf::encode(&info(1)));
        let other = member("lock", 2, Vec::new());
        assert_eq!(port(&[other.clone(), protobuf, json.clone()]), Ok(Some(1)));
        assert_eq!(port(&[other.clone(), json]), Ok(Some(2)));
        assert_eq!(port(&[other]), Ok(None));
    }

    #[test]
    fn unparsable_leader_is_not_skipped() {
        let good = member("json.info", 2, json::v0::to_vec(&info(1)));
        for data in [&b"{}"[..], b"", b"\xff", br#"{"id": "m", "ip": 1, "port": 1}"#] {
            let problem = port(&[member("json.info", 1, data.to_vec()), good.clone()]).unwrap_err();
            assert!(problem.contains("number 1"), "{problem}");
        }
    }

    /// The data is in the format that a Mesos 1.5 master writes.
    #[test]
    fn parses_node_of_apache_mesos_master() {
        let text = br#"{"address":{"hostname":"m1","ip":"10.0.0.1","port":5050},"capabilities":[{"type":"AGENT_UPDATE"}],
            "hostname":"m1","id":"6a3c","ip":16777226,"pid":"master@10.0.0.1:5050","port":5050,"version":"1.5.0"}"#;
        assert_eq!(port(&[member("json.info", 0, text.to_vec())]), Ok(Some(5050)));
    }
}

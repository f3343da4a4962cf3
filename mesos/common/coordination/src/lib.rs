//! Leader election and detection for masters.
//!
//! A master enters the election through a [`MasterContender`], and a [`MasterDetector`] reports the winner. A
//! single master becomes the leader as soon as it contends ([`StandaloneContender`]). Several masters hold
//! the election in ZooKeeper ([`ZooKeeperContender`], [`ZooKeeperDetector`]), using the same nodes as Apache
//! Mesos, so masters, agents and frameworks of either implementation find the masters of the other.
//!
//! ```
//! use mesos_coordination::{MasterAddress, detector};
//!
//! # async fn example() -> Result<(), Box<dyn std::error::Error>> {
//! let node = libprocess::Node::builder().start().await?;
//! let masters: MasterAddress = "zk://zk1:2181,zk2:2181,zk3:2181/mesos".parse()?;
//! detector(&node, &masters, std::time::Duration::from_secs(10)).await?.watch(Box::new(|detected| {
//!     match detected {
//!         Ok(Some(leader)) => println!("the leader is {}", leader.pid),
//!         Ok(None) => println!("no leader"),
//!         Err(error) => println!("detection failed: {error}"),
//!     }
//! }));
//! # Ok(())
//! # }
//! ```
//!
//! Both are built on [`Group`], a set of live processes that each publish some data. It has other uses too,
//! such as peer discovery for log replicas.

#![forbid(unsafe_code)]

mod address;
mod contender;
mod detector;
mod election;
mod group;
mod url;
mod zookeeper;

pub use address::{AddressError, MasterAddress};
pub use contender::{Candidacy, CandidacyCallback, MasterContender, StandaloneContender};
pub use detector::{
    AddressDetector, Detected, DetectorError, LEADER_HEADER, LEADER_ROUTE, Leader, LeaderCallback,
    LeaderReport, MasterDetector, StandaloneDetector, detector, find,
};
pub use election::Election;
pub use group::{Group, GroupError, GroupState, Member, MembershipState};
pub use url::{UrlError, ZooKeeperUrl};
pub use zookeeper::{ZooKeeperContender, ZooKeeperDetector};

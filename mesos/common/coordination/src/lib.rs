//! Which master leads.
//!
//! A master enters the election as a [`MasterContender`], everybody finds out by a [`MasterDetector`] who
//! has won. A single master leads as soon as it contends ([`StandaloneContender`]); several settle it in
//! ZooKeeper ([`ZooKeeperContender`], [`ZooKeeperDetector`]), with the nodes that Mesos has there: its
//! masters, agents and frameworks find ours, and ours find its.
//!
//! ```
//! use mesos_coordination::{MasterAddress, detector};
//!
//! # async fn example() -> Result<(), Box<dyn std::error::Error>> {
//! let node = libprocess::Node::builder().start().await?;
//! let masters: MasterAddress = "zk://zk1:2181,zk2:2181,zk3:2181/mesos".parse()?;
//! detector(&node, &masters, std::time::Duration::from_secs(10)).await?.watch(Box::new(|detected| {
//!     match detected {
//!         Ok(Some(leader)) => println!("{} leads", leader.pid),
//!         Ok(None) => println!("nobody leads"),
//!         Err(error) => println!("nobody will ever know: {error}"),
//!     }
//! }));
//! # Ok(())
//! # }
//! ```
//!
//! Below both is a [`Group`]: those who are alive and say something about themselves. It is of use for
//! others, too, such as replicas that must know each other.

#![forbid(unsafe_code)]

mod address;
mod contender;
mod detector;
mod group;
mod url;
mod zookeeper;

pub use address::{AddressError, MasterAddress};
pub use contender::{Candidacy, MasterContender, StandaloneContender, TellCandidacy};
pub use detector::{
    Detected, DetectorError, Leader, MasterDetector, StandaloneDetector, Tell, detector, find,
};
pub use group::{Group, GroupError, GroupState, Member, Standing};
pub use url::{UrlError, ZooKeeperUrl};
pub use zookeeper::{ZooKeeperContender, ZooKeeperDetector};

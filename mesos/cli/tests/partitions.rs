//! Masters, agents and replicas of a log on machines of their own, between which packets get lost without a word.

mod agents;
mod masters;
mod replicas;
mod site;

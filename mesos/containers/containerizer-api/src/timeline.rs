//! Container lifecycle states and the time spent in each.

use std::fmt;
use std::time::Duration;

use libprocess::Time;

/// The lifecycle state of a container.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ContainerState {
    /// Its images are being fetched and unpacked.
    Provisioning,
    /// Its sandbox and parent process are being created.
    Preparing,
    /// Its URIs are being fetched.
    Fetching,
    /// Its command is running.
    Running,
    /// It is being destroyed.
    Destroying,
}

impl ContainerState {
    /// Returns the state's name in Mesos.
    pub fn name(self) -> &'static str {
        match self {
            Self::Provisioning => "PROVISIONING",
            Self::Preparing => "PREPARING",
            Self::Fetching => "FETCHING",
            Self::Running => "RUNNING",
            Self::Destroying => "DESTROYING",
        }
    }
}

impl fmt::Display for ContainerState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The states that a container has entered, with their start times.
#[derive(Debug, Clone, Default)]
pub struct Timeline(Vec<(ContainerState, Time)>);

impl Timeline {
    /// Records a transition, unless the container is already in that state.
    pub fn enter(&mut self, state: ContainerState, now: Time) {
        if self.0.last().is_none_or(|(last, _)| *last != state) {
            self.0.push((state, now));
        }
    }

    /// Returns the time spent in each state, with the current state last.
    pub fn spent(&self, now: Time) -> Vec<(ContainerState, Duration)> {
        let ends = self.0.iter().skip(1).map(|(_, begun)| *begun).chain([now]);
        self.0.iter().zip(ends).map(|((state, begun), end)| (*state, end - *begun)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_state_lasts_until_the_next_one() {
        let at = Time::from_secs_f64;
        let mut timeline = Timeline::default();
        assert_eq!(timeline.spent(at(1.0)), []);
        timeline.enter(ContainerState::Preparing, at(1.0));
        timeline.enter(ContainerState::Running, at(2.0));
        timeline.enter(ContainerState::Running, at(3.0));
        let spent = timeline.spent(at(7.0));
        let secs = Duration::from_secs;
        assert_eq!(spent, [(ContainerState::Preparing, secs(1)), (ContainerState::Running, secs(5))]);
    }
}

//! Test switches that disable individual fixes, to show that the tests detect it, or disable shuffling, to
//! make runs predictable.

/// A fix to the quota handling of Mesos versions before 1.5.
#[cfg_attr(not(test), allow(unreachable_pub))]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fix {
    /// MESOS-4527: reservations count against a quota, whether used or not.
    ReservationsAreCharged,
    /// MESOS-7099: a role with quota receives no more of an agent than its unsatisfied guarantee.
    AgentsAreDivided,
    /// MESOS-8293: reservations of a role without quota are not held back as quota headroom.
    ReservationsAreNotHeld,
    /// MESOS-8339: reservations in excess of one role's quota do not count toward another role's.
    SurplusIsPerRole,
    /// MESOS-8352: a role with quota receives resources that it has no quota for only if the headroom does
    /// not need them.
    HeadroomAppliesToQuotaRoles,
}

/// The disabled fix, if any, and whether shuffling is disabled. Only tests change the defaults.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Mutations {
    #[cfg(test)]
    off: Option<Fix>,
    #[cfg(test)]
    shuffling_disabled: bool,
}

impl Mutations {
    #[cfg(test)]
    pub(crate) fn turn_off(&mut self, fix: Fix) {
        self.off = Some(fix);
    }

    #[cfg(test)]
    pub(crate) fn disable_shuffling(&mut self) {
        self.shuffling_disabled = true;
    }

    /// Returns whether runs visit agents in key order.
    pub(crate) fn keep_order(self) -> bool {
        #[cfg(test)]
        return self.shuffling_disabled;
        #[cfg(not(test))]
        false
    }

    /// Returns whether a fix is disabled.
    pub(crate) fn lacks(self, fix: Fix) -> bool {
        #[cfg(test)]
        let off = self.off == Some(fix);
        #[cfg(not(test))]
        let off = {
            let _ = fix;
            false
        };
        off
    }
}

//! The scalar resources that instances request, with exact arithmetic.

use std::ops::{Add, Sub};

use mesos_job_api::spec::Spec;
use serde::{Deserialize, Serialize};

use crate::task::Task;

/// The order of the amounts, which is part of the stored format.
const NAMES: [&str; 4] = ["cpus", "mem", "disk", "gpus"];

/// Thousandths of each resource. An amount can be negative.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Amounts([i64; 4]);

pub(crate) fn thousandths(amount: f64) -> i64 {
    (amount * 1000.0).round() as i64
}

impl Amounts {
    pub(crate) fn by_name(amount: impl Fn(&str) -> f64) -> Self {
        Self(NAMES.map(|name| thousandths(amount(name))))
    }

    /// Returns what an instance needs to start.
    pub(crate) fn of_spec(spec: &Spec) -> Self {
        Self(spec.amounts().map(|(_, amount)| thousandths(amount)))
    }

    /// Returns what a task holds while it runs.
    pub(crate) fn of_task(task: &Task) -> Self {
        Self::by_name(|name| task.amounts.get(name).copied().unwrap_or(0.0))
    }

    pub(crate) fn iter(self) -> impl Iterator<Item = (&'static str, i64)> {
        NAMES.into_iter().zip(self.0)
    }

    pub(crate) fn get(self, name: &str) -> i64 {
        self.iter().find(|(own, _)| *own == name).map_or(0, |(_, amount)| amount)
    }

    pub(crate) fn is_zero(self) -> bool {
        self == Self::default()
    }

    pub(crate) fn max(self, other: Self) -> Self {
        self.combine(other, i64::max)
    }

    /// Returns by how much each amount exceeds the other.
    pub(crate) fn beyond(self, other: Self) -> Self {
        (self - other).max(Self::default())
    }

    /// Returns whether it has enough of each resource that is needed at all.
    pub(crate) fn covers(self, needs: Self) -> bool {
        self.0.into_iter().zip(needs.0).all(|(own, needed)| needed <= 0 || needed <= own)
    }

    fn combine(self, other: Self, operation: fn(i64, i64) -> i64) -> Self {
        Self(std::array::from_fn(|index| operation(self.0[index], other.0[index])))
    }
}

impl Add for Amounts {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        self.combine(other, i64::saturating_add)
    }
}

impl Sub for Amounts {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        self.combine(other, i64::saturating_sub)
    }
}

//! Addition and subtraction of collections.

use std::borrow::Cow;
use std::iter::Sum;
use std::ops::{Add, AddAssign, Sub, SubAssign};

use super::Resources;

impl AddAssign<&Resources> for Resources {
    fn add_assign(&mut self, other: &Resources) {
        if self.items.is_empty() {
            self.items.clone_from(&other.items);
            return;
        }
        other.items.iter().for_each(|item| self.insert_from(Cow::Borrowed(item)));
    }
}

impl AddAssign for Resources {
    fn add_assign(&mut self, other: Resources) {
        if self.items.is_empty() {
            *self = other;
        } else {
            self.extend(other);
        }
    }
}

impl SubAssign<&Resources> for Resources {
    fn sub_assign(&mut self, other: &Resources) {
        if self.shares_storage(other) {
            *self = Self::new();
            return;
        }
        if self.should_index(other) {
            return self.subtract_indexed(other);
        }
        other.items.iter().for_each(|item| self.remove(item));
    }
}

impl SubAssign for Resources {
    fn sub_assign(&mut self, other: Resources) {
        *self -= &other;
    }
}

macro_rules! by_assignment {
    ($operation:ident, $method:ident, $assign:tt) => {
        impl $operation<Resources> for Resources {
            type Output = Resources;
            fn $method(mut self, other: Resources) -> Resources {
                self $assign other;
                self
            }
        }
        impl $operation<&Resources> for Resources {
            type Output = Resources;
            fn $method(mut self, other: &Resources) -> Resources {
                self $assign other;
                self
            }
        }
        impl $operation<&Resources> for &Resources {
            type Output = Resources;
            fn $method(self, other: &Resources) -> Resources {
                let mut result = self.clone();
                result $assign other;
                result
            }
        }
    };
}

by_assignment!(Add, add, +=);
by_assignment!(Sub, sub, -=);

impl Sum for Resources {
    fn sum<I: Iterator<Item = Resources>>(iter: I) -> Resources {
        iter.fold(Resources::new(), Add::add)
    }
}

impl<'a> Sum<&'a Resources> for Resources {
    fn sum<I: Iterator<Item = &'a Resources>>(iter: I) -> Resources {
        iter.fold(Resources::new(), Add::add)
    }
}

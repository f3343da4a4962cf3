//! Amounts of resources, with units.

use std::collections::{BTreeMap, HashSet};

use mesos_api::v1::Resource;

use super::{plain, size};

/// The resources that have their own column in tables.
const COLUMNS: [&str; 3] = ["cpus", "mem", "disk"];

/// The sum of each scalar resource, regardless of roles and reservations.
#[derive(Default)]
pub(crate) struct Quantities(BTreeMap<String, f64>);

impl Quantities {
    /// Sums resources. Revocable ones are summed separately, and a shared volume counts once.
    pub(crate) fn of<'a>(resources: impl IntoIterator<Item = &'a Resource>) -> Self {
        let mut sums = BTreeMap::new();
        let mut shared_volumes = HashSet::new();
        for resource in resources {
            let Some(scalar) = &resource.scalar else { continue };
            let volume = resource.disk.as_ref().and_then(|disk| disk.persistence.as_ref());
            let role = resource.reservations.last().map(|reservation| reservation.role());
            if resource.shared.is_some() && !shared_volumes.insert((role, volume.map(|it| &it.id))) {
                continue;
            }
            let prefix = if resource.revocable.is_some() { "revocable " } else { "" };
            *sums.entry(format!("{prefix}{}", resource.name)).or_default() += scalar.value;
        }
        Self(sums)
    }

    pub(crate) fn add(&mut self, other: Self) {
        for (name, value) in other.0 {
            *self.0.entry(name).or_default() += value;
        }
    }

    /// Formats the amount of one resource, such as `32 MB`.
    pub(crate) fn amount(&self, name: &str) -> String {
        with_unit(name, self.0.get(name).copied().unwrap_or_default())
    }

    /// Formats the amount of one resource and its total, such as `32 MB/2 GB`.
    pub(crate) fn out_of(&self, total: &Self, name: &str) -> String {
        format!("{}/{}", self.amount(name), total.amount(name))
    }

    /// Lists the resources that have no column.
    pub(crate) fn others(&self) -> String {
        list(self.iter().filter(|(name, _)| !COLUMNS.contains(name)))
    }

    /// Lists the resources of `total` that have no column, such as `gpus 1/4`.
    pub(crate) fn others_out_of(&self, total: &Self) -> String {
        let names = total.0.keys().filter(|name| !COLUMNS.contains(&name.as_str()));
        let all: Vec<_> = names.map(|name| format!("{name} {}", self.out_of(total, name))).collect();
        plain(&all.join(", "))
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, f64)> {
        self.0.iter().map(|(name, value)| (name.as_str(), *value))
    }
}

/// Formats amounts by name, such as `cpus 2, mem 1 GB`.
pub(crate) fn list<'a>(amounts: impl Iterator<Item = (&'a str, f64)>) -> String {
    let all: Vec<_> = amounts.map(|(name, value)| format!("{name} {}", with_unit(name, value))).collect();
    plain(&all.join(", "))
}

fn with_unit(name: &str, value: f64) -> String {
    match name.trim_start_matches("revocable ") {
        // Mesos measures these in megabytes.
        "mem" | "disk" if value > 0.0 => size((value * 1024.0 * 1024.0) as u64).replace(".0 ", " "),
        // Scalars have three decimal places; any more are rounding errors of the sum.
        _ => ((value * 1000.0).round() / 1000.0).to_string(),
    }
}

#[cfg(test)]
mod tests {
    use mesos_resources::Resources;

    use super::*;

    fn parse(text: &str) -> Vec<Resource> {
        Resources::parse(text, "*").unwrap().to_protos()
    }

    #[test]
    fn amounts_are_summed_across_roles_and_have_units() {
        let total = Quantities::of(&parse("cpus:2;mem:23078;disk:2048;gpus:4;ports:[1-9]"));
        let allocated = Quantities::of(&parse("cpus:0.1;cpus(db):0.2;mem:32;gpus:1"));
        assert_eq!(allocated.out_of(&total, "cpus"), "0.3/2");
        assert_eq!(allocated.out_of(&total, "mem"), "32 MB/22.5 GB");
        assert_eq!(allocated.out_of(&total, "disk"), "0/2 GB");
        assert_eq!(allocated.others_out_of(&total), "gpus 1/4");
        assert_eq!(allocated.others(), "gpus 1");
    }

    #[test]
    fn revocable_resources_and_copies_of_a_shared_volume_do_not_inflate_sums() {
        let memory = parse("mem:1024").remove(0);
        let revocable = Resource { revocable: Some(Default::default()), ..memory.clone() };
        let shared = Resource { shared: Some(Default::default()), ..parse("disk:8").remove(0) };
        let sums = Quantities::of([&memory, &revocable, &shared, &shared]);
        assert_eq!(list(sums.iter()), "disk 8 MB, mem 1 GB, revocable mem 1 GB");
    }
}

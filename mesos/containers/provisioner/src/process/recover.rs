//! Recovery of root file systems after an agent restart.

use std::collections::BTreeSet;
use std::io;

use libprocess::{Context, Future, Promise};
use mesos_api::v1::ContainerId;
use mesos_images::LayerId;
use tracing::{info, warn};

use super::{Container, ProvisionerProcess, State};
use crate::ProvisionError;
use crate::containers::{Containers, Found, RequiredLayers};
use crate::store::Store;

impl ProvisionerProcess {
    pub(crate) fn recover(&mut self, cx: &mut Context<Self>, living: &[ContainerId]) -> Future<()> {
        let living: BTreeSet<Container> = living.iter().filter_map(Container::new).collect();
        let (directories, store) = (self.directories.clone(), self.store.clone());
        let (promise, recovered) = Promise::pair();
        cx.run_blocking(
            move || scan(&directories, &store, &living),
            move |p, cx, found| match found {
                Ok(found) => {
                    for (found, others) in found {
                        p.restore(found, others);
                    }
                    p.recovered = true;
                    promise.associate(p.remove_layers_of_other_mappings(cx));
                }
                Err(error) => promise.fail(ProvisionError::Recover(error)),
            },
        );
        recovered
    }

    fn restore(&mut self, found: Found, others: BTreeSet<LayerId>) {
        let Found { container, required_layers } = found;
        let provisions = match required_layers {
            RequiredLayers::Recorded(provisions) => provisions,
            RequiredLayers::AllBefore(_) => Vec::new(),
        };
        info!(%container, rootfses = provisions.len(), "recovered root file systems");
        let state = State { provisions, others, ..State::default() };
        self.containers.insert(container, state);
    }
}

/// Removes the root file systems of terminated containers, before their IDs can be reused. Returns the live
/// containers and those that could not be removed, each with the unrecorded layers that it may need.
fn scan(
    directories: &Containers,
    store: &Store,
    living: &BTreeSet<Container>,
) -> io::Result<Vec<(Found, BTreeSet<LayerId>)>> {
    let found = directories.list()?.into_iter().filter(|Found { container, .. }| {
        if living.iter().any(|other| other == container || other.is_within(container)) {
            return true;
        }
        let removed = directories.remove(container);
        removed
            .inspect_err(|error| warn!(%container, %error, "failed to clean up a terminated container"))
            .is_err()
    });
    let with_others = found.map(|found| match found.required_layers {
        RequiredLayers::Recorded(_) => Ok((found, BTreeSet::new())),
        RequiredLayers::AllBefore(time) => Ok((found, store.layers_of(time)?)),
    });
    with_others.collect()
}

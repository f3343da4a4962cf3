//! The master's side of its registrar.

use libprocess::Context;
use mesos_api::v1::MasterInfo;
use mesos_cluster::{Input, Token};
use mesos_registrar::Registrar;
use mesos_registry::Operation;

use crate::in_order::InOrder;
use crate::process::MasterProcess;

/// Gives the model the results of its writes in the order in which they were stored. A failure of the storage
/// terminates the master.
pub(crate) struct RegistryWriter {
    registrar: Registrar,
    results: InOrder<Input>,
}

impl RegistryWriter {
    pub(crate) fn new(registrar: Registrar) -> Self {
        Self { registrar, results: InOrder::default() }
    }

    pub(crate) fn recover(&self, cx: &mut Context<MasterProcess>, info: MasterInfo) {
        cx.spawn(self.registrar.recover(info), |master, cx, recovered| match recovered {
            Ok(registry) => master.recovered(cx, registry),
            Err(error) => master.exit(cx, format!("failed to recover the registry: {error}")),
        });
    }

    pub(crate) fn write(&mut self, cx: &mut Context<MasterProcess>, token: Token, operation: Operation) {
        let number = self.results.start();
        cx.run(self.registrar.apply(operation), move |master, cx, stored| match stored {
            Ok(result) => {
                let result = result.map(|_changed| ()).map_err(|error| error.to_string());
                master.registry.results.finish(number, Input::RegistryDone { token, result });
                while let Some(done) = master.registry.results.pop() {
                    master.step(cx, done);
                }
            }
            Err(error) => master.exit(cx, error.to_string()),
        });
    }

    pub(crate) fn terminate(&self) {
        self.registrar.terminate();
    }
}

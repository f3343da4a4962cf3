//! A resource provider for software licenses on an agent, which tasks consume like CPUs. The program starts a
//! local cluster and a framework that receives the licenses in an offer.
//!
//! ```text
//! cargo run --example resource_provider
//! ```

use std::error::Error;
use std::process::ExitCode;

use libprocess::Node;
use mesos_api::v1::resource_provider::call::{UpdateOperationStatus, UpdateState};
use mesos_api::v1::resource_provider::event::{
    AcknowledgeOperationStatus, ApplyOperation, ReconcileOperations,
};
use mesos_api::v1::value::{Scalar, Type};
use mesos_api::v1::{
    FrameworkInfo, Offer, OperationState, OperationStatus, Resource, ResourceProviderId,
    ResourceProviderInfo, Uuid,
};
use mesos_local::{Cluster, Options};
use mesos_resource_provider::{Config, Driver, Provider};
use mesos_scheduler::Scheduler;
use tokio::sync::oneshot;

struct Licenses {
    count: f64,
    id: Option<ResourceProviderId>,
    version: u128,
}

impl Licenses {
    /// Reports the provider's resources with a new resource version.
    fn report_state(&mut self, driver: &Driver<Self>) {
        let licenses = Resource {
            provider_id: self.id.clone(),
            name: "licenses".into(),
            r#type: Type::Scalar.into(),
            scalar: Some(Scalar { value: self.count }),
            ..Resource::default()
        };
        self.version += 1;
        let resource_version_uuid = self.version.to_be_bytes().into();
        driver.update_state(UpdateState {
            resources: vec![licenses],
            resource_version_uuid,
            ..UpdateState::default()
        });
    }
}

impl Provider for Licenses {
    fn subscribed(&mut self, driver: &Driver<Self>, id: ResourceProviderId) {
        println!("subscribed as {id}");
        self.id = Some(id);
        self.report_state(driver);
    }

    /// Fails every operation: licenses cannot be converted or reserved.
    fn apply(&mut self, driver: &Driver<Self>, operation: ApplyOperation) {
        refuse(driver, operation.operation_uuid, OperationState::OperationFailed);
        // The master and the agent apply a reservation speculatively, so report the actual state to undo it.
        self.report_state(driver);
    }

    fn reconcile(&mut self, driver: &Driver<Self>, request: ReconcileOperations) {
        for uuid in request.operation_uuids {
            refuse(driver, uuid, OperationState::OperationDropped);
        }
    }

    /// This provider stores no operation status, so there is nothing to clean up.
    fn acknowledged(&mut self, _: &Driver<Self>, _: AcknowledgeOperationStatus) {}
}

fn refuse(driver: &Driver<Licenses>, operation_uuid: Uuid, state: OperationState) {
    let status = OperationStatus { state: state.into(), ..OperationStatus::default() };
    driver.update_status(UpdateOperationStatus {
        status,
        operation_uuid,
        ..UpdateOperationStatus::default()
    });
}

/// Waits for an offer with licenses.
struct Framework(Option<oneshot::Sender<f64>>);

impl Scheduler for Framework {
    fn offers(&mut self, driver: &mesos_scheduler::Driver, offers: Vec<Offer>) {
        let resources = offers.iter().flat_map(|offer| &offer.resources);
        let licenses = resources.filter(|resource| resource.name == "licenses");
        let count: f64 = licenses.filter_map(|resource| resource.scalar.as_ref()).map(|it| it.value).sum();
        if count > 0.0
            && let Some(found) = self.0.take()
        {
            let _ = found.send(count);
        }
        let again = mesos_api::v1::Filters { refuse_seconds: Some(0.1) };
        driver.decline(offers.into_iter().map(|offer| offer.id), Some(again));
    }
}

fn main() -> ExitCode {
    // The in-process cluster re-executes this program to run its helpers.
    if let Some(code) = mesos_local::helpers::dispatch() {
        return code;
    }
    let done = tokio::runtime::Runtime::new().map_err(Into::into).and_then(|runtime| runtime.block_on(run()));
    done.map_or_else(
        |error| {
            eprintln!("{error}");
            ExitCode::FAILURE
        },
        |()| ExitCode::SUCCESS,
    )
}

async fn run() -> Result<(), Box<dyn Error>> {
    let directory = tempfile::tempdir()?;
    let mut options = Options::new(directory.path());
    let features = ["MULTI_ROLE", "HIERARCHICAL_ROLE", "RESERVATION_REFINEMENT", "RESOURCE_PROVIDER"];
    let features: Vec<_> = features.iter().map(|feature| serde_json::json!({ "type": feature })).collect();
    options.agent.agent_features = Some(serde_json::json!({ "capabilities": features }));
    let cluster = Cluster::start(options).await?;

    let node = Node::builder().start().await?;
    let (r#type, name) = ("com.example.licenses".to_owned(), "editor".to_owned());
    let info = ResourceProviderInfo { r#type, name, ..ResourceProviderInfo::default() };
    let agent = format!("http://{}", cluster.agents()[0]);
    let licenses = Licenses { count: 3.0, id: None, version: 0 };
    let provider = mesos_resource_provider::start(&node, Config::new(agent, info), licenses);

    let (found, offered) = oneshot::channel();
    let framework =
        FrameworkInfo { user: "nobody".into(), name: "editors".into(), ..FrameworkInfo::default() };
    let config = mesos_scheduler::Config::new(cluster.master().to_string(), framework);
    let running = mesos_scheduler::start(&node, config, Framework(Some(found)));
    println!("{} licenses are offered", offered.await?);

    running.driver().teardown();
    running.wait().await?;
    provider.stop();
    node.shutdown().await;
    cluster.shutdown().await;
    Ok(())
}

//! Latency from CREATE_VOLUME until its terminal status is acknowledged, for sequential and concurrent
//! operations.

use std::fs::File;
use std::io::Write;
use std::time::{Duration, Instant};

use bars::{Limit, median};
use mesos_api::csi::v1::CreateVolumeRequest;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::CreateVolume;
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::value::Scalar;
use mesos_api::v1::{OperationState, Resource};
use mesos_csi::{Plugin, PluginOptions, Service};

use crate::framework::Framework;
use crate::testbed::Testbed;
use crate::{Result, milliseconds_since, scaled};

/// Limit on Mesos' overhead on top of the plugin call and two fsyncs.
const OWN_MILLISECONDS_MAX: f64 = 5.0;

pub(crate) async fn measure() -> Result<Vec<String>> {
    let mut testbed = Testbed::start(Duration::from_secs(1)).await?;
    testbed.start_provider().await?;
    let (node, endpoint) = (&testbed.plugin.node, &testbed.plugin.endpoint);
    let plugin = Plugin::connect(node, endpoint, Service::Controller, PluginOptions::default()).await?;
    let mut file = File::create(testbed.directory.path().join("synced"))?;
    let [mut alone, mut calls, mut syncs, mut together] = [const { Vec::new() }; 4];
    // Interleaved, so that other load on the machine affects all three equally.
    for _ in 0..scaled(200) {
        alone.push(create(&mut testbed.framework, 1).await?);
        let start = Instant::now();
        plugin.call(CreateVolumeRequest { name: "direct".into(), ..Default::default() }).await?;
        calls.push(milliseconds_since(start));
        let start = Instant::now();
        file.write_all(&[1; 512])?;
        file.sync_data()?;
        syncs.push(milliseconds_since(start));
    }
    let concurrency = scaled(200);
    for _ in 0..scaled(5) {
        together.push(create(&mut testbed.framework, concurrency).await?);
    }
    testbed.shutdown().await;
    let [alone, call, sync, together] = [alone, calls, syncs, together].map(median);
    let each = together / concurrency as f64;
    println!("CREATE_VOLUME until its terminal status is acknowledged, medians in ms:");
    println!("{alone:>9.3} one at a time\n{call:>9.3} the plugin alone\n{sync:>9.3} a write and an fsync");
    println!("{together:>9.3} {concurrency} in flight, {each:.3} each\n");
    Ok(vec![
        Limit::AtMost(1.5 * (call + OWN_MILLISECONDS_MAX + 2.0 * sync))
            .bar("storage/create_to_acknowledged_ms", alone),
        Limit::AtMost(1.5).bar("storage/each_of_200_in_flight_to_one_alone", each / alone),
    ])
}

/// Creates `count` volumes in one ACCEPT and returns the elapsed milliseconds.
async fn create(framework: &mut Framework, count: usize) -> Result<f64> {
    framework.driver.revive(Vec::new());
    let (offer, pool) = framework.disk(|source| source.id.is_none()).await?;
    let source = Resource { scalar: Some(Scalar { value: 1.0 }), ..pool };
    let operation = |number| Operation {
        id: Some(format!("{}-{number}", offer.id).into()),
        ..Operation::create_volume(CreateVolume {
            source: source.clone(),
            target_type: SourceType::Mount.into(),
        })
    };
    let (operations, start) = ((0..count).map(operation).collect(), Instant::now());
    framework.driver.accept([offer.id], operations, None);
    let mut last = None;
    for _ in 0..count {
        last = framework.expect(OperationState::OperationFinished).await?.operation_id;
    }
    // Once the last operation is unknown to the master, it has processed the acknowledgements.
    framework.driver.reconcile_operations(vec![(last.ok_or("the status has no operation ID")?, None)]);
    framework.expect(OperationState::OperationUnknown).await?;
    Ok(milliseconds_since(start))
}

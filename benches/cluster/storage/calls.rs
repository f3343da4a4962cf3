//! gRPC throughput of `libprocess_grpc` compared with plain tonic. Both set a deadline and call the same
//! server.

use std::time::{Duration, Instant};

use bars::{Limit, median};
use libprocess_grpc::{CallOptions, Channel, Runtime, Status};
use mesos_api::csi::v1::{CreateVolumeRequest, CreateVolumeResponse};
use tokio::task::JoinSet;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::Endpoint;
use tonic_prost::ProstCodec;

use crate::plugin::PluginServer;
use crate::scaled;

const PATH: &str = "/csi.v1.Controller/CreateVolume";
const DEADLINE: Duration = Duration::from_mins(1);

#[derive(Clone)]
enum Caller {
    Ours(Runtime, Channel),
    Bare(Box<Grpc<tonic::transport::Channel>>),
}

impl Caller {
    async fn call(&mut self) -> Result<CreateVolumeResponse, Status> {
        let request = CreateVolumeRequest { name: "volume".into(), ..Default::default() };
        match self {
            Self::Ours(runtime, channel) => {
                let response =
                    runtime.call(channel, PATH, request, CallOptions::default().deadline(DEADLINE));
                response.await.map_err(|error| Status::internal(error.to_string()))?
            }
            Self::Bare(grpc) => {
                let mut request = tonic::Request::new(request);
                request.set_timeout(DEADLINE);
                grpc.ready().await.map_err(|error| Status::internal(error.to_string()))?;
                Ok(grpc
                    .unary(request, PathAndQuery::from_static(PATH), ProstCodec::default())
                    .await?
                    .into_inner())
            }
        }
    }

    /// Returns the calls per second in one short turn.
    async fn rate(&self, concurrency: usize) -> Result<f64, Status> {
        let (each, start) = (scaled(640).div_ceil(concurrency), Instant::now());
        let mut callers = JoinSet::new();
        for mut caller in vec![self.clone(); concurrency] {
            callers.spawn(async move {
                for _ in 0..each {
                    caller.call().await?;
                }
                Ok(())
            });
        }
        callers.join_all().await.into_iter().collect::<Result<(), Status>>()?;
        Ok((each * concurrency) as f64 / start.elapsed().as_secs_f64())
    }
}

pub(crate) async fn measure() -> crate::Result<Vec<String>> {
    let plugin = PluginServer::start().await?;
    let ours = Caller::Ours(Runtime::new(&plugin.node), Channel::new(&plugin.endpoint)?);
    let bare =
        Caller::Bare(Box::new(Grpc::new(Endpoint::from_shared(plugin.endpoint.clone())?.connect().await?)));
    println!(
        "gRPC calls per second over a Unix socket, medians:\nin flight       ours      tonic   tonic / ours"
    );
    let mut bars = Vec::new();
    for concurrency in [1, 32] {
        let mut turns = Vec::new();
        for _ in 0..scaled(31) {
            let (ours, bare) = (ours.rate(concurrency).await?, bare.rate(concurrency).await?);
            turns.push([ours, bare, bare / ours]);
        }
        let [ours, bare, ratio] = [0, 1, 2].map(|at| median(turns.iter().map(|turn| turn[at])));
        println!("{concurrency:>9} {ours:>10.0} {bare:>10.0} {ratio:>14.2}");
        bars.push(
            Limit::AtMost(1.8).bar(&format!("storage/grpc/{concurrency}_at_once/tonic_to_ours"), ratio),
        );
    }
    println!();
    plugin.node.shutdown().await;
    Ok(bars)
}

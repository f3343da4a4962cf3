//! `mesos weights`.

use mesos_api::ContentType;
use mesos_api::v1::master::call::UpdateWeights;
use mesos_api::v1::{WeightInfo, master};

use super::list::list as listed;
use crate::api::Api;
use crate::args::{List, SetWeights};
use crate::output::{plain, print};

pub(super) async fn list(args: &List) -> anyhow::Result<Vec<u8>> {
    let text = listed(args, master::Call::get_weights(), ["ROLE", "WEIGHT"], |response| {
        let weights = response.get_weights.unwrap_or_default().weight_infos;
        weights.iter().map(|one| [plain(one.role()), one.weight.to_string()]).collect()
    });
    text.await
}

pub(super) async fn set(args: SetWeights) -> anyhow::Result<()> {
    let weight = |(role, weight): &(String, f64)| WeightInfo { role: Some(role.clone()), weight: *weight };
    let update_weights = UpdateWeights { weight_infos: args.weights.iter().map(weight).collect() };
    let call = master::Call::update_weights(update_weights);
    let master = Api::master(&args.list.master).await?;
    master.require_master().await?;
    master.raw(&call, ContentType::Protobuf).await?;
    print(&list(&args.list).await?)
}

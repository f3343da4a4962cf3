//! The `LIST_OFFERS` call, which paginates outstanding offers.

use mesos_api::ext::v1::call::ListOffers;
use mesos_api::ext::v1::response;
use mesos_cluster::{Offer, Snapshot};

use super::tasks::{as_count, names};
use crate::authorization::Visibility;

/// Returns the requested page of the offers to frameworks that the client may view.
pub(super) fn list(snapshot: &Snapshot, visibility: &Visibility, query: &ListOffers) -> response::ListOffers {
    let is_visible = |offer: &Offer| {
        query.framework_id.as_ref().is_none_or(|id| *id == *offer.framework)
            && query.agent_id.as_ref().is_none_or(|id| *id == offer.agent)
            && visibility.role(&offer.role)
            && snapshot
                .framework(&offer.framework)
                .is_some_and(|framework| visibility.framework(&framework.info))
    };
    let all: Vec<&Offer> =
        snapshot.offers.values().map(|offer| &**offer).filter(|offer| is_visible(offer)).collect();
    let part = all.iter().skip(as_count(query.offset())).take(as_count(query.limit()));
    let part: Vec<&Offer> = part.copied().collect();
    response::ListOffers {
        total: all.len() as u64,
        offers: part.iter().map(|offer| offer.to_proto()).collect(),
        frameworks: names(snapshot, part.iter().map(|offer| &*offer.framework)),
    }
}

//! Role weights, the simplest way to make a master write to its registry.

use serde_json::json;

use super::http::{Connection, get_json, request_bytes};

/// Sets a role's weight and returns whether the master acknowledged it. The master may exit instead.
pub(crate) fn set_weight(master: &str, role: &str) -> bool {
    let weights = json!([{ "role": role, "weight": 2.0 }]).to_string();
    let Ok(mut connection) = Connection::try_open(master) else { return false };
    connection.send(&request_bytes("PUT", "/weights", &[], weights.as_bytes()));
    connection.response().is_some_and(|response| response.status == 200)
}

/// Returns the roles that have a weight, sorted.
#[track_caller]
pub(crate) fn weighted_roles(master: &str) -> Vec<String> {
    let weights = get_json(master, "/weights");
    let weights = weights.as_array().expect("weights").iter();
    let mut roles: Vec<_> =
        weights.map(|weight| weight["role"].as_str().expect("a role").to_owned()).collect();
    roles.sort();
    roles
}

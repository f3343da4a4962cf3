//! The `resolv.conf` of a container on CNI networks.

use mesos_api::internal::container_dns_info::MesosInfo;
use serde_json::Value;

/// Returns the contents of `resolv.conf`, or `None` if the container uses the host's. `networks` has the name
/// of each network and the `dns` object of its plugins' result. The defaults apply if no result has name servers.
pub(super) fn contents(networks: &[(&str, &Value)], defaults: &[MesosInfo]) -> Option<String> {
    let named = |name: &str| defaults.iter().find(|entry| entry.network_name() == name);
    let entries = networks.iter().filter_map(|(name, _)| named(name).or_else(|| named("")));
    let defaults: Vec<Value> = entries.map(|entry| mesos_api::json::to_value(&entry.dns)).collect();
    let results: Vec<_> = networks.iter().map(|(_, dns)| *dns).collect();
    merge(&results).or_else(|| merge(&defaults.iter().collect::<Vec<_>>()))
}

fn merge(settings: &[&Value]) -> Option<String> {
    let line = |keyword: &str, words: &[&str]| match words {
        [] => String::new(),
        words => format!("{keyword} {}\n", words.join(" ")),
    };
    let list = |key: &str| {
        let mut all = Vec::new();
        for word in settings.iter().filter_map(|dns| dns[key].as_array()).flatten().filter_map(Value::as_str)
        {
            all.extend((!all.contains(&word)).then_some(word));
        }
        all
    };
    let servers: String = list("nameservers").chunks(1).map(|server| line("nameserver", server)).collect();
    let domain = settings.iter().find_map(|dns| dns["domain"].as_str().filter(|domain| !domain.is_empty()));
    let rest = [
        line("domain", domain.as_slice()),
        line("search", &list("search")),
        line("options", &list("options")),
    ];
    (!servers.is_empty()).then(|| servers + &rest.concat())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn plugins_take_precedence_over_named_and_general_defaults() {
        let entry = |name: &str, server: &str| {
            mesos_api::json::from_value(&json!({ "network_name": name, "dns": { "nameservers": [server] } }))
                .unwrap()
        };
        let defaults = [entry("", "any"), entry("a", "named")];
        let full =
            json!({ "nameservers": ["1", "2"], "domain": "d", "search": ["s", "t"], "options": ["ndots:2"] });
        let none = Value::Null;
        for (networks, expected) in [
            (
                &[("a", &full), ("b", &full)][..],
                "nameserver 1\nnameserver 2\ndomain d\nsearch s t\noptions ndots:2\n",
            ),
            (&[("a", &none)], "nameserver named\n"),
            (&[("b", &none), ("c", &none)], "nameserver any\n"),
        ] {
            assert_eq!(contents(networks, &defaults).as_deref(), Some(expected));
        }
        assert_eq!(contents(&[("a", &none)], &[]), None);
    }
}

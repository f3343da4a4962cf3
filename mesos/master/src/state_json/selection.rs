//! Pagination and field selection for long lists.

use std::num::IntErrorKind;

use libprocess::http::Query;
use serde::ser::{Error, Serialize, SerializeMap, Serializer};

/// The requested page of a list and the requested fields of its items. The default is everything, as in
/// Mesos.
#[derive(Clone, Debug, Default)]
pub(crate) struct Selection<'a> {
    offset: usize,
    limit: Option<usize>,
    /// `None` selects all fields.
    fields: Option<Vec<&'a str>>,
}

impl<'a> Selection<'a> {
    /// Parses the `offset`, `limit` and `fields` query parameters. A negative limit means unlimited, and an
    /// empty number counts as absent.
    pub(crate) fn of(query: &'a Query, default_limit: Option<usize>) -> Result<Self, String> {
        let number = |name| match query.get(name).filter(|text| !text.is_empty()).map(str::parse::<isize>) {
            Some(Err(error)) if *error.kind() == IntErrorKind::PosOverflow => Ok(Some(isize::MAX)),
            number => number.transpose().map_err(|_| format!("Invalid '{name}': expected an integer")),
        };
        let offset = usize::try_from(number("offset")?.unwrap_or(0));
        Ok(Self {
            offset: offset.map_err(|_| "Invalid 'offset': it cannot be negative")?,
            limit: number("limit")?.map_or(default_limit, |limit| usize::try_from(limit).ok()),
            fields: query.get("fields").map(|names| names.split(',').map(str::trim).collect()),
        })
    }

    /// Returns the requested page of `list`.
    pub(super) fn page<T>(&self, list: impl Iterator<Item = T>) -> impl Iterator<Item = T> {
        list.skip(self.offset).take(self.limit.unwrap_or(usize::MAX))
    }

    /// Returns whether all fields are requested.
    pub(super) fn is_whole(&self) -> bool {
        self.fields.is_none()
    }

    /// Returns whether the field is requested.
    pub(super) fn has(&self, name: &str) -> bool {
        self.fields.as_ref().is_none_or(|fields| fields.contains(&name))
    }

    /// Wraps an object so that only the requested fields are serialized.
    pub(super) fn pick<T: Serialize>(&self, object: T) -> SelectedFields<'_, T> {
        SelectedFields { selection: self, object }
    }
}

/// An object restricted to the requested fields.
pub(super) struct SelectedFields<'a, T> {
    selection: &'a Selection<'a>,
    object: T,
}

impl<T: Serialize> Serialize for SelectedFields<'_, T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.selection.is_whole() {
            return self.object.serialize(serializer);
        }
        let object = serde_json::to_value(&self.object).map_err(S::Error::custom)?;
        let mut map = serializer.serialize_map(None)?;
        for (name, value) in object.as_object().into_iter().flatten() {
            if self.selection.has(name) {
                map.serialize_entry(name, value)?;
            }
        }
        map.end()
    }
}

#[cfg(test)]
mod tests {
    use libprocess::http::Request;
    use serde_json::json;

    use super::*;

    #[test]
    fn query_selects_page_and_fields() {
        let check = |query: &str, page: &[u32], object: serde_json::Value| {
            let request = Request::get(&format!("/slaves{query}"));
            let selection = Selection::of(&request.query, Some(3)).unwrap();
            assert_eq!(selection.page(1..=4).collect::<Vec<_>>(), page, "{query}");
            let picked = serde_json::to_value(selection.pick(json!({"id": 1, "pid": 2})));
            assert_eq!(picked.unwrap(), object, "{query}");
        };
        check("", &[1, 2, 3], json!({"id": 1, "pid": 2}));
        check("?offset=1&limit=2", &[2, 3], json!({"id": 1, "pid": 2}));
        check("?offset=&limit=-1&fields=pid,%20none", &[1, 2, 3, 4], json!({"pid": 2}));
        check("?offset=9&fields=", &[], json!({}));
        check("?offset=18446744073709551616&fields=", &[], json!({}));
        for query in ["limit=x", "limit=1.5", "offset=-1", "offset=1%201"] {
            assert!(
                Selection::of(&Request::get(&format!("/slaves?{query}")).query, None).is_err(),
                "{query}"
            );
        }
    }
}

//! Parsing and formatting of agent attributes in the `--attributes` syntax.

use mesos_api::v1::{Attribute, value};
use mesos_resources::Resources;
use stout::interval::IntervalSet;

/// Parses `name:value` pairs separated by semicolons or newlines. A value is a number, ranges such as
/// `[1-5,8-9]`, or text.
///
/// # Errors
///
/// Returns a message that quotes the invalid attribute.
pub fn parse(text: &str) -> Result<Vec<Attribute>, String> {
    text.split([';', '\n']).map(str::trim).filter(|part| !part.is_empty()).map(one).collect()
}

fn one(part: &str) -> Result<Attribute, String> {
    let malformed = |why: &str| format!("invalid attribute '{part}': {why}");
    let (name, text) = part.split_once(':').ok_or_else(|| malformed("expected 'name:value'"))?;
    let (name, text) = (name.trim(), text.trim());
    if name.is_empty() || text.is_empty() {
        return Err(malformed("the name and the value must not be empty"));
    }
    let mut attribute = Attribute { name: name.to_owned(), ..Attribute::default() };
    if let Some(number) = text.parse::<f64>().ok().filter(|number| number.is_finite()) {
        attribute.set_type(value::Type::Scalar);
        attribute.scalar = Some(value::Scalar { value: number });
    } else if text.starts_with('[') {
        // Ranges have the same syntax as in resources.
        let parsed = Resources::parse(&format!("ranges:{text}"), "*")
            .map_err(|error| malformed(&error.to_string()))?;
        let ranges = parsed.to_protos().into_iter().find_map(|resource| resource.ranges);
        attribute.set_type(value::Type::Ranges);
        attribute.ranges = Some(ranges.unwrap_or_default());
    } else if text.starts_with('{') {
        return Err(malformed("sets are not supported"));
    } else {
        attribute.set_type(value::Type::Text);
        attribute.text = Some(value::Text { value: text.to_owned() });
    }
    Ok(attribute)
}

/// Formats an attribute in the syntax that [`parse`] accepts.
#[must_use]
pub fn format_attribute(attribute: &Attribute) -> String {
    let value = match attribute.r#type() {
        value::Type::Scalar => attribute.scalar.as_ref().map_or(0.0, |scalar| scalar.value).to_string(),
        value::Type::Ranges => ranges(attribute).to_string(),
        value::Type::Text => attribute.text.as_ref().map(|text| text.value.clone()).unwrap_or_default(),
        value::Type::Set => {
            let items = attribute.set.iter().flat_map(|set| &set.item).cloned().collect::<Vec<_>>();
            format!("{{{}}}", items.join(","))
        }
    };
    format!("{}:{value}", attribute.name)
}

/// Returns the values of a ranges attribute as an interval set.
pub(crate) fn ranges(attribute: &Attribute) -> IntervalSet<u64> {
    let mut set = IntervalSet::default();
    for range in attribute.ranges.iter().flat_map(|ranges| &ranges.range) {
        if range.begin <= range.end {
            set.insert(range.begin..=range.end);
        }
    }
    set
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_parse_as_scalar_ranges_or_text() {
        let parsed = parse("rack:abc; level:10.5;\nports:[1-5,8-9]; url:a:b").unwrap();
        let shown: Vec<String> = parsed.iter().map(mesos_api::json::to_string).collect();
        assert_eq!(
            shown,
            [
                r#"{"name":"rack","type":"TEXT","text":{"value":"abc"}}"#,
                r#"{"name":"level","type":"SCALAR","scalar":{"value":10.5}}"#,
                r#"{"name":"ports","type":"RANGES","ranges":{"range":[{"begin":1,"end":5},{"begin":8,"end":9}]}}"#,
                r#"{"name":"url","type":"TEXT","text":{"value":"a:b"}}"#,
            ]
        );
        let formatted: Vec<String> = parsed.iter().map(format_attribute).collect();
        assert_eq!(parse(&formatted.join(";")), Ok(parsed));
        for text in ["rack", ":a", "a:", "p:[1-", "s:{a}"] {
            assert!(parse(text).is_err(), "{text}");
        }
    }
}

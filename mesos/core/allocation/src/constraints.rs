//! Offer constraints: conditions on the attributes of the agents that a framework is offered.

use std::collections::BTreeMap;
use std::sync::Arc;

use mesos_api::v1::scheduler::attribute_constraint::predicate::Predicate;
use mesos_api::v1::scheduler::attribute_constraint::selector::{PseudoattributeType, Selector};
use mesos_api::v1::scheduler::{AttributeConstraint, OfferConstraints, offer_constraints};
use mesos_api::v1::{AgentInfo, value};
use regex_lite::{Regex, RegexBuilder};

/// The maximum number of constraints per framework. Each is evaluated for every agent.
const CONSTRAINTS_MAX: usize = 10_000;
/// The maximum number of those that are regular expressions.
const REGEXES_MAX: usize = 1000;
/// The maximum size of a regular expression, as text and compiled.
const REGEX_BYTES_MAX: usize = 16 * 1024;

/// A framework's validated offer constraints.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Constraints(pub(crate) BTreeMap<String, Arc<RoleConstraints>>);

/// Alternative groups of constraints.
#[derive(Debug, PartialEq)]
pub(crate) struct RoleConstraints(Vec<Vec<Constraint>>);

#[derive(Debug, PartialEq)]
struct Constraint {
    property: Property,
    test: Test,
    negated: bool,
}

#[derive(Debug, PartialEq)]
enum Property {
    Attribute(String),
    Hostname,
    Region,
    Zone,
}

#[derive(Debug, PartialEq)]
enum Test {
    Exists,
    Equals(String),
    Matches(Pattern),
}

/// A regular expression that must match a whole value.
#[derive(Debug)]
struct Pattern(Regex);

impl PartialEq for Pattern {
    fn eq(&self, other: &Self) -> bool {
        self.0.as_str() == other.0.as_str()
    }
}

impl Constraints {
    /// Validates and compiles constraints.
    ///
    /// # Errors
    ///
    /// Fails on an empty group, an incomplete constraint, an invalid regular expression or an exceeded limit.
    pub fn new(constraints: &OfferConstraints) -> Result<Self, String> {
        let groups = constraints.role_constraints.values().flat_map(|role| &role.groups);
        let all = groups.flat_map(|group| &group.attribute_constraints);
        let regexes = all.clone().filter(|it| {
            matches!(it.predicate.predicate, Some(Predicate::TextMatches(_) | Predicate::TextNotMatches(_)))
        });
        if all.count() > CONSTRAINTS_MAX || regexes.count() > REGEXES_MAX {
            return Err(format!(
                "the maximum is {CONSTRAINTS_MAX} constraints, including {REGEXES_MAX} regular expressions"
            ));
        }
        let mut roles = BTreeMap::new();
        for (role, groups) in &constraints.role_constraints {
            let compiled = RoleConstraints::new(groups).map_err(|error| format!("role '{role}': {error}"))?;
            roles.insert(role.clone(), Arc::new(compiled));
        }
        Ok(Self(roles))
    }
}

impl RoleConstraints {
    fn new(role: &offer_constraints::RoleConstraints) -> Result<Self, String> {
        if role.groups.is_empty() || role.groups.iter().any(|group| group.attribute_constraints.is_empty()) {
            return Err("'groups' and their 'attribute_constraints' must not be empty".to_owned());
        }
        let groups =
            role.groups.iter().map(|it| it.attribute_constraints.iter().map(Constraint::new).collect());
        groups.collect::<Result<_, _>>().map(Self)
    }

    pub(crate) fn allow(&self, agent: &AgentInfo) -> bool {
        self.0.iter().any(|group| group.iter().all(|constraint| constraint.holds(agent)))
    }
}

impl Constraint {
    fn new(constraint: &AttributeConstraint) -> Result<Self, String> {
        const NO_SELECTOR: &str = "a 'selector' needs an 'attribute_name' or a known 'pseudoattribute_type'";
        let property = match constraint.selector.selector.as_ref().ok_or(NO_SELECTOR)? {
            Selector::AttributeName(name) => Property::Attribute(name.clone()),
            Selector::PseudoattributeType(number) => match PseudoattributeType::try_from(*number) {
                Ok(PseudoattributeType::Hostname) => Property::Hostname,
                Ok(PseudoattributeType::Region) => Property::Region,
                Ok(PseudoattributeType::Zone) => Property::Zone,
                Ok(PseudoattributeType::Unknown) | Err(_) => return Err(NO_SELECTOR.to_owned()),
            },
        };
        let predicate = constraint.predicate.predicate.as_ref().ok_or("a 'predicate' is empty or unknown")?;
        let (test, negated) = match predicate {
            Predicate::Exists(_) => (Test::Exists, false),
            Predicate::NotExists(_) => (Test::Exists, true),
            Predicate::TextEquals(it) => (Test::Equals(it.value.clone()), false),
            Predicate::TextNotEquals(it) => (Test::Equals(it.value.clone()), true),
            Predicate::TextMatches(it) => (Test::Matches(Pattern::new(&it.regex)?), false),
            Predicate::TextNotMatches(it) => (Test::Matches(Pattern::new(&it.regex)?), true),
        };
        Ok(Self { property, test, negated })
    }

    fn holds(&self, agent: &AgentInfo) -> bool {
        let domain = || agent.domain.as_ref()?.fault_domain.as_ref();
        let text = match &self.property {
            Property::Hostname => Some(&*agent.hostname),
            Property::Region => domain().map(|it| &*it.region.name),
            Property::Zone => domain().map(|it| &*it.zone.name),
            Property::Attribute(name) => match agent.attributes.iter().find(|it| it.name == *name) {
                // The scheduler decides how a number or a range compares with text.
                Some(it) if it.r#type() != value::Type::Text && self.test != Test::Exists => return true,
                found => found.map(|it| it.text.as_ref().map_or("", |text| &text.value)),
            },
        };
        let passes = text.is_some_and(|text| match &self.test {
            Test::Exists => true,
            Test::Equals(value) => text == value,
            Test::Matches(pattern) => pattern.0.is_match(text),
        });
        passes != self.negated
    }
}

impl Pattern {
    fn new(source: &str) -> Result<Self, String> {
        if source.len() > REGEX_BYTES_MAX {
            return Err(format!("a regular expression is longer than {REGEX_BYTES_MAX} bytes"));
        }
        let build = |text: &str| RegexBuilder::new(text).size_limit(REGEX_BYTES_MAX).build();
        let text = from_re2(source);
        // Check it alone first, because the group would make `a)(b` valid.
        let anchored = build(&text).and_then(|_| build(&format!(r"\A(?:{text})\z")));
        anchored.map(Self).map_err(|error| format!("invalid regular expression '{source:.100}': {error}"))
    }
}

/// Replaces RE2's `\Q...\E`, which Java's `Pattern.quote` produces, with escaped text, and escapes the
/// hyphen in `[\w-.]`.
fn from_re2(mut source: &str) -> String {
    let mut expanded = String::new();
    while let Some((before, after)) = source.split_once('\\') {
        expanded.push_str(before);
        let mut rest = after.chars();
        let escaped = rest.next();
        source = rest.as_str();
        if escaped == Some('Q') {
            let literal;
            (literal, source) = source.split_once(r"\E").unwrap_or((source, ""));
            expanded.push_str(&regex_lite::escape(literal));
        } else {
            expanded.push('\\');
            expanded.extend(escaped);
            if escaped.is_some_and(|class| "dswDSW".contains(class)) && source.starts_with('-') {
                expanded.push('\\');
            }
        }
    }
    expanded + source
}

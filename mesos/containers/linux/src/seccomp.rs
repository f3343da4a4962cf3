//! System call filtering with seccomp.
//!
//! Profiles use the format of Docker and other container engines: a default action, plus rules for named
//! system calls.

use std::collections::BTreeMap;
use std::io;

use seccompiler::{
    BackendError, BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition, SeccompFilter,
    SeccompRule, TargetArch, sock_filter,
};
use serde::{Deserialize, Serialize};

use crate::capabilities::Capabilities;

mod builtin;
pub(crate) mod names;

/// A seccomp profile in its JSON form.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Profile {
    default_action: String,
    #[serde(default)]
    default_errno_ret: Option<u32>,
    #[serde(default)]
    syscalls: Vec<Rule>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Rule {
    #[serde(default)]
    names: Vec<String>,
    #[serde(default)]
    name: Option<String>,
    action: String,
    #[serde(default)]
    errno_ret: Option<u32>,
    #[serde(default)]
    args: Option<Vec<Argument>>,
    #[serde(default)]
    includes: Condition,
    #[serde(default)]
    excludes: Condition,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Argument {
    index: u8,
    value: u64,
    #[serde(default)]
    value_two: u64,
    op: String,
}

/// A condition under which a rule is included or excluded.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Condition {
    arches: Vec<String>,
    caps: Vec<String>,
}

/// The compiled BPF filters that the kernel runs on each system call.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Filters(Vec<Vec<(u16, u8, u8, u32)>>);

const ARCHITECTURE: &str = if cfg!(target_arch = "x86_64") { "amd64" } else { "arm64" };

impl Condition {
    /// Returns whether both the architecture and the capability criteria match. An empty list matches.
    fn matches_all(&self, capabilities: Capabilities) -> bool {
        let has = |name: &String| {
            capabilities.to_string().split(", ").any(|known| name.strip_prefix("CAP_") == Some(known))
        };
        (self.arches.is_empty() || self.arches.iter().any(|arch| arch == ARCHITECTURE))
            && self.caps.iter().all(has)
    }

    /// Returns whether either the architecture or the capability criterion matches. An empty list does not
    /// match.
    fn matches_any(&self, capabilities: Capabilities) -> bool {
        let only = |arches: &[String], caps: &[String]| Self { arches: arches.into(), caps: caps.into() };
        (!self.arches.is_empty() && only(&self.arches, &[]).matches_all(capabilities))
            || (!self.caps.is_empty() && only(&[], &self.caps).matches_all(capabilities))
    }
}

/// An error compiling a profile.
#[derive(Debug, thiserror::Error)]
pub enum ProfileError {
    /// The name of an action is unknown.
    #[error("unknown action '{0}'")]
    Action(String),
    /// The name of a comparison operator is unknown.
    #[error("unknown comparison operator '{0}'")]
    Operator(String),
    /// The rule for the named system call is invalid.
    #[error("rule for '{0}'")]
    Rule(String, #[source] BackendError),
    /// The profile cannot be expressed as a filter on this architecture.
    #[error(transparent)]
    Filter(#[from] BackendError),
}

impl Profile {
    /// Compiles the filters for a process that can have these capabilities. System calls that do not exist on
    /// this architecture are skipped, since they cannot be made.
    ///
    /// # Errors
    ///
    /// Fails if the profile is invalid.
    pub fn compile(&self, capabilities: Capabilities) -> Result<Filters, ProfileError> {
        let default = action(&self.default_action, self.default_errno_ret)?;
        // A filter has only one action besides its default. The kernel runs all filters and applies the
        // strictest result, so each action gets its own filter, and the first filter allows the calls that
        // the others handle.
        let mut by_action: BTreeMap<u32, (SeccompAction, BTreeMap<i64, Vec<SeccompRule>>)> = BTreeMap::new();
        let mut named: BTreeMap<i64, Vec<SeccompRule>> = BTreeMap::new();
        for rule in &self.syscalls {
            if !rule.includes.matches_all(capabilities) || rule.excludes.matches_any(capabilities) {
                continue;
            }
            let action = action(&rule.action, rule.errno_ret)?;
            let conditions = rule.args.iter().flatten().map(condition).collect::<Result<Vec<_>, _>>()?;
            for name in rule.names.iter().chain(&rule.name) {
                let Some(number) = names::number(name) else { continue };
                let own = &mut by_action
                    .entry(u32::from(action.clone()))
                    .or_insert_with(|| (action.clone(), BTreeMap::new()))
                    .1;
                for rules in [own, &mut named] {
                    add(rules, number, &conditions)
                        .map_err(|error| ProfileError::Rule(name.clone(), error))?;
                }
            }
        }
        let mut filters = Vec::new();
        if default != SeccompAction::Allow {
            filters.push((named, default, SeccompAction::Allow));
        }
        for (own, rules) in by_action.into_values() {
            if own != SeccompAction::Allow {
                filters.push((rules, SeccompAction::Allow, own));
            }
        }
        let architecture = TargetArch::try_from(std::env::consts::ARCH)?;
        let programs = filters.into_iter().map(|(rules, otherwise, on_match)| {
            let filter = SeccompFilter::new(rules, otherwise, on_match, architecture);
            let program = filter.and_then(BpfProgram::try_from)?;
            Ok(program.iter().map(|step| (step.code, step.jt, step.jf, step.k)).collect())
        });
        programs.collect::<Result<_, ProfileError>>().map(Filters)
    }
}

/// Adds a rule for a system call. A rule without conditions matches every call and overrides the other rules.
fn add(
    rules: &mut BTreeMap<i64, Vec<SeccompRule>>,
    number: i64,
    conditions: &[SeccompCondition],
) -> Result<(), BackendError> {
    let known = rules.get(&number).map(Vec::is_empty);
    if conditions.is_empty() {
        rules.insert(number, Vec::new());
    } else if known != Some(true) {
        let rule = SeccompRule::new(conditions.to_vec())?;
        rules.entry(number).or_default().push(rule);
    }
    Ok(())
}

fn action(name: &str, errno: Option<u32>) -> Result<SeccompAction, ProfileError> {
    Ok(match name {
        "SCMP_ACT_ALLOW" => SeccompAction::Allow,
        "SCMP_ACT_ERRNO" => SeccompAction::Errno(errno.unwrap_or(libc::EPERM as u32)),
        "SCMP_ACT_KILL" | "SCMP_ACT_KILL_THREAD" => SeccompAction::KillThread,
        "SCMP_ACT_KILL_PROCESS" => SeccompAction::KillProcess,
        "SCMP_ACT_LOG" => SeccompAction::Log,
        "SCMP_ACT_TRAP" => SeccompAction::Trap,
        _ => return Err(ProfileError::Action(name.to_owned())),
    })
}

fn condition(argument: &Argument) -> Result<SeccompCondition, ProfileError> {
    let (operator, value) = match argument.op.as_str() {
        "SCMP_CMP_EQ" => (SeccompCmpOp::Eq, argument.value),
        "SCMP_CMP_NE" => (SeccompCmpOp::Ne, argument.value),
        "SCMP_CMP_LT" => (SeccompCmpOp::Lt, argument.value),
        "SCMP_CMP_LE" => (SeccompCmpOp::Le, argument.value),
        "SCMP_CMP_GT" => (SeccompCmpOp::Gt, argument.value),
        "SCMP_CMP_GE" => (SeccompCmpOp::Ge, argument.value),
        "SCMP_CMP_MASKED_EQ" => (SeccompCmpOp::MaskedEq(argument.value), argument.value_two),
        operator => return Err(ProfileError::Operator(operator.to_owned())),
    };
    Ok(SeccompCondition::new(argument.index, SeccompCmpArgLen::Qword, operator, value)?)
}

impl Filters {
    /// Applies the filters to the calling thread and its descendants, which can then no longer gain
    /// privileges through `exec`.
    ///
    /// # Errors
    ///
    /// Fails if the kernel rejects a filter.
    pub fn apply(&self) -> io::Result<()> {
        for program in &self.0 {
            let steps = program.iter().map(|&(code, jt, jf, k)| sock_filter { code, jt, jf, k });
            seccompiler::apply_filter(&steps.collect::<Vec<_>>()).map_err(io::Error::other)?;
        }
        Ok(())
    }

    /// Returns whether there are no filters.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

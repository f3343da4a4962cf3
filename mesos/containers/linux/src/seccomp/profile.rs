//! Docker's format of profiles, and the selection of their rules.

use std::collections::{BTreeMap, BTreeSet};

use serde::de::IgnoredAny;
use serde::{Deserialize, Deserializer};

use super::abi::known_calls;
use super::rules::{Action, Case, Comparison, Operator, Policy};
use super::{Abi, Host, KernelVersion, ProfileError};
use crate::capabilities::Capabilities;

const ARGUMENTS_MAX: usize = 6;
const ERRNO_MAX: u32 = 4095;

/// The keys of Docker and Podman that have no effect here.
const IGNORED_KEYS: [&str; 5] = ["comment", "defaultErrno", "errno", "listenerMetadata", "listenerPath"];

/// The architectures in `arches`.
const SHORT_NAMES: &str = "\
    amd64 arm arm64 loong64 loongarch64 mips mips3l64n32 mips64 mips64n32 mipsel mipsel64 mipsel64n32 mipsle ppc ppc64 \
    ppc64le riscv64 s390 s390x x32 x86";

/// The architectures in `architectures` and `archMap`, after `SCMP_ARCH_`.
const NAMES: &str = "\
    AARCH64 ARM LOONGARCH64 M68K MIPS MIPS64 MIPS64N32 MIPSEL MIPSEL64 MIPSEL64N32 PARISC PARISC64 PPC PPC64 PPC64LE \
    RISCV64 S390 S390X SH SHEB X32 X86 X86_64";

/// The keys of an object that it has no field for.
type OtherKeys = BTreeMap<String, IgnoredAny>;

/// Rejects a misspelled key, which would drop or change a rule. One that does not start with a letter is a comment.
fn check_keys(keys: &OtherKeys) -> Result<(), ProfileError> {
    let is_unknown =
        |key: &&String| key.starts_with(char::is_alphabetic) && !IGNORED_KEYS.contains(&key.as_str());
    keys.keys().find(is_unknown).map_or(Ok(()), |key| Err(ProfileError::unknown("key", key)))
}

fn is_among(names: &str, name: &str) -> bool {
    names.split(' ').any(|known| known == name)
}

/// A seccomp profile in its JSON form.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Profile {
    pub(super) default_action: String,
    pub(super) default_errno_ret: Option<u32>,
    #[serde(default, deserialize_with = "nullable")]
    pub(super) architectures: Vec<String>,
    #[serde(default, deserialize_with = "nullable")]
    pub(super) arch_map: Vec<Architectures>,
    #[serde(default, deserialize_with = "nullable")]
    pub(super) flags: Vec<String>,
    #[serde(default, deserialize_with = "nullable")]
    pub(super) syscalls: Vec<Rule>,
    #[serde(flatten)]
    pub(super) others: OtherKeys,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Architectures {
    architecture: String,
    #[serde(default, deserialize_with = "nullable")]
    sub_architectures: Vec<String>,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Rule {
    #[serde(default, deserialize_with = "nullable")]
    pub(super) names: Vec<String>,
    #[serde(default, deserialize_with = "nullable")]
    pub(super) name: String,
    pub(super) action: String,
    pub(super) errno_ret: Option<u32>,
    #[serde(default, deserialize_with = "nullable")]
    pub(super) args: Vec<Argument>,
    #[serde(default, deserialize_with = "nullable")]
    pub(super) includes: Criteria,
    #[serde(default, deserialize_with = "nullable")]
    pub(super) excludes: Criteria,
    #[serde(flatten)]
    pub(super) others: OtherKeys,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Argument {
    pub(super) index: u8,
    pub(super) value: u64,
    #[serde(default)]
    pub(super) value_two: u64,
    pub(super) op: String,
}

/// The hosts and processes for which a rule is included or excluded.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Criteria {
    #[serde(default, deserialize_with = "nullable")]
    arches: Vec<String>,
    #[serde(default, deserialize_with = "nullable")]
    caps: Vec<String>,
    #[serde(default, deserialize_with = "nullable")]
    min_kernel: String,
    #[serde(flatten)]
    others: OtherKeys,
}

/// Go writes an empty value as `null`.
fn nullable<'de, D: Deserializer<'de>, T: Deserialize<'de> + Default>(from: D) -> Result<T, D::Error> {
    Option::deserialize(from).map(Option::unwrap_or_default)
}

impl Criteria {
    /// Returns whether each criterion holds. Every capability is a criterion of its own.
    fn evaluate(&self, host: Host) -> Result<Vec<bool>, ProfileError> {
        check_keys(&self.others)?;
        if let Some(name) = self.arches.iter().find(|name| !is_among(SHORT_NAMES, name)) {
            return Err(ProfileError::unknown("architecture", name));
        }
        let mut results = Vec::new();
        if !self.arches.is_empty() {
            results.push(self.arches.iter().any(|name| name == host.native.short_name()));
        }
        for name in &self.caps {
            let capability: caps::Capability =
                name.parse().map_err(|_| ProfileError::unknown("capability", name))?;
            results.push(Capabilities::from_iter([capability.index()]).is_within(host.capabilities));
        }
        if !self.min_kernel.is_empty() {
            let minimum = KernelVersion::parse(&self.min_kernel);
            results.push(
                host.kernel >= minimum.ok_or_else(|| ProfileError::unknown("minKernel", &self.min_kernel))?,
            );
        }
        Ok(results)
    }
}

impl Rule {
    fn names(&self) -> &[String] {
        if self.name.is_empty() { &self.names } else { std::slice::from_ref(&self.name) }
    }

    fn applies(&self, host: Host) -> Result<bool, ProfileError> {
        let (included, excluded) = (self.includes.evaluate(host)?, self.excludes.evaluate(host)?);
        Ok(!included.contains(&false) && !excluded.contains(&true))
    }

    fn cases(&self) -> Result<Vec<Case>, ProfileError> {
        check_keys(&self.others)?;
        if self.name.is_empty() == self.names.is_empty() {
            return Err(ProfileError::Invalid("a rule needs either 'name' or 'names'"));
        }
        let action = action(&self.action, self.errno_ret)?;
        let comparisons = self.args.iter().map(Argument::comparison).collect::<Result<Vec<_>, _>>()?;
        let indexes: BTreeSet<u8> = comparisons.iter().map(|comparison| comparison.index).collect();
        if indexes.len() == comparisons.len() {
            return Ok(vec![Case { comparisons, action }]);
        }
        // As in runc, the comparisons are alternatives if two of them have the same argument.
        Ok(comparisons.into_iter().map(|comparison| Case { comparisons: vec![comparison], action }).collect())
    }
}

impl Argument {
    fn comparison(&self) -> Result<Comparison, ProfileError> {
        if usize::from(self.index) >= ARGUMENTS_MAX {
            return Err(ProfileError::Invalid("the 'index' of an argument must be 0 to 5"));
        }
        let whole = |operator| Comparison { index: self.index, mask: u64::MAX, operator, value: self.value };
        Ok(match self.op.as_str() {
            "SCMP_CMP_EQ" => whole(Operator::Equal),
            "SCMP_CMP_NE" => whole(Operator::NotEqual),
            "SCMP_CMP_LT" => whole(Operator::Less),
            "SCMP_CMP_LE" => whole(Operator::LessOrEqual),
            "SCMP_CMP_GT" => whole(Operator::Greater),
            "SCMP_CMP_GE" => whole(Operator::GreaterOrEqual),
            "SCMP_CMP_MASKED_EQ" => {
                Comparison { mask: self.value, value: self.value_two & self.value, ..whole(Operator::Equal) }
            }
            name => return Err(ProfileError::unknown("comparison operator", name)),
        })
    }
}

fn action(name: &str, errno: Option<u32>) -> Result<Action, ProfileError> {
    let errno = errno.unwrap_or(libc::EPERM as u32);
    if errno > ERRNO_MAX {
        return Err(ProfileError::Invalid("an error number must be at most 4095"));
    }
    Ok(Action(match name {
        "SCMP_ACT_ALLOW" => libc::SECCOMP_RET_ALLOW,
        "SCMP_ACT_ERRNO" => libc::SECCOMP_RET_ERRNO | errno,
        "SCMP_ACT_KILL" | "SCMP_ACT_KILL_THREAD" => libc::SECCOMP_RET_KILL_THREAD,
        "SCMP_ACT_KILL_PROCESS" => libc::SECCOMP_RET_KILL_PROCESS,
        "SCMP_ACT_LOG" => libc::SECCOMP_RET_LOG,
        "SCMP_ACT_TRACE" => libc::SECCOMP_RET_TRACE | errno,
        "SCMP_ACT_TRAP" => libc::SECCOMP_RET_TRAP,
        _ => return Err(ProfileError::unknown("action", name)),
    }))
}

impl Profile {
    /// Returns the names in the rules that are not those of a known system call. Such a call gets the default action,
    /// or `ENOSYS`, so compiling fails if that would allow what its rule denies.
    #[must_use]
    pub fn unknown_calls(&self) -> Vec<&str> {
        let known = known_calls();
        let names = self.syscalls.iter().flat_map(Rule::names).map(String::as_str);
        names.filter(|name| !known.contains(name)).collect()
    }

    /// Returns whether a rule applies only to a process with certain capabilities.
    #[must_use]
    pub fn depends_on_capabilities(&self) -> bool {
        self.syscalls.iter().any(|rule| !rule.includes.caps.is_empty())
    }

    pub(super) fn policy(&self, host: Host) -> Result<Policy<'_>, ProfileError> {
        check_keys(&self.others)?;
        let default = action(&self.default_action, self.default_errno_ret)?;
        let unknown = if default.is_permissive() { self.unknown_calls() } else { Vec::new() };
        let mut cases = Vec::new();
        for rule in &self.syscalls {
            let own = rule.cases()?;
            if !rule.applies(host)? {
                continue;
            }
            for name in rule.names() {
                if unknown.contains(&name.as_str()) && own.iter().any(|case| !case.action.is_permissive()) {
                    return Err(ProfileError::unknown("system call", name));
                }
                cases.extend(own.iter().map(|case| (name.as_str(), case.clone())));
            }
        }
        Ok(Policy { abis: self.abis(host.native)?, default, cases })
    }

    /// Returns the ABIs whose calls are filtered. A call of another one kills its process.
    fn abis(&self, native: Abi) -> Result<Vec<Abi>, ProfileError> {
        if !self.architectures.is_empty() && !self.arch_map.is_empty() {
            return Err(ProfileError::Invalid("a profile cannot have both 'architectures' and 'archMap'"));
        }
        let is_known = |name: &str| name.strip_prefix("SCMP_ARCH_").is_some_and(|name| is_among(NAMES, name));
        let mapped =
            self.arch_map.iter().flat_map(|it| it.sub_architectures.iter().chain([&it.architecture]));
        if let Some(name) = mapped.chain(&self.architectures).find(|name| !is_known(name)) {
            return Err(ProfileError::unknown("architecture", name));
        }
        let own = self.arch_map.iter().find(|entry| entry.architecture == native.name());
        let named = own.map_or(&self.architectures, |entry| &entry.sub_architectures);
        let is_used =
            |abi: &Abi| *abi == native || abi.kernel() == native && named.iter().any(|it| it == abi.name());
        Ok(Abi::ALL.into_iter().filter(is_used).collect())
    }

    pub(super) fn flags(&self) -> Result<u32, ProfileError> {
        let flag = |name: &String| match name.as_str() {
            // Only one thread exists when the filter is installed.
            "SECCOMP_FILTER_FLAG_TSYNC" => Ok(0),
            "SECCOMP_FILTER_FLAG_LOG" => Ok(libc::SECCOMP_FILTER_FLAG_LOG as u32),
            "SECCOMP_FILTER_FLAG_SPEC_ALLOW" => Ok(libc::SECCOMP_FILTER_FLAG_SPEC_ALLOW as u32),
            _ => Err(ProfileError::unknown("flag", name)),
        };
        self.flags.iter().try_fold(0, |all, name| Ok(all | flag(name)?))
    }
}

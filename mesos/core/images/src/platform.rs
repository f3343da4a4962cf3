//! Platform matching for multi-platform images.

use serde::{Deserialize, Serialize};

/// The platform that an image runs on, using Go's names as all registries do.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Platform {
    /// The operating system. Only `linux` images can run.
    pub os: String,
    /// The CPU architecture, such as `amd64` or `arm64`.
    pub architecture: String,
    /// The architecture variant, such as `v7`.
    pub variant: Option<String>,
}

impl Platform {
    /// Returns the platform that this program was built for.
    pub fn of_this_program() -> Self {
        let (architecture, variant) = match std::env::consts::ARCH {
            "x86_64" => ("amd64", None),
            "x86" => ("386", None),
            "aarch64" => ("arm64", Some("v8")),
            "arm" => ("arm", Some("v7")),
            "powerpc64" if cfg!(target_endian = "little") => ("ppc64le", None),
            "loongarch64" => ("loong64", None),
            // Go and Rust use the same name for the rest, such as riscv64 and s390x.
            other => (other, None),
        };
        Self { os: "linux".into(), architecture: architecture.into(), variant: variant.map(str::to_owned) }
    }

    /// Returns how closely `other` matches this platform, where lower is better, or `None` if it cannot run
    /// here.
    pub fn distance(&self, other: &Platform) -> Option<u32> {
        if self.os != other.os || self.architecture != other.architecture {
            return None;
        }
        let level = |platform: &Platform| {
            let variant = platform.variant.as_deref().unwrap_or("v0");
            variant.strip_prefix('v').and_then(|level| level.parse::<u32>().ok())
        };
        match (level(self), level(other)) {
            _ if self.variant == other.variant => Some(0),
            // The baseline variant runs on any host of the architecture. On amd64 it is called v1.
            (_, Some(0)) => Some(1),
            (Some(0), Some(1)) => Some(1),
            (Some(ours), Some(theirs)) if theirs <= ours => Some(1 + ours - theirs),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn platform(architecture: &str, variant: Option<&str>) -> Platform {
        Platform {
            os: "linux".into(),
            architecture: architecture.into(),
            variant: variant.map(str::to_owned),
        }
    }

    #[test]
    fn host_runs_its_own_and_lower_variants() {
        let arm = platform("arm", Some("v7"));
        assert_eq!(arm.distance(&platform("arm", Some("v7"))), Some(0));
        assert!(arm.distance(&platform("arm", Some("v6"))) < arm.distance(&platform("arm", Some("v5"))));
        assert_eq!(arm.distance(&platform("arm", Some("v8"))), None);
        assert_eq!(arm.distance(&platform("arm64", Some("v8"))), None);
        let amd = platform("amd64", None);
        assert_eq!(amd.distance(&platform("amd64", None)), Some(0));
        assert_eq!(amd.distance(&platform("amd64", Some("v1"))), Some(1));
        assert_eq!(amd.distance(&platform("amd64", Some("v3"))), None);
        let windows = Platform { os: "windows".into(), ..amd.clone() };
        assert_eq!(amd.distance(&windows), None);
    }
}

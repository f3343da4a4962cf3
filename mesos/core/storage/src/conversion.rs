//! Planning of operations: the plugin calls that they require and the resource conversions that they produce.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::csi::v1::VolumeCapability;
use mesos_api::csi::v1::volume_capability::access_mode::Mode;
use mesos_api::csi::v1::volume_capability::{AccessMode, AccessType, BlockVolume, MountVolume};
use mesos_api::v1;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::Type as OperationType;
use mesos_api::v1::resource::disk_info::Source;
use mesos_api::v1::resource::disk_info::source::{Mount, Path, Type};
use mesos_resources::{Conversion, Resource, ResourceError, Resources};

use crate::disks::{ReportedVolume, bytes, context, labels};
use crate::profiles::Mapping;

/// The work that an operation requires.
#[derive(Debug, Clone, PartialEq)]
pub enum Plan {
    /// No plugin call is needed: reservations and persistent volumes only change resource metadata.
    MetadataOnly,
    /// Create a volume that a container can use.
    Create(Box<Create>),
    /// Destroy a volume.
    Destroy(Box<Destroy>),
}

/// A plan to convert a RAW disk into a usable one.
#[derive(Debug, Clone, PartialEq)]
pub struct Create {
    /// The RAW disk to convert.
    pub source: v1::Resource,
    /// The target disk type.
    pub target: Type,
    /// The profile of the converted disk.
    pub profile: Option<String>,
    /// The access type and access mode of the volume.
    pub capability: VolumeCapability,
    /// The parameters to pass to the plugin.
    pub parameters: BTreeMap<String, String>,
    /// The volume that will back the disk.
    pub volume: VolumeSpec,
}

/// The volume that will back a disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum VolumeSpec {
    /// A pre-existing volume.
    Existing(ReportedVolume),
    /// A new volume.
    New {
        /// The size in bytes.
        bytes: u64,
        /// The ID of the snapshot to copy the contents from.
        snapshot: Option<String>,
    },
}

/// A plan to convert a disk back to RAW, or to delete the volume of a RAW disk.
#[derive(Debug, Clone, PartialEq)]
pub struct Destroy {
    /// The disk to convert.
    pub source: v1::Resource,
    /// The CSI volume ID.
    pub id: String,
    /// Whether the volume is deleted. A pre-existing volume without a profile is kept when it becomes RAW.
    pub is_deleted: bool,
}

/// Plans an operation.
///
/// # Errors
///
/// Fails if the operation is invalid for these disks and profiles. The message is reported to the framework.
pub fn plan(operation: &Operation, profiles: &Mapping) -> Result<Plan, String> {
    let missing = || "the operation has no resource".to_owned();
    match operation.r#type() {
        OperationType::Reserve
        | OperationType::Unreserve
        | OperationType::Create
        | OperationType::Destroy => Ok(Plan::MetadataOnly),
        OperationType::CreateVolume => {
            let create = operation.create_volume.as_ref().ok_or_else(missing)?;
            match create.target_type() {
                target @ (Type::Mount | Type::Path) => plan_create(&create.source, target, None, profiles),
                other => Err(format!("invalid target type {}: expected MOUNT or PATH", other.as_str_name())),
            }
        }
        OperationType::CreateBlock => {
            let create = operation.create_block.as_ref().ok_or_else(missing)?;
            plan_create(&create.source, Type::Block, None, profiles)
        }
        OperationType::CreateDisk => {
            let create = operation.create_disk.as_ref().ok_or_else(missing)?;
            match create.target_type() {
                target @ (Type::Mount | Type::Block) => {
                    plan_create(&create.source, target, create.target_profile.as_deref(), profiles)
                }
                other => Err(format!("invalid target type {}: expected MOUNT or BLOCK", other.as_str_name())),
            }
        }
        OperationType::DestroyDisk => {
            let destroy = operation.destroy_disk.as_ref().ok_or_else(missing)?;
            plan_destroy(&destroy.source, &[Type::Mount, Type::Block, Type::Raw])
        }
        OperationType::DestroyVolume => {
            let destroy = operation.destroy_volume.as_ref().ok_or_else(missing)?;
            plan_destroy(&destroy.volume, &[Type::Mount, Type::Path])
        }
        OperationType::DestroyBlock => {
            let destroy = operation.destroy_block.as_ref().ok_or_else(missing)?;
            plan_destroy(&destroy.block, &[Type::Block])
        }
        other => Err(format!("resource providers do not support the {} operation", other.as_str_name())),
    }
}

fn source_of(resource: &v1::Resource) -> Result<&Source, String> {
    let source = resource.disk.as_ref().and_then(|disk| disk.source.as_ref());
    source.ok_or_else(|| format!("resource '{}' is not a disk with a source", resource.name))
}

pub(crate) fn plan_create(
    resource: &v1::Resource,
    target: Type,
    target_profile: Option<&str>,
    profiles: &Mapping,
) -> Result<Plan, String> {
    let source = source_of(resource)?;
    if source.r#type() != Type::Raw {
        return Err(format!("invalid disk type {}: expected RAW", source.r#type().as_str_name()));
    }
    let size = Resource::from_proto(resource.clone()).map_err(|error| error.to_string())?;
    let size = bytes(size.scalar().unwrap_or_default());
    if source.profile.is_some() && target_profile.is_some() {
        return Err("'target_profile' must not be set for a disk that has a profile".to_owned());
    }
    let name = source.profile.as_deref().or(target_profile);
    let profile = name.map(|name| profiles.get(name).ok_or_else(|| format!("unknown disk profile '{name}'")));
    let profile = profile.transpose()?;
    let volume = match (&source.id, &source.profile) {
        (Some(id), _) => {
            VolumeSpec::Existing(ReportedVolume { id: id.clone(), bytes: size, context: context(source) })
        }
        (None, Some(_)) => VolumeSpec::New { bytes: size, snapshot: None },
        (None, None) => return Err("the disk has neither a profile nor a volume ID".to_owned()),
    };
    let (capability, parameters) = match profile {
        Some(profile) => (profile.capability.clone(), profile.parameters.clone()),
        None => (default_capability(target), BTreeMap::new()),
    };
    let is_block = matches!(capability.access_type, Some(AccessType::Block(_)));
    if is_block != (target == Type::Block) {
        let profile = name.unwrap_or_default();
        return Err(format!(
            "disks with profile '{profile}' cannot be converted to {}",
            target.as_str_name()
        ));
    }
    let (source, profile) = (resource.clone(), name.map(str::to_owned));
    Ok(Plan::Create(Box::new(Create { source, target, profile, capability, parameters, volume })))
}

/// Returns the default capability for a volume without a profile.
fn default_capability(target: Type) -> VolumeCapability {
    let access_type = match target {
        Type::Block => AccessType::Block(BlockVolume {}),
        _ => AccessType::Mount(MountVolume::default()),
    };
    let access_mode = AccessMode { mode: Mode::SingleNodeWriter.into() };
    VolumeCapability { access_mode: Some(access_mode), access_type: Some(access_type) }
}

fn plan_destroy(resource: &v1::Resource, types: &[Type]) -> Result<Plan, String> {
    let source = source_of(resource)?;
    if !types.contains(&source.r#type()) {
        let names: Vec<_> = types.iter().map(Type::as_str_name).collect();
        return Err(format!(
            "invalid disk type {}: expected {}",
            source.r#type().as_str_name(),
            names.join(" or ")
        ));
    }
    if resource.disk.as_ref().is_some_and(|disk| disk.persistence.is_some()) {
        return Err("the disk contains a persistent volume: destroy the persistent volume first".to_owned());
    }
    let id = source.id.clone().ok_or("the disk has no volume ID")?;
    let is_deleted = source.profile.is_some() || source.r#type() == Type::Raw;
    let destroy = Destroy { source: resource.clone(), id, is_deleted };
    Ok(Plan::Destroy(Box::new(destroy)))
}

impl Create {
    /// Returns the converted disk after its volume has been created. `root` is the mount root, relative to
    /// the agent's work directory.
    #[must_use]
    pub fn created(&self, volume: &ReportedVolume, root: &str) -> v1::Resource {
        let mut resource = self.source.clone();
        if let Some(source) = resource.disk.as_mut().and_then(|disk| disk.source.as_mut()) {
            source.set_type(self.target);
            source.id = Some(volume.id.clone());
            source.profile.clone_from(&self.profile);
            if let Some(metadata) = labels(&volume.context) {
                source.metadata = Some(metadata);
            }
            match self.target {
                Type::Mount => source.mount = Some(Mount { root: Some(root.to_owned()) }),
                Type::Path => source.path = Some(Path { root: Some(root.to_owned()) }),
                _ => {}
            }
        }
        resource
    }
}

impl Destroy {
    /// Returns the RAW disk that remains after the volume has been deleted or released. Nothing remains of a
    /// deleted volume that has no profile, because its capacity belongs to no known pool.
    #[must_use]
    pub fn destroyed(&self) -> Option<v1::Resource> {
        let mut resource = self.source.clone();
        let source = resource.disk.as_mut()?.source.as_mut()?;
        source.set_type(Type::Raw);
        (source.mount, source.path) = (None, None);
        if self.is_deleted {
            source.profile.as_ref()?;
            (source.id, source.metadata) = (None, None);
        }
        Some(resource)
    }
}

/// Reconstructs the plan that created a usable disk from its volume. Returns `None` for a RAW disk.
#[must_use]
pub fn origin(disk: &Resource, profiles: &Mapping) -> Option<Box<Create>> {
    let target = disk.disk_source().filter(|target| *target != Type::Raw)?;
    let source = disk.disk()?.source.clone();
    let mut raw = v1::Resource { disk: None, shared: None, ..disk.to_proto() };
    raw.disk.get_or_insert_default().source =
        source.map(|it| Source { r#type: Type::Raw.into(), mount: None, path: None, ..it });
    match plan_create(&raw, target, None, profiles) {
        Ok(Plan::Create(create)) => Some(create),
        _ => None,
    }
}

/// Returns the profiles that these disks and storage pools refer to.
#[must_use]
pub fn profiles_of(resources: &Resources) -> BTreeSet<String> {
    let source = |resource: &Resource| resource.disk().and_then(|disk| disk.source.clone());
    resources.iter().filter_map(|resource| source(resource)?.profile).collect()
}

/// Returns a provider's total resources after converting one disk into another, or into nothing.
///
/// # Errors
///
/// Fails if `total` does not contain `from`.
pub fn replace(
    total: &Resources,
    from: &v1::Resource,
    to: Option<&v1::Resource>,
) -> Result<Resources, ResourceError> {
    // The provider does not track allocations.
    let read =
        |disk: &v1::Resource| Resource::from_proto(disk.clone()).map(|it| Resources::from(it.unallocated()));
    total.convert(&Conversion::new(read(from)?, to.map(read).transpose()?.unwrap_or_default()))
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::ResourceProviderId;
    use mesos_api::v1::offer::operation;
    use mesos_resources::Scalar;

    use super::*;
    use crate::disks::Owner;
    use crate::profiles::Profile;

    fn owner() -> Owner {
        Owner { id: ResourceProviderId { value: "p".into() }, reservations: Vec::new() }
    }

    fn profiles() -> Mapping {
        let profile = |target| Profile::new(default_capability(target), BTreeMap::new());
        [("fs".to_owned(), profile(Type::Mount)), ("raw".to_owned(), profile(Type::Block))].into()
    }

    fn create(source: v1::Resource, target: Type) -> Operation {
        let mut create = operation::CreateVolume { source, ..Default::default() };
        create.set_target_type(target);
        let r#type = Some(OperationType::CreateVolume.into());
        Operation { r#type, create_volume: Some(create), ..Operation::default() }
    }

    fn destroy(volume: v1::Resource) -> Operation {
        let r#type = Some(OperationType::DestroyVolume.into());
        Operation {
            r#type,
            destroy_volume: Some(operation::DestroyVolume { volume }),
            ..Operation::default()
        }
    }

    fn volume(id: &str) -> ReportedVolume {
        ReportedVolume { id: id.into(), bytes: 10 << 20, context: [("k".to_owned(), "v".to_owned())].into() }
    }

    #[test]
    fn pool_capacity_converts_to_a_volume_and_back() {
        let total: Resources =
            Resource::from_proto(owner().pool("fs", Scalar::from_f64(100.0))).unwrap().into();
        let piece = owner().pool("fs", Scalar::from_f64(10.0));
        let Ok(Plan::Create(plan_create)) = plan(&create(piece.clone(), Type::Mount), &profiles()) else {
            panic!()
        };
        assert_eq!(plan_create.volume, VolumeSpec::New { bytes: 10 << 20, snapshot: None });
        let mounted = plan_create.created(&volume("new"), "csi/mounts/new");
        let after = replace(&total, &piece, Some(&mounted)).unwrap();
        assert_eq!(after.disk(), Some(100.0));
        let source = mounted.disk.as_ref().and_then(|disk| disk.source.as_ref()).unwrap();
        assert_eq!(
            (source.r#type(), source.id.as_deref(), source.metadata.is_some()),
            (Type::Mount, Some("new"), true)
        );
        let Ok(Plan::Destroy(plan_destroy)) = plan(&destroy(mounted.clone()), &profiles()) else { panic!() };
        assert_eq!((plan_destroy.id.as_str(), plan_destroy.is_deleted), ("new", true));
        assert_eq!(replace(&after, &mounted, plan_destroy.destroyed().as_ref()), Ok(total));
        assert!(replace(&Resources::new(), &mounted, Some(&piece)).is_err());
    }

    #[test]
    fn preexisting_volume_keeps_its_id() {
        let there = owner().volume(&volume("old"));
        let Ok(Plan::Create(plan_create)) = plan(&create(there.clone(), Type::Path), &profiles()) else {
            panic!()
        };
        assert_eq!(plan_create.volume, VolumeSpec::Existing(volume("old")));
        let made = plan_create.created(&volume("old"), "root");
        let Ok(Plan::Destroy(plan_destroy)) = plan(&destroy(made), &profiles()) else { panic!() };
        assert!(!plan_destroy.is_deleted);
        assert_eq!(plan_destroy.destroyed(), Some(there));
    }

    #[test]
    fn preexisting_volume_is_deleted_as_a_raw_disk_or_after_it_gets_a_profile() {
        let source = owner().volume(&volume("old"));
        let destroy_disk = |source| {
            let destroy_disk = Some(operation::DestroyDisk { source });
            let r#type = Some(OperationType::DestroyDisk.into());
            match plan(&Operation { r#type, destroy_disk, ..Operation::default() }, &profiles()) {
                Ok(Plan::Destroy(destroy)) => (destroy.is_deleted, destroy.destroyed()),
                other => panic!("{other:?}"),
            }
        };
        assert_eq!(destroy_disk(source.clone()), (true, None));
        let Ok(Plan::Create(create)) = plan_create(&source, Type::Mount, Some("fs"), &profiles()) else {
            panic!()
        };
        let pool = owner().pool("fs", Scalar::from_f64(10.0));
        assert_eq!(destroy_disk(create.created(&volume("old"), "root")), (true, Some(pool.clone())));
        assert!(
            plan_create(&pool, Type::Mount, Some("fs"), &profiles())
                .unwrap_err()
                .contains("'target_profile'")
        );
    }

    #[test]
    fn invalid_operations_are_rejected_with_a_reason() {
        let pool = |profile: &str| owner().pool(profile, Scalar::from_f64(1.0));
        let mut nothing = pool("fs");
        nothing.disk = None;
        let mut persistent = owner().volume(&volume("old"));
        if let Some(disk) = &mut persistent.disk {
            disk.persistence = Some(Default::default());
            disk.source.as_mut().unwrap().set_type(Type::Mount);
        }
        let rows = [
            (create(pool("raw"), Type::Mount), "disks with profile 'raw' cannot be converted to MOUNT"),
            (create(pool("gone"), Type::Mount), "unknown disk profile 'gone'"),
            (create(pool("fs"), Type::Block), "invalid target type BLOCK"),
            (create(nothing, Type::Mount), "is not a disk with a source"),
            (destroy(pool("fs")), "invalid disk type RAW: expected MOUNT or PATH"),
            (destroy(persistent), "destroy the persistent volume first"),
            (Operation::default(), "resource providers do not support the"),
        ];
        for (operation, expected) in rows {
            let error = plan(&operation, &profiles()).unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
    }
}

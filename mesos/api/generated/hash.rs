impl Eq for crate::v1::ContainerId {}
impl ::core::hash::Hash for crate::v1::ContainerId {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.value.hash(state);
        self.parent.hash(state);
    }
}
impl Eq for crate::v1::Url {}
impl ::core::hash::Hash for crate::v1::Url {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.scheme.hash(state);
        self.address.hash(state);
        self.path.hash(state);
        self.query.hash(state);
        self.fragment.hash(state);
    }
}
impl Eq for crate::v1::check_info::Command {}
impl ::core::hash::Hash for crate::v1::check_info::Command {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.command.hash(state);
    }
}
impl Eq for crate::v1::CommandInfo {}
impl ::core::hash::Hash for crate::v1::CommandInfo {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.uris.hash(state);
        self.environment.hash(state);
        self.shell.hash(state);
        self.value.hash(state);
        self.arguments.hash(state);
        self.user.hash(state);
    }
}
impl Eq for crate::v1::MasterInfo {}
impl ::core::hash::Hash for crate::v1::MasterInfo {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.id.hash(state);
        self.ip.hash(state);
        self.port.hash(state);
        self.pid.hash(state);
        self.hostname.hash(state);
        self.version.hash(state);
        self.address.hash(state);
        self.domain.hash(state);
        self.capabilities.hash(state);
    }
}
impl Eq for crate::v1::value::Ranges {}
impl ::core::hash::Hash for crate::v1::value::Ranges {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.range.hash(state);
    }
}
impl Eq for crate::v1::resource::ReservationInfo {}
impl ::core::hash::Hash for crate::v1::resource::ReservationInfo {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.r#type.hash(state);
        self.role.hash(state);
        self.principal.hash(state);
        self.labels.hash(state);
    }
}
impl Eq for crate::v1::resource::DiskInfo {}
impl ::core::hash::Hash for crate::v1::resource::DiskInfo {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.persistence.hash(state);
        self.volume.hash(state);
        self.source.hash(state);
    }
}
impl Eq for crate::v1::resource::disk_info::Source {}
impl ::core::hash::Hash for crate::v1::resource::disk_info::Source {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.r#type.hash(state);
        self.path.hash(state);
        self.mount.hash(state);
        self.id.hash(state);
        self.metadata.hash(state);
        self.profile.hash(state);
        self.vendor.hash(state);
    }
}
impl Eq for crate::v1::DiskStatistics {}
impl ::core::hash::Hash for crate::v1::DiskStatistics {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.source.hash(state);
        self.persistence.hash(state);
        self.limit_bytes.hash(state);
        self.used_bytes.hash(state);
    }
}
impl Eq for crate::v1::Environment {}
impl ::core::hash::Hash for crate::v1::Environment {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.variables.hash(state);
    }
}
impl Eq for crate::v1::Parameters {}
impl ::core::hash::Hash for crate::v1::Parameters {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.parameter.hash(state);
    }
}
impl Eq for crate::v1::Credentials {}
impl ::core::hash::Hash for crate::v1::Credentials {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.credentials.hash(state);
    }
}
impl Eq for crate::v1::Image {}
impl ::core::hash::Hash for crate::v1::Image {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.r#type.hash(state);
        self.appc.hash(state);
        self.docker.hash(state);
        self.cached.hash(state);
    }
}
impl Eq for crate::v1::image::Appc {}
impl ::core::hash::Hash for crate::v1::image::Appc {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.name.hash(state);
        self.id.hash(state);
        self.labels.hash(state);
    }
}
impl Eq for crate::v1::Volume {}
impl ::core::hash::Hash for crate::v1::Volume {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.mode.hash(state);
        self.container_path.hash(state);
        self.host_path.hash(state);
        self.image.hash(state);
        self.source.hash(state);
    }
}
impl Eq for crate::v1::volume::Source {}
impl ::core::hash::Hash for crate::v1::volume::Source {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.r#type.hash(state);
        self.docker_volume.hash(state);
        self.host_path.hash(state);
        self.sandbox_path.hash(state);
        self.secret.hash(state);
        self.csi_volume.hash(state);
    }
}
impl Eq for crate::v1::volume::source::DockerVolume {}
impl ::core::hash::Hash for crate::v1::volume::source::DockerVolume {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.driver.hash(state);
        self.name.hash(state);
        self.driver_options.hash(state);
    }
}
impl Eq for crate::v1::volume::source::CsiVolume {}
impl ::core::hash::Hash for crate::v1::volume::source::CsiVolume {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.plugin_name.hash(state);
        self.static_provisioning.hash(state);
    }
}
impl Eq for crate::v1::volume::source::csi_volume::StaticProvisioning {}
impl ::core::hash::Hash for crate::v1::volume::source::csi_volume::StaticProvisioning {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.volume_id.hash(state);
        self.volume_capability.hash(state);
        self.node_stage_secrets.hash(state);
        self.node_publish_secrets.hash(state);
        self.volume_context.hash(state);
    }
}
impl Eq for crate::v1::NetworkInfo {}
impl ::core::hash::Hash for crate::v1::NetworkInfo {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.ip_addresses.hash(state);
        self.name.hash(state);
        self.groups.hash(state);
        self.labels.hash(state);
        self.port_mappings.hash(state);
    }
}
impl Eq for crate::v1::RLimitInfo {}
impl ::core::hash::Hash for crate::v1::RLimitInfo {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.rlimits.hash(state);
    }
}
impl Eq for crate::v1::ContainerInfo {}
impl ::core::hash::Hash for crate::v1::ContainerInfo {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.r#type.hash(state);
        self.volumes.hash(state);
        self.hostname.hash(state);
        self.docker.hash(state);
        self.mesos.hash(state);
        self.network_infos.hash(state);
        self.linux_info.hash(state);
        self.rlimit_info.hash(state);
        self.tty_info.hash(state);
    }
}
impl Eq for crate::v1::container_info::DockerInfo {}
impl ::core::hash::Hash for crate::v1::container_info::DockerInfo {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.image.hash(state);
        self.network.hash(state);
        self.port_mappings.hash(state);
        self.privileged.hash(state);
        self.parameters.hash(state);
        self.force_pull_image.hash(state);
        self.volume_driver.hash(state);
    }
}
impl Eq for crate::v1::container_info::MesosInfo {}
impl ::core::hash::Hash for crate::v1::container_info::MesosInfo {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.image.hash(state);
    }
}
impl Eq for crate::v1::ContainerStatus {}
impl ::core::hash::Hash for crate::v1::ContainerStatus {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.container_id.hash(state);
        self.network_infos.hash(state);
        self.cgroup_info.hash(state);
        self.executor_pid.hash(state);
    }
}
impl Eq for crate::v1::cgroup_info::blkio::cfq::Statistics {}
impl ::core::hash::Hash for crate::v1::cgroup_info::blkio::cfq::Statistics {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.device.hash(state);
        self.sectors.hash(state);
        self.time.hash(state);
        self.io_serviced.hash(state);
        self.io_service_bytes.hash(state);
        self.io_service_time.hash(state);
        self.io_wait_time.hash(state);
        self.io_merged.hash(state);
        self.io_queued.hash(state);
    }
}
impl Eq for crate::v1::cgroup_info::blkio::throttling::Statistics {}
impl ::core::hash::Hash for crate::v1::cgroup_info::blkio::throttling::Statistics {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.device.hash(state);
        self.io_serviced.hash(state);
        self.io_service_bytes.hash(state);
    }
}
impl Eq for crate::v1::cgroup_info::blkio::Statistics {}
impl ::core::hash::Hash for crate::v1::cgroup_info::blkio::Statistics {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.cfq.hash(state);
        self.cfq_recursive.hash(state);
        self.throttling.hash(state);
    }
}
impl Eq for crate::v1::Labels {}
impl ::core::hash::Hash for crate::v1::Labels {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.labels.hash(state);
    }
}
impl Eq for crate::v1::Port {}
impl ::core::hash::Hash for crate::v1::Port {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.number.hash(state);
        self.name.hash(state);
        self.protocol.hash(state);
        self.visibility.hash(state);
        self.labels.hash(state);
    }
}
impl Eq for crate::v1::Ports {}
impl ::core::hash::Hash for crate::v1::Ports {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.ports.hash(state);
    }
}
impl Eq for crate::v1::DiscoveryInfo {}
impl ::core::hash::Hash for crate::v1::DiscoveryInfo {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.visibility.hash(state);
        self.name.hash(state);
        self.environment.hash(state);
        self.location.hash(state);
        self.version.hash(state);
        self.ports.hash(state);
        self.labels.hash(state);
    }
}
impl Eq for crate::v1::DeviceWhitelist {}
impl ::core::hash::Hash for crate::v1::DeviceWhitelist {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.allowed_devices.hash(state);
    }
}
impl Eq for crate::v1::agent::call::LaunchNestedContainer {}
impl ::core::hash::Hash for crate::v1::agent::call::LaunchNestedContainer {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.container_id.hash(state);
        self.command.hash(state);
        self.container.hash(state);
    }
}
impl Eq for crate::v1::agent::call::WaitNestedContainer {}
impl ::core::hash::Hash for crate::v1::agent::call::WaitNestedContainer {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.container_id.hash(state);
    }
}
impl Eq for crate::v1::agent::call::KillNestedContainer {}
impl ::core::hash::Hash for crate::v1::agent::call::KillNestedContainer {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.container_id.hash(state);
        self.signal.hash(state);
    }
}
impl Eq for crate::v1::agent::call::RemoveNestedContainer {}
impl ::core::hash::Hash for crate::v1::agent::call::RemoveNestedContainer {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.container_id.hash(state);
    }
}
impl Eq for crate::v1::agent::call::LaunchNestedContainerSession {}
impl ::core::hash::Hash for crate::v1::agent::call::LaunchNestedContainerSession {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.container_id.hash(state);
        self.command.hash(state);
        self.container.hash(state);
    }
}
impl Eq for crate::v1::agent::call::AttachContainerInput {}
impl ::core::hash::Hash for crate::v1::agent::call::AttachContainerInput {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.r#type.hash(state);
        self.container_id.hash(state);
        self.process_io.hash(state);
    }
}
impl Eq for crate::v1::agent::call::AttachContainerOutput {}
impl ::core::hash::Hash for crate::v1::agent::call::AttachContainerOutput {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.container_id.hash(state);
    }
}
impl Eq for crate::v1::agent::call::WaitContainer {}
impl ::core::hash::Hash for crate::v1::agent::call::WaitContainer {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.container_id.hash(state);
    }
}
impl Eq for crate::v1::agent::call::KillContainer {}
impl ::core::hash::Hash for crate::v1::agent::call::KillContainer {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.container_id.hash(state);
        self.signal.hash(state);
    }
}
impl Eq for crate::v1::agent::call::RemoveContainer {}
impl ::core::hash::Hash for crate::v1::agent::call::RemoveContainer {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.container_id.hash(state);
    }
}
impl Eq for crate::v1::agent::call::PruneImages {}
impl ::core::hash::Hash for crate::v1::agent::call::PruneImages {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.excluded_images.hash(state);
    }
}
impl Eq for crate::v1::agent::response::GetFlags {}
impl ::core::hash::Hash for crate::v1::agent::response::GetFlags {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.flags.hash(state);
    }
}
impl Eq for crate::v1::agent::response::ListFiles {}
impl ::core::hash::Hash for crate::v1::agent::response::ListFiles {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.file_infos.hash(state);
    }
}
impl Eq for crate::v1::maintenance::Window {}
impl ::core::hash::Hash for crate::v1::maintenance::Window {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.machine_ids.hash(state);
        self.unavailability.hash(state);
    }
}
impl Eq for crate::v1::maintenance::Schedule {}
impl ::core::hash::Hash for crate::v1::maintenance::Schedule {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.windows.hash(state);
    }
}
impl Eq for crate::v1::maintenance::ClusterStatus {}
impl ::core::hash::Hash for crate::v1::maintenance::ClusterStatus {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.draining_machines.hash(state);
        self.down_machines.hash(state);
    }
}
impl Eq for crate::v1::maintenance::cluster_status::DrainingMachine {}
impl ::core::hash::Hash for crate::v1::maintenance::cluster_status::DrainingMachine {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.id.hash(state);
        self.statuses.hash(state);
    }
}
impl Eq for crate::v1::scheduler::call::Reconcile {}
impl ::core::hash::Hash for crate::v1::scheduler::call::Reconcile {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.tasks.hash(state);
    }
}
impl Eq for crate::v1::scheduler::call::ReconcileOperations {}
impl ::core::hash::Hash for crate::v1::scheduler::call::ReconcileOperations {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.operations.hash(state);
    }
}
impl Eq for crate::v1::scheduler::OfferConstraints {}
impl ::core::hash::Hash for crate::v1::scheduler::OfferConstraints {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.role_constraints.hash(state);
    }
}
impl Eq for crate::v1::scheduler::offer_constraints::RoleConstraints {}
impl ::core::hash::Hash for crate::v1::scheduler::offer_constraints::RoleConstraints {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.groups.hash(state);
    }
}
impl Eq for crate::v1::scheduler::offer_constraints::role_constraints::Group {}
impl ::core::hash::Hash for crate::v1::scheduler::offer_constraints::role_constraints::Group {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.attribute_constraints.hash(state);
    }
}
impl Eq for crate::v1::master::call::UpdateMaintenanceSchedule {}
impl ::core::hash::Hash for crate::v1::master::call::UpdateMaintenanceSchedule {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.schedule.hash(state);
    }
}
impl Eq for crate::v1::master::call::StartMaintenance {}
impl ::core::hash::Hash for crate::v1::master::call::StartMaintenance {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.machines.hash(state);
    }
}
impl Eq for crate::v1::master::call::StopMaintenance {}
impl ::core::hash::Hash for crate::v1::master::call::StopMaintenance {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.machines.hash(state);
    }
}
impl Eq for crate::v1::master::response::GetFlags {}
impl ::core::hash::Hash for crate::v1::master::response::GetFlags {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.flags.hash(state);
    }
}
impl Eq for crate::v1::master::response::ListFiles {}
impl ::core::hash::Hash for crate::v1::master::response::ListFiles {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.file_infos.hash(state);
    }
}
impl Eq for crate::v1::master::response::GetMaintenanceStatus {}
impl ::core::hash::Hash for crate::v1::master::response::GetMaintenanceStatus {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.status.hash(state);
    }
}
impl Eq for crate::v1::master::response::GetMaintenanceSchedule {}
impl ::core::hash::Hash for crate::v1::master::response::GetMaintenanceSchedule {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.schedule.hash(state);
    }
}
impl Eq for crate::v1::resource_provider::event::ReconcileOperations {}
impl ::core::hash::Hash for crate::v1::resource_provider::event::ReconcileOperations {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.operation_uuids.hash(state);
    }
}
impl Eq for crate::v0::AcLs {}
impl ::core::hash::Hash for crate::v0::AcLs {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.permissive.hash(state);
        self.register_frameworks.hash(state);
        self.run_tasks.hash(state);
        self.reserve_resources.hash(state);
        self.unreserve_resources.hash(state);
        self.create_volumes.hash(state);
        self.destroy_volumes.hash(state);
        self.teardown_frameworks.hash(state);
        self.update_weights.hash(state);
        self.get_endpoints.hash(state);
        self.get_quotas.hash(state);
        self.update_quotas.hash(state);
        self.view_frameworks.hash(state);
        self.view_tasks.hash(state);
        self.view_executors.hash(state);
        self.access_sandboxes.hash(state);
        self.access_mesos_logs.hash(state);
        self.view_roles.hash(state);
        self.view_flags.hash(state);
        self.launch_nested_containers_as_user.hash(state);
        self.launch_nested_containers_under_parent_with_user.hash(state);
        self.kill_nested_containers.hash(state);
        self.wait_nested_containers.hash(state);
        self.launch_nested_container_sessions_as_user.hash(state);
        self.launch_nested_container_sessions_under_parent_with_user.hash(state);
        self.attach_containers_input.hash(state);
        self.attach_containers_output.hash(state);
        self.view_containers.hash(state);
        self.set_log_level.hash(state);
        self.remove_nested_containers.hash(state);
        self.register_agents.hash(state);
        self.update_maintenance_schedules.hash(state);
        self.get_maintenance_schedules.hash(state);
        self.start_maintenances.hash(state);
        self.stop_maintenances.hash(state);
        self.get_maintenance_statuses.hash(state);
        self.mark_agents_gone.hash(state);
        self.launch_standalone_containers.hash(state);
        self.kill_standalone_containers.hash(state);
        self.wait_standalone_containers.hash(state);
        self.remove_standalone_containers.hash(state);
        self.view_standalone_containers.hash(state);
        self.modify_resource_provider_configs.hash(state);
        self.prune_images.hash(state);
        self.resize_volumes.hash(state);
        self.destroy_raw_disks.hash(state);
        self.drain_agents.hash(state);
        self.deactivate_agents.hash(state);
        self.reactivate_agents.hash(state);
        self.create_block_disks.hash(state);
        self.destroy_block_disks.hash(state);
        self.create_mount_disks.hash(state);
        self.destroy_mount_disks.hash(state);
        self.view_resource_providers.hash(state);
        self.mark_resource_providers_gone.hash(state);
    }
}
impl Eq for crate::csi::state::VolumeState {}
impl ::core::hash::Hash for crate::csi::state::VolumeState {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.state.hash(state);
        self.volume_capability.hash(state);
        self.volume_attributes.hash(state);
        self.publish_volume_info.hash(state);
        self.boot_id.hash(state);
        self.parameters.hash(state);
        self.node_publish_required.hash(state);
    }
}
impl Eq for crate::ext::v1::AgentAnnouncement {}
impl ::core::hash::Hash for crate::ext::v1::AgentAnnouncement {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.release.hash(state);
        self.features.hash(state);
        self.latest_destroy.hash(state);
        self.conditions.hash(state);
    }
}
impl Eq for crate::ext::v1::AgentConditionsMessage {}
impl ::core::hash::Hash for crate::ext::v1::AgentConditionsMessage {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.agent_id.hash(state);
        self.conditions.hash(state);
    }
}
impl Eq for crate::ext::v1::RegistrationExtension {}
impl ::core::hash::Hash for crate::ext::v1::RegistrationExtension {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.announcement.hash(state);
    }
}
impl Eq for crate::ext::v1::agent_directory::Agent {}
impl ::core::hash::Hash for crate::ext::v1::agent_directory::Agent {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.agent_id.hash(state);
        self.state.hash(state);
        self.hostname.hash(state);
        self.since.hash(state);
        self.release.hash(state);
        self.features.hash(state);
        self.feature_source.hash(state);
        self.deactivated.hash(state);
        self.draining.hash(state);
        self.conditions.hash(state);
    }
}
impl Eq for crate::ext::v1::AgentCall {}
impl ::core::hash::Hash for crate::ext::v1::AgentCall {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.r#type.hash(state);
        self.prune_images.hash(state);
    }
}
impl Eq for crate::ext::v1::agent_call::PruneImages {}
impl ::core::hash::Hash for crate::ext::v1::agent_call::PruneImages {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.excluded_images.hash(state);
        self.dry_run.hash(state);
        self.wanted_bytes.hash(state);
    }
}
impl Eq for crate::ext::v1::call::PlanMaintenance {}
impl ::core::hash::Hash for crate::ext::v1::call::PlanMaintenance {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.machine_ids.hash(state);
        self.unavailability.hash(state);
    }
}
impl Eq for crate::ext::v1::VolumeOwner {}
impl ::core::hash::Hash for crate::ext::v1::VolumeOwner {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.id.hash(state);
        self.backend.hash(state);
        self.name.hash(state);
        self.agent_id.hash(state);
        self.hostname.hash(state);
        self.claims.hash(state);
        self.creating.hash(state);
    }
}
impl Eq for crate::ext::v1::ClaimVolumesMessage {}
impl ::core::hash::Hash for crate::ext::v1::ClaimVolumesMessage {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.request.hash(state);
        self.owner.hash(state);
    }
}
impl Eq for crate::ext::v1::VolumesClaimedMessage {}
impl ::core::hash::Hash for crate::ext::v1::VolumesClaimedMessage {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.request.hash(state);
        self.denials.hash(state);
        self.rejection.hash(state);
    }
}
impl Eq for crate::ext::v1::RegistryVolumeOwners {}
impl ::core::hash::Hash for crate::ext::v1::RegistryVolumeOwners {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.volume_owners.hash(state);
    }
}
impl Eq for crate::ext::v1::ExternalVolumes {}
impl ::core::hash::Hash for crate::ext::v1::ExternalVolumes {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.volumes.hash(state);
    }
}
impl Eq for crate::ext::v1::RegistryTenants {}
impl ::core::hash::Hash for crate::ext::v1::RegistryTenants {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.framework_owners.hash(state);
        self.secrets.hash(state);
    }
}
impl Eq for crate::ext::v1::SecretResponse {}
impl ::core::hash::Hash for crate::ext::v1::SecretResponse {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.secrets.hash(state);
    }
}
impl Eq for crate::v0::DockerTaskExecutorPrepareInfo {}
impl ::core::hash::Hash for crate::v0::DockerTaskExecutorPrepareInfo {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.executor_environment.hash(state);
        self.task_environment.hash(state);
    }
}
impl Eq for crate::internal::slave::cni::spec::IpConfig {}
impl ::core::hash::Hash for crate::internal::slave::cni::spec::IpConfig {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.ip.hash(state);
        self.gateway.hash(state);
        self.routes.hash(state);
    }
}
impl Eq for crate::internal::slave::cni::spec::NetworkConfig {}
impl ::core::hash::Hash for crate::internal::slave::cni::spec::NetworkConfig {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.name.hash(state);
        self.r#type.hash(state);
        self.ipam.hash(state);
        self.dns.hash(state);
    }
}
impl Eq for crate::internal::slave::cni::spec::network_config::Ipam {}
impl ::core::hash::Hash for crate::internal::slave::cni::spec::network_config::Ipam {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.r#type.hash(state);
        self.routes.hash(state);
    }
}
impl Eq for crate::internal::slave::cni::spec::NetworkInfo {}
impl ::core::hash::Hash for crate::internal::slave::cni::spec::NetworkInfo {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.ip4.hash(state);
        self.ip6.hash(state);
        self.dns.hash(state);
    }
}
impl Eq for crate::internal::ContainerDnsInfo {}
impl ::core::hash::Hash for crate::internal::ContainerDnsInfo {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.mesos.hash(state);
        self.docker.hash(state);
    }
}
impl Eq for crate::internal::SlaveCapabilities {}
impl ::core::hash::Hash for crate::internal::SlaveCapabilities {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.capabilities.hash(state);
    }
}
impl Eq for crate::internal::FrameworkRegisteredMessage {}
impl ::core::hash::Hash for crate::internal::FrameworkRegisteredMessage {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.framework_id.hash(state);
        self.master_info.hash(state);
    }
}
impl Eq for crate::internal::FrameworkReregisteredMessage {}
impl ::core::hash::Hash for crate::internal::FrameworkReregisteredMessage {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.framework_id.hash(state);
        self.master_info.hash(state);
    }
}
impl Eq for crate::internal::ReconcileOperationsMessage {}
impl ::core::hash::Hash for crate::internal::ReconcileOperationsMessage {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.operations.hash(state);
    }
}
impl Eq for crate::resource_provider::registry::Registry {}
impl ::core::hash::Hash for crate::resource_provider::registry::Registry {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.resource_providers.hash(state);
        self.removed_resource_providers.hash(state);
    }
}
impl Eq for crate::internal::registry::Master {}
impl ::core::hash::Hash for crate::internal::registry::Master {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.info.hash(state);
    }
}
impl Eq for crate::internal::registry::UnreachableSlaves {}
impl ::core::hash::Hash for crate::internal::registry::UnreachableSlaves {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.slaves.hash(state);
    }
}
impl Eq for crate::internal::registry::GoneSlaves {}
impl ::core::hash::Hash for crate::internal::registry::GoneSlaves {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.slaves.hash(state);
    }
}
impl Eq for crate::internal::registry::Machines {}
impl ::core::hash::Hash for crate::internal::registry::Machines {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.machines.hash(state);
    }
}
impl Eq for crate::internal::slave::docker::Images {}
impl ::core::hash::Hash for crate::internal::slave::docker::Images {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.images.hash(state);
    }
}
impl Eq for crate::internal::slave::DockerVolumes {}
impl ::core::hash::Hash for crate::internal::slave::DockerVolumes {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.volumes.hash(state);
    }
}
impl Eq for crate::v0::Modules {}
impl ::core::hash::Hash for crate::v0::Modules {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.libraries.hash(state);
    }
}
impl Eq for crate::v0::modules::Library {}
impl ::core::hash::Hash for crate::v0::modules::Library {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.file.hash(state);
        self.name.hash(state);
        self.modules.hash(state);
    }
}
impl Eq for crate::v0::modules::library::Module {}
impl ::core::hash::Hash for crate::v0::modules::library::Module {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.name.hash(state);
        self.parameters.hash(state);
    }
}
impl Eq for crate::resource_provider::DiskProfileMapping {}
impl ::core::hash::Hash for crate::resource_provider::DiskProfileMapping {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.profile_matrix.hash(state);
    }
}
impl Eq for crate::resource_provider::disk_profile_mapping::CsiManifest {}
impl ::core::hash::Hash for crate::resource_provider::disk_profile_mapping::CsiManifest {
    fn hash<H: ::core::hash::Hasher>(&self, state: &mut H) {
        self.volume_capabilities.hash(state);
        self.create_parameters.hash(state);
    }
}

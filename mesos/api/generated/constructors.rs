impl crate::v1::offer::Operation {
    /// Returns a message of type `LAUNCH`.
    #[inline]
    #[must_use]
    pub fn launch(launch: crate::v1::offer::operation::Launch) -> Self {
        Self { r#type: Some(1), launch: Some(launch.into()), ..Self::default() }
    }
    /// Returns a message of type `LAUNCH_GROUP`.
    #[inline]
    #[must_use]
    pub fn launch_group(launch_group: crate::v1::offer::operation::LaunchGroup) -> Self {
        Self { r#type: Some(6), launch_group: Some(launch_group.into()), ..Self::default() }
    }
    /// Returns a message of type `RESERVE`.
    #[inline]
    #[must_use]
    pub fn reserve(reserve: crate::v1::offer::operation::Reserve) -> Self {
        Self { r#type: Some(2), reserve: Some(reserve.into()), ..Self::default() }
    }
    /// Returns a message of type `UNRESERVE`.
    #[inline]
    #[must_use]
    pub fn unreserve(unreserve: crate::v1::offer::operation::Unreserve) -> Self {
        Self { r#type: Some(3), unreserve: Some(unreserve.into()), ..Self::default() }
    }
    /// Returns a message of type `CREATE`.
    #[inline]
    #[must_use]
    pub fn create(create: crate::v1::offer::operation::Create) -> Self {
        Self { r#type: Some(4), create: Some(create.into()), ..Self::default() }
    }
    /// Returns a message of type `DESTROY`.
    #[inline]
    #[must_use]
    pub fn destroy(destroy: crate::v1::offer::operation::Destroy) -> Self {
        Self { r#type: Some(5), destroy: Some(destroy.into()), ..Self::default() }
    }
    /// Returns a message of type `CREATE_VOLUME`.
    #[inline]
    #[must_use]
    pub fn create_volume(create_volume: crate::v1::offer::operation::CreateVolume) -> Self {
        Self { r#type: Some(7), create_volume: Some(create_volume.into()), ..Self::default() }
    }
    /// Returns a message of type `DESTROY_VOLUME`.
    #[inline]
    #[must_use]
    pub fn destroy_volume(destroy_volume: crate::v1::offer::operation::DestroyVolume) -> Self {
        Self { r#type: Some(8), destroy_volume: Some(destroy_volume.into()), ..Self::default() }
    }
    /// Returns a message of type `CREATE_BLOCK`.
    #[inline]
    #[must_use]
    pub fn create_block(create_block: crate::v1::offer::operation::CreateBlock) -> Self {
        Self { r#type: Some(9), create_block: Some(create_block.into()), ..Self::default() }
    }
    /// Returns a message of type `DESTROY_BLOCK`.
    #[inline]
    #[must_use]
    pub fn destroy_block(destroy_block: crate::v1::offer::operation::DestroyBlock) -> Self {
        Self { r#type: Some(10), destroy_block: Some(destroy_block.into()), ..Self::default() }
    }
    /// Returns a message of type `GROW_VOLUME`.
    #[inline]
    #[must_use]
    pub fn grow_volume(grow_volume: crate::v1::offer::operation::GrowVolume) -> Self {
        Self { r#type: Some(11), grow_volume: Some(grow_volume.into()), ..Self::default() }
    }
    /// Returns a message of type `SHRINK_VOLUME`.
    #[inline]
    #[must_use]
    pub fn shrink_volume(shrink_volume: crate::v1::offer::operation::ShrinkVolume) -> Self {
        Self { r#type: Some(12), shrink_volume: Some(shrink_volume.into()), ..Self::default() }
    }
    /// Returns a message of type `CREATE_DISK`.
    #[inline]
    #[must_use]
    pub fn create_disk(create_disk: crate::v1::offer::operation::CreateDisk) -> Self {
        Self { r#type: Some(13), create_disk: Some(create_disk.into()), ..Self::default() }
    }
    /// Returns a message of type `DESTROY_DISK`.
    #[inline]
    #[must_use]
    pub fn destroy_disk(destroy_disk: crate::v1::offer::operation::DestroyDisk) -> Self {
        Self { r#type: Some(14), destroy_disk: Some(destroy_disk.into()), ..Self::default() }
    }
}
impl crate::v1::agent::Call {
    /// Returns a message of type `GET_HEALTH`.
    #[inline]
    #[must_use]
    pub fn get_health() -> Self {
        Self { r#type: Some(1), ..Self::default() }
    }
    /// Returns a message of type `GET_FLAGS`.
    #[inline]
    #[must_use]
    pub fn get_flags() -> Self {
        Self { r#type: Some(2), ..Self::default() }
    }
    /// Returns a message of type `GET_VERSION`.
    #[inline]
    #[must_use]
    pub fn get_version() -> Self {
        Self { r#type: Some(3), ..Self::default() }
    }
    /// Returns a message of type `GET_METRICS`.
    #[inline]
    #[must_use]
    pub fn get_metrics(get_metrics: crate::v1::agent::call::GetMetrics) -> Self {
        Self { r#type: Some(4), get_metrics: Some(get_metrics.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_LOGGING_LEVEL`.
    #[inline]
    #[must_use]
    pub fn get_logging_level() -> Self {
        Self { r#type: Some(5), ..Self::default() }
    }
    /// Returns a message of type `SET_LOGGING_LEVEL`.
    #[inline]
    #[must_use]
    pub fn set_logging_level(set_logging_level: crate::v1::agent::call::SetLoggingLevel) -> Self {
        Self { r#type: Some(6), set_logging_level: Some(set_logging_level.into()), ..Self::default() }
    }
    /// Returns a message of type `LIST_FILES`.
    #[inline]
    #[must_use]
    pub fn list_files(list_files: crate::v1::agent::call::ListFiles) -> Self {
        Self { r#type: Some(7), list_files: Some(list_files.into()), ..Self::default() }
    }
    /// Returns a message of type `READ_FILE`.
    #[inline]
    #[must_use]
    pub fn read_file(read_file: crate::v1::agent::call::ReadFile) -> Self {
        Self { r#type: Some(8), read_file: Some(read_file.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_STATE`.
    #[inline]
    #[must_use]
    pub fn get_state() -> Self {
        Self { r#type: Some(9), ..Self::default() }
    }
    /// Returns a message of type `GET_CONTAINERS`.
    #[inline]
    #[must_use]
    pub fn get_containers(get_containers: crate::v1::agent::call::GetContainers) -> Self {
        Self { r#type: Some(10), get_containers: Some(get_containers.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_FRAMEWORKS`.
    #[inline]
    #[must_use]
    pub fn get_frameworks() -> Self {
        Self { r#type: Some(11), ..Self::default() }
    }
    /// Returns a message of type `GET_EXECUTORS`.
    #[inline]
    #[must_use]
    pub fn get_executors() -> Self {
        Self { r#type: Some(12), ..Self::default() }
    }
    /// Returns a message of type `GET_TASKS`.
    #[inline]
    #[must_use]
    pub fn get_tasks() -> Self {
        Self { r#type: Some(13), ..Self::default() }
    }
    /// Returns a message of type `GET_AGENT`.
    #[inline]
    #[must_use]
    pub fn get_agent() -> Self {
        Self { r#type: Some(20), ..Self::default() }
    }
    /// Returns a message of type `GET_RESOURCE_PROVIDERS`.
    #[inline]
    #[must_use]
    pub fn get_resource_providers() -> Self {
        Self { r#type: Some(26), ..Self::default() }
    }
    /// Returns a message of type `LAUNCH_NESTED_CONTAINER`.
    #[inline]
    #[must_use]
    pub fn launch_nested_container(launch_nested_container: crate::v1::agent::call::LaunchNestedContainer) -> Self {
        Self { r#type: Some(14), launch_nested_container: Some(launch_nested_container.into()), ..Self::default() }
    }
    /// Returns a message of type `WAIT_NESTED_CONTAINER`.
    #[inline]
    #[must_use]
    pub fn wait_nested_container(wait_nested_container: crate::v1::agent::call::WaitNestedContainer) -> Self {
        Self { r#type: Some(15), wait_nested_container: Some(wait_nested_container.into()), ..Self::default() }
    }
    /// Returns a message of type `KILL_NESTED_CONTAINER`.
    #[inline]
    #[must_use]
    pub fn kill_nested_container(kill_nested_container: crate::v1::agent::call::KillNestedContainer) -> Self {
        Self { r#type: Some(16), kill_nested_container: Some(kill_nested_container.into()), ..Self::default() }
    }
    /// Returns a message of type `REMOVE_NESTED_CONTAINER`.
    #[inline]
    #[must_use]
    pub fn remove_nested_container(remove_nested_container: crate::v1::agent::call::RemoveNestedContainer) -> Self {
        Self { r#type: Some(21), remove_nested_container: Some(remove_nested_container.into()), ..Self::default() }
    }
    /// Returns a message of type `LAUNCH_NESTED_CONTAINER_SESSION`.
    #[inline]
    #[must_use]
    pub fn launch_nested_container_session(launch_nested_container_session: crate::v1::agent::call::LaunchNestedContainerSession) -> Self {
        Self { r#type: Some(17), launch_nested_container_session: Some(launch_nested_container_session.into()), ..Self::default() }
    }
    /// Returns a message of type `ATTACH_CONTAINER_INPUT`.
    #[inline]
    #[must_use]
    pub fn attach_container_input(attach_container_input: crate::v1::agent::call::AttachContainerInput) -> Self {
        Self { r#type: Some(18), attach_container_input: Some(attach_container_input.into()), ..Self::default() }
    }
    /// Returns a message of type `ATTACH_CONTAINER_OUTPUT`.
    #[inline]
    #[must_use]
    pub fn attach_container_output(attach_container_output: crate::v1::agent::call::AttachContainerOutput) -> Self {
        Self { r#type: Some(19), attach_container_output: Some(attach_container_output.into()), ..Self::default() }
    }
    /// Returns a message of type `LAUNCH_CONTAINER`.
    #[inline]
    #[must_use]
    pub fn launch_container(launch_container: crate::v1::agent::call::LaunchContainer) -> Self {
        Self { r#type: Some(22), launch_container: Some(launch_container.into()), ..Self::default() }
    }
    /// Returns a message of type `WAIT_CONTAINER`.
    #[inline]
    #[must_use]
    pub fn wait_container(wait_container: crate::v1::agent::call::WaitContainer) -> Self {
        Self { r#type: Some(23), wait_container: Some(wait_container.into()), ..Self::default() }
    }
    /// Returns a message of type `KILL_CONTAINER`.
    #[inline]
    #[must_use]
    pub fn kill_container(kill_container: crate::v1::agent::call::KillContainer) -> Self {
        Self { r#type: Some(24), kill_container: Some(kill_container.into()), ..Self::default() }
    }
    /// Returns a message of type `REMOVE_CONTAINER`.
    #[inline]
    #[must_use]
    pub fn remove_container(remove_container: crate::v1::agent::call::RemoveContainer) -> Self {
        Self { r#type: Some(25), remove_container: Some(remove_container.into()), ..Self::default() }
    }
    /// Returns a message of type `ADD_RESOURCE_PROVIDER_CONFIG`.
    #[inline]
    #[must_use]
    pub fn add_resource_provider_config(add_resource_provider_config: crate::v1::agent::call::AddResourceProviderConfig) -> Self {
        Self { r#type: Some(27), add_resource_provider_config: Some(add_resource_provider_config.into()), ..Self::default() }
    }
    /// Returns a message of type `UPDATE_RESOURCE_PROVIDER_CONFIG`.
    #[inline]
    #[must_use]
    pub fn update_resource_provider_config(update_resource_provider_config: crate::v1::agent::call::UpdateResourceProviderConfig) -> Self {
        Self { r#type: Some(28), update_resource_provider_config: Some(update_resource_provider_config.into()), ..Self::default() }
    }
    /// Returns a message of type `REMOVE_RESOURCE_PROVIDER_CONFIG`.
    #[inline]
    #[must_use]
    pub fn remove_resource_provider_config(remove_resource_provider_config: crate::v1::agent::call::RemoveResourceProviderConfig) -> Self {
        Self { r#type: Some(29), remove_resource_provider_config: Some(remove_resource_provider_config.into()), ..Self::default() }
    }
    /// Returns a message of type `PRUNE_IMAGES`.
    #[inline]
    #[must_use]
    pub fn prune_images(prune_images: crate::v1::agent::call::PruneImages) -> Self {
        Self { r#type: Some(30), prune_images: Some(prune_images.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_OPERATIONS`.
    #[inline]
    #[must_use]
    pub fn get_operations() -> Self {
        Self { r#type: Some(31), ..Self::default() }
    }
    /// Returns a message of type `MARK_RESOURCE_PROVIDER_GONE`.
    #[inline]
    #[must_use]
    pub fn mark_resource_provider_gone(mark_resource_provider_gone: crate::v1::agent::call::MarkResourceProviderGone) -> Self {
        Self { r#type: Some(32), mark_resource_provider_gone: Some(mark_resource_provider_gone.into()), ..Self::default() }
    }
}
impl crate::v1::agent::call::AttachContainerInput {
    /// Returns a message of type `CONTAINER_ID`.
    #[inline]
    #[must_use]
    pub fn container_id(container_id: crate::v1::ContainerId) -> Self {
        Self { r#type: Some(1), container_id: Some(container_id.into()), ..Self::default() }
    }
    /// Returns a message of type `PROCESS_IO`.
    #[inline]
    #[must_use]
    pub fn process_io(process_io: crate::v1::agent::ProcessIo) -> Self {
        Self { r#type: Some(2), process_io: Some(process_io.into()), ..Self::default() }
    }
}
impl crate::v1::agent::Response {
    /// Returns a message of type `GET_HEALTH`.
    #[inline]
    #[must_use]
    pub fn get_health(get_health: crate::v1::agent::response::GetHealth) -> Self {
        Self { r#type: Some(1), get_health: Some(get_health.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_FLAGS`.
    #[inline]
    #[must_use]
    pub fn get_flags(get_flags: crate::v1::agent::response::GetFlags) -> Self {
        Self { r#type: Some(2), get_flags: Some(get_flags.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_VERSION`.
    #[inline]
    #[must_use]
    pub fn get_version(get_version: crate::v1::agent::response::GetVersion) -> Self {
        Self { r#type: Some(3), get_version: Some(get_version.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_METRICS`.
    #[inline]
    #[must_use]
    pub fn get_metrics(get_metrics: crate::v1::agent::response::GetMetrics) -> Self {
        Self { r#type: Some(4), get_metrics: Some(get_metrics.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_LOGGING_LEVEL`.
    #[inline]
    #[must_use]
    pub fn get_logging_level(get_logging_level: crate::v1::agent::response::GetLoggingLevel) -> Self {
        Self { r#type: Some(5), get_logging_level: Some(get_logging_level.into()), ..Self::default() }
    }
    /// Returns a message of type `LIST_FILES`.
    #[inline]
    #[must_use]
    pub fn list_files(list_files: crate::v1::agent::response::ListFiles) -> Self {
        Self { r#type: Some(6), list_files: Some(list_files.into()), ..Self::default() }
    }
    /// Returns a message of type `READ_FILE`.
    #[inline]
    #[must_use]
    pub fn read_file(read_file: crate::v1::agent::response::ReadFile) -> Self {
        Self { r#type: Some(7), read_file: Some(read_file.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_STATE`.
    #[inline]
    #[must_use]
    pub fn get_state(get_state: crate::v1::agent::response::GetState) -> Self {
        Self { r#type: Some(8), get_state: Some(get_state.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_CONTAINERS`.
    #[inline]
    #[must_use]
    pub fn get_containers(get_containers: crate::v1::agent::response::GetContainers) -> Self {
        Self { r#type: Some(9), get_containers: Some(get_containers.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_FRAMEWORKS`.
    #[inline]
    #[must_use]
    pub fn get_frameworks(get_frameworks: crate::v1::agent::response::GetFrameworks) -> Self {
        Self { r#type: Some(10), get_frameworks: Some(get_frameworks.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_EXECUTORS`.
    #[inline]
    #[must_use]
    pub fn get_executors(get_executors: crate::v1::agent::response::GetExecutors) -> Self {
        Self { r#type: Some(11), get_executors: Some(get_executors.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_TASKS`.
    #[inline]
    #[must_use]
    pub fn get_tasks(get_tasks: crate::v1::agent::response::GetTasks) -> Self {
        Self { r#type: Some(12), get_tasks: Some(get_tasks.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_AGENT`.
    #[inline]
    #[must_use]
    pub fn get_agent(get_agent: crate::v1::agent::response::GetAgent) -> Self {
        Self { r#type: Some(14), get_agent: Some(get_agent.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_RESOURCE_PROVIDERS`.
    #[inline]
    #[must_use]
    pub fn get_resource_providers(get_resource_providers: crate::v1::agent::response::GetResourceProviders) -> Self {
        Self { r#type: Some(16), get_resource_providers: Some(get_resource_providers.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_OPERATIONS`.
    #[inline]
    #[must_use]
    pub fn get_operations(get_operations: crate::v1::agent::response::GetOperations) -> Self {
        Self { r#type: Some(17), get_operations: Some(get_operations.into()), ..Self::default() }
    }
    /// Returns a message of type `WAIT_NESTED_CONTAINER`.
    #[inline]
    #[must_use]
    pub fn wait_nested_container(wait_nested_container: crate::v1::agent::response::WaitNestedContainer) -> Self {
        Self { r#type: Some(13), wait_nested_container: Some(wait_nested_container.into()), ..Self::default() }
    }
    /// Returns a message of type `WAIT_CONTAINER`.
    #[inline]
    #[must_use]
    pub fn wait_container(wait_container: crate::v1::agent::response::WaitContainer) -> Self {
        Self { r#type: Some(15), wait_container: Some(wait_container.into()), ..Self::default() }
    }
}
impl crate::v1::agent::ProcessIo {
    /// Returns a message of type `DATA`.
    #[inline]
    #[must_use]
    pub fn data(data: crate::v1::agent::process_io::Data) -> Self {
        Self { r#type: Some(1), data: Some(data.into()), ..Self::default() }
    }
    /// Returns a message of type `CONTROL`.
    #[inline]
    #[must_use]
    pub fn control(control: crate::v1::agent::process_io::Control) -> Self {
        Self { r#type: Some(2), control: Some(control.into()), ..Self::default() }
    }
}
impl crate::v1::agent::process_io::Control {
    /// Returns a message of type `TTY_INFO`.
    #[inline]
    #[must_use]
    pub fn tty_info(tty_info: crate::v1::TtyInfo) -> Self {
        Self { r#type: Some(1), tty_info: Some(tty_info.into()), ..Self::default() }
    }
    /// Returns a message of type `HEARTBEAT`.
    #[inline]
    #[must_use]
    pub fn heartbeat(heartbeat: crate::v1::agent::process_io::control::Heartbeat) -> Self {
        Self { r#type: Some(2), heartbeat: Some(heartbeat.into()), ..Self::default() }
    }
}
impl crate::v1::executor::Event {
    /// Returns a message of type `SUBSCRIBED`.
    #[inline]
    #[must_use]
    pub fn subscribed(subscribed: crate::v1::executor::event::Subscribed) -> Self {
        Self { r#type: Some(1), subscribed: Some(subscribed.into()), ..Self::default() }
    }
    /// Returns a message of type `LAUNCH`.
    #[inline]
    #[must_use]
    pub fn launch(launch: crate::v1::executor::event::Launch) -> Self {
        Self { r#type: Some(2), launch: Some(launch.into()), ..Self::default() }
    }
    /// Returns a message of type `LAUNCH_GROUP`.
    #[inline]
    #[must_use]
    pub fn launch_group(launch_group: crate::v1::executor::event::LaunchGroup) -> Self {
        Self { r#type: Some(8), launch_group: Some(launch_group.into()), ..Self::default() }
    }
    /// Returns a message of type `KILL`.
    #[inline]
    #[must_use]
    pub fn kill(kill: crate::v1::executor::event::Kill) -> Self {
        Self { r#type: Some(3), kill: Some(kill.into()), ..Self::default() }
    }
    /// Returns a message of type `ACKNOWLEDGED`.
    #[inline]
    #[must_use]
    pub fn acknowledged(acknowledged: crate::v1::executor::event::Acknowledged) -> Self {
        Self { r#type: Some(4), acknowledged: Some(acknowledged.into()), ..Self::default() }
    }
    /// Returns a message of type `MESSAGE`.
    #[inline]
    #[must_use]
    pub fn message(message: crate::v1::executor::event::Message) -> Self {
        Self { r#type: Some(5), message: Some(message.into()), ..Self::default() }
    }
    /// Returns a message of type `ERROR`.
    #[inline]
    #[must_use]
    pub fn error(error: crate::v1::executor::event::Error) -> Self {
        Self { r#type: Some(6), error: Some(error.into()), ..Self::default() }
    }
    /// Returns a message of type `SHUTDOWN`.
    #[inline]
    #[must_use]
    pub fn shutdown() -> Self {
        Self { r#type: Some(7), ..Self::default() }
    }
    /// Returns a message of type `HEARTBEAT`.
    #[inline]
    #[must_use]
    pub fn heartbeat() -> Self {
        Self { r#type: Some(9), ..Self::default() }
    }
}
impl crate::v1::executor::Call {
    /// Returns a message of type `SUBSCRIBE`.
    #[inline]
    #[must_use]
    pub fn subscribe(subscribe: crate::v1::executor::call::Subscribe) -> Self {
        Self { r#type: Some(1), subscribe: Some(subscribe.into()), ..Self::default() }
    }
    /// Returns a message of type `UPDATE`.
    #[inline]
    #[must_use]
    pub fn update(update: crate::v1::executor::call::Update) -> Self {
        Self { r#type: Some(2), update: Some(update.into()), ..Self::default() }
    }
    /// Returns a message of type `MESSAGE`.
    #[inline]
    #[must_use]
    pub fn message(message: crate::v1::executor::call::Message) -> Self {
        Self { r#type: Some(3), message: Some(message.into()), ..Self::default() }
    }
    /// Returns a message of type `HEARTBEAT`.
    #[inline]
    #[must_use]
    pub fn heartbeat() -> Self {
        Self { r#type: Some(4), ..Self::default() }
    }
}
impl crate::v1::scheduler::Event {
    /// Returns a message of type `SUBSCRIBED`.
    #[inline]
    #[must_use]
    pub fn subscribed(subscribed: crate::v1::scheduler::event::Subscribed) -> Self {
        Self { r#type: Some(1), subscribed: Some(subscribed.into()), ..Self::default() }
    }
    /// Returns a message of type `OFFERS`.
    #[inline]
    #[must_use]
    pub fn offers(offers: crate::v1::scheduler::event::Offers) -> Self {
        Self { r#type: Some(2), offers: Some(offers.into()), ..Self::default() }
    }
    /// Returns a message of type `INVERSE_OFFERS`.
    #[inline]
    #[must_use]
    pub fn inverse_offers(inverse_offers: crate::v1::scheduler::event::InverseOffers) -> Self {
        Self { r#type: Some(9), inverse_offers: Some(inverse_offers.into()), ..Self::default() }
    }
    /// Returns a message of type `RESCIND`.
    #[inline]
    #[must_use]
    pub fn rescind(rescind: crate::v1::scheduler::event::Rescind) -> Self {
        Self { r#type: Some(3), rescind: Some(rescind.into()), ..Self::default() }
    }
    /// Returns a message of type `RESCIND_INVERSE_OFFER`.
    #[inline]
    #[must_use]
    pub fn rescind_inverse_offer(rescind_inverse_offer: crate::v1::scheduler::event::RescindInverseOffer) -> Self {
        Self { r#type: Some(10), rescind_inverse_offer: Some(rescind_inverse_offer.into()), ..Self::default() }
    }
    /// Returns a message of type `UPDATE`.
    #[inline]
    #[must_use]
    pub fn update(update: crate::v1::scheduler::event::Update) -> Self {
        Self { r#type: Some(4), update: Some(update.into()), ..Self::default() }
    }
    /// Returns a message of type `UPDATE_OPERATION_STATUS`.
    #[inline]
    #[must_use]
    pub fn update_operation_status(update_operation_status: crate::v1::scheduler::event::UpdateOperationStatus) -> Self {
        Self { r#type: Some(11), update_operation_status: Some(update_operation_status.into()), ..Self::default() }
    }
    /// Returns a message of type `MESSAGE`.
    #[inline]
    #[must_use]
    pub fn message(message: crate::v1::scheduler::event::Message) -> Self {
        Self { r#type: Some(5), message: Some(message.into()), ..Self::default() }
    }
    /// Returns a message of type `FAILURE`.
    #[inline]
    #[must_use]
    pub fn failure(failure: crate::v1::scheduler::event::Failure) -> Self {
        Self { r#type: Some(6), failure: Some(failure.into()), ..Self::default() }
    }
    /// Returns a message of type `ERROR`.
    #[inline]
    #[must_use]
    pub fn error(error: crate::v1::scheduler::event::Error) -> Self {
        Self { r#type: Some(7), error: Some(error.into()), ..Self::default() }
    }
    /// Returns a message of type `HEARTBEAT`.
    #[inline]
    #[must_use]
    pub fn heartbeat() -> Self {
        Self { r#type: Some(8), ..Self::default() }
    }
}
impl crate::v1::scheduler::Call {
    /// Returns a message of type `SUBSCRIBE`.
    #[inline]
    #[must_use]
    pub fn subscribe(subscribe: crate::v1::scheduler::call::Subscribe) -> Self {
        Self { r#type: Some(1), subscribe: Some(subscribe.into()), ..Self::default() }
    }
    /// Returns a message of type `TEARDOWN`.
    #[inline]
    #[must_use]
    pub fn teardown() -> Self {
        Self { r#type: Some(2), ..Self::default() }
    }
    /// Returns a message of type `ACCEPT`.
    #[inline]
    #[must_use]
    pub fn accept(accept: crate::v1::scheduler::call::Accept) -> Self {
        Self { r#type: Some(3), accept: Some(accept.into()), ..Self::default() }
    }
    /// Returns a message of type `DECLINE`.
    #[inline]
    #[must_use]
    pub fn decline(decline: crate::v1::scheduler::call::Decline) -> Self {
        Self { r#type: Some(4), decline: Some(decline.into()), ..Self::default() }
    }
    /// Returns a message of type `ACCEPT_INVERSE_OFFERS`.
    #[inline]
    #[must_use]
    pub fn accept_inverse_offers(accept_inverse_offers: crate::v1::scheduler::call::AcceptInverseOffers) -> Self {
        Self { r#type: Some(13), accept_inverse_offers: Some(accept_inverse_offers.into()), ..Self::default() }
    }
    /// Returns a message of type `DECLINE_INVERSE_OFFERS`.
    #[inline]
    #[must_use]
    pub fn decline_inverse_offers(decline_inverse_offers: crate::v1::scheduler::call::DeclineInverseOffers) -> Self {
        Self { r#type: Some(14), decline_inverse_offers: Some(decline_inverse_offers.into()), ..Self::default() }
    }
    /// Returns a message of type `REVIVE`.
    #[inline]
    #[must_use]
    pub fn revive(revive: crate::v1::scheduler::call::Revive) -> Self {
        Self { r#type: Some(5), revive: Some(revive.into()), ..Self::default() }
    }
    /// Returns a message of type `KILL`.
    #[inline]
    #[must_use]
    pub fn kill(kill: crate::v1::scheduler::call::Kill) -> Self {
        Self { r#type: Some(6), kill: Some(kill.into()), ..Self::default() }
    }
    /// Returns a message of type `SHUTDOWN`.
    #[inline]
    #[must_use]
    pub fn shutdown(shutdown: crate::v1::scheduler::call::Shutdown) -> Self {
        Self { r#type: Some(7), shutdown: Some(shutdown.into()), ..Self::default() }
    }
    /// Returns a message of type `ACKNOWLEDGE`.
    #[inline]
    #[must_use]
    pub fn acknowledge(acknowledge: crate::v1::scheduler::call::Acknowledge) -> Self {
        Self { r#type: Some(8), acknowledge: Some(acknowledge.into()), ..Self::default() }
    }
    /// Returns a message of type `ACKNOWLEDGE_OPERATION_STATUS`.
    #[inline]
    #[must_use]
    pub fn acknowledge_operation_status(acknowledge_operation_status: crate::v1::scheduler::call::AcknowledgeOperationStatus) -> Self {
        Self { r#type: Some(15), acknowledge_operation_status: Some(acknowledge_operation_status.into()), ..Self::default() }
    }
    /// Returns a message of type `RECONCILE`.
    #[inline]
    #[must_use]
    pub fn reconcile(reconcile: crate::v1::scheduler::call::Reconcile) -> Self {
        Self { r#type: Some(9), reconcile: Some(reconcile.into()), ..Self::default() }
    }
    /// Returns a message of type `RECONCILE_OPERATIONS`.
    #[inline]
    #[must_use]
    pub fn reconcile_operations(reconcile_operations: crate::v1::scheduler::call::ReconcileOperations) -> Self {
        Self { r#type: Some(16), reconcile_operations: Some(reconcile_operations.into()), ..Self::default() }
    }
    /// Returns a message of type `MESSAGE`.
    #[inline]
    #[must_use]
    pub fn message(message: crate::v1::scheduler::call::Message) -> Self {
        Self { r#type: Some(10), message: Some(message.into()), ..Self::default() }
    }
    /// Returns a message of type `REQUEST`.
    #[inline]
    #[must_use]
    pub fn request(request: crate::v1::scheduler::call::Request) -> Self {
        Self { r#type: Some(11), request: Some(request.into()), ..Self::default() }
    }
    /// Returns a message of type `SUPPRESS`.
    #[inline]
    #[must_use]
    pub fn suppress(suppress: crate::v1::scheduler::call::Suppress) -> Self {
        Self { r#type: Some(12), suppress: Some(suppress.into()), ..Self::default() }
    }
    /// Returns a message of type `UPDATE_FRAMEWORK`.
    #[inline]
    #[must_use]
    pub fn update_framework(update_framework: crate::v1::scheduler::call::UpdateFramework) -> Self {
        Self { r#type: Some(17), update_framework: Some(update_framework.into()), ..Self::default() }
    }
}
impl crate::v1::master::Call {
    /// Returns a message of type `GET_HEALTH`.
    #[inline]
    #[must_use]
    pub fn get_health() -> Self {
        Self { r#type: Some(1), ..Self::default() }
    }
    /// Returns a message of type `GET_FLAGS`.
    #[inline]
    #[must_use]
    pub fn get_flags() -> Self {
        Self { r#type: Some(2), ..Self::default() }
    }
    /// Returns a message of type `GET_VERSION`.
    #[inline]
    #[must_use]
    pub fn get_version() -> Self {
        Self { r#type: Some(3), ..Self::default() }
    }
    /// Returns a message of type `GET_METRICS`.
    #[inline]
    #[must_use]
    pub fn get_metrics(get_metrics: crate::v1::master::call::GetMetrics) -> Self {
        Self { r#type: Some(4), get_metrics: Some(get_metrics.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_LOGGING_LEVEL`.
    #[inline]
    #[must_use]
    pub fn get_logging_level() -> Self {
        Self { r#type: Some(5), ..Self::default() }
    }
    /// Returns a message of type `SET_LOGGING_LEVEL`.
    #[inline]
    #[must_use]
    pub fn set_logging_level(set_logging_level: crate::v1::master::call::SetLoggingLevel) -> Self {
        Self { r#type: Some(6), set_logging_level: Some(set_logging_level.into()), ..Self::default() }
    }
    /// Returns a message of type `LIST_FILES`.
    #[inline]
    #[must_use]
    pub fn list_files(list_files: crate::v1::master::call::ListFiles) -> Self {
        Self { r#type: Some(7), list_files: Some(list_files.into()), ..Self::default() }
    }
    /// Returns a message of type `READ_FILE`.
    #[inline]
    #[must_use]
    pub fn read_file(read_file: crate::v1::master::call::ReadFile) -> Self {
        Self { r#type: Some(8), read_file: Some(read_file.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_STATE`.
    #[inline]
    #[must_use]
    pub fn get_state() -> Self {
        Self { r#type: Some(9), ..Self::default() }
    }
    /// Returns a message of type `GET_AGENTS`.
    #[inline]
    #[must_use]
    pub fn get_agents() -> Self {
        Self { r#type: Some(10), ..Self::default() }
    }
    /// Returns a message of type `GET_FRAMEWORKS`.
    #[inline]
    #[must_use]
    pub fn get_frameworks() -> Self {
        Self { r#type: Some(11), ..Self::default() }
    }
    /// Returns a message of type `GET_EXECUTORS`.
    #[inline]
    #[must_use]
    pub fn get_executors() -> Self {
        Self { r#type: Some(12), ..Self::default() }
    }
    /// Returns a message of type `GET_TASKS`.
    #[inline]
    #[must_use]
    pub fn get_tasks() -> Self {
        Self { r#type: Some(13), ..Self::default() }
    }
    /// Returns a message of type `GET_ROLES`.
    #[inline]
    #[must_use]
    pub fn get_roles() -> Self {
        Self { r#type: Some(14), ..Self::default() }
    }
    /// Returns a message of type `GET_WEIGHTS`.
    #[inline]
    #[must_use]
    pub fn get_weights() -> Self {
        Self { r#type: Some(15), ..Self::default() }
    }
    /// Returns a message of type `UPDATE_WEIGHTS`.
    #[inline]
    #[must_use]
    pub fn update_weights(update_weights: crate::v1::master::call::UpdateWeights) -> Self {
        Self { r#type: Some(16), update_weights: Some(update_weights.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_MASTER`.
    #[inline]
    #[must_use]
    pub fn get_master() -> Self {
        Self { r#type: Some(17), ..Self::default() }
    }
    /// Returns a message of type `SUBSCRIBE`.
    #[inline]
    #[must_use]
    pub fn subscribe() -> Self {
        Self { r#type: Some(18), ..Self::default() }
    }
    /// Returns a message of type `RESERVE_RESOURCES`.
    #[inline]
    #[must_use]
    pub fn reserve_resources(reserve_resources: crate::v1::master::call::ReserveResources) -> Self {
        Self { r#type: Some(19), reserve_resources: Some(reserve_resources.into()), ..Self::default() }
    }
    /// Returns a message of type `UNRESERVE_RESOURCES`.
    #[inline]
    #[must_use]
    pub fn unreserve_resources(unreserve_resources: crate::v1::master::call::UnreserveResources) -> Self {
        Self { r#type: Some(20), unreserve_resources: Some(unreserve_resources.into()), ..Self::default() }
    }
    /// Returns a message of type `CREATE_VOLUMES`.
    #[inline]
    #[must_use]
    pub fn create_volumes(create_volumes: crate::v1::master::call::CreateVolumes) -> Self {
        Self { r#type: Some(21), create_volumes: Some(create_volumes.into()), ..Self::default() }
    }
    /// Returns a message of type `DESTROY_VOLUMES`.
    #[inline]
    #[must_use]
    pub fn destroy_volumes(destroy_volumes: crate::v1::master::call::DestroyVolumes) -> Self {
        Self { r#type: Some(22), destroy_volumes: Some(destroy_volumes.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_MAINTENANCE_STATUS`.
    #[inline]
    #[must_use]
    pub fn get_maintenance_status() -> Self {
        Self { r#type: Some(23), ..Self::default() }
    }
    /// Returns a message of type `GET_MAINTENANCE_SCHEDULE`.
    #[inline]
    #[must_use]
    pub fn get_maintenance_schedule() -> Self {
        Self { r#type: Some(24), ..Self::default() }
    }
    /// Returns a message of type `UPDATE_MAINTENANCE_SCHEDULE`.
    #[inline]
    #[must_use]
    pub fn update_maintenance_schedule(update_maintenance_schedule: crate::v1::master::call::UpdateMaintenanceSchedule) -> Self {
        Self { r#type: Some(25), update_maintenance_schedule: Some(update_maintenance_schedule.into()), ..Self::default() }
    }
    /// Returns a message of type `START_MAINTENANCE`.
    #[inline]
    #[must_use]
    pub fn start_maintenance(start_maintenance: crate::v1::master::call::StartMaintenance) -> Self {
        Self { r#type: Some(26), start_maintenance: Some(start_maintenance.into()), ..Self::default() }
    }
    /// Returns a message of type `STOP_MAINTENANCE`.
    #[inline]
    #[must_use]
    pub fn stop_maintenance(stop_maintenance: crate::v1::master::call::StopMaintenance) -> Self {
        Self { r#type: Some(27), stop_maintenance: Some(stop_maintenance.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_QUOTA`.
    #[inline]
    #[must_use]
    pub fn get_quota() -> Self {
        Self { r#type: Some(28), ..Self::default() }
    }
    /// Returns a message of type `SET_QUOTA`.
    #[inline]
    #[must_use]
    pub fn set_quota(set_quota: crate::v1::master::call::SetQuota) -> Self {
        Self { r#type: Some(29), set_quota: Some(set_quota.into()), ..Self::default() }
    }
    /// Returns a message of type `REMOVE_QUOTA`.
    #[inline]
    #[must_use]
    pub fn remove_quota(remove_quota: crate::v1::master::call::RemoveQuota) -> Self {
        Self { r#type: Some(30), remove_quota: Some(remove_quota.into()), ..Self::default() }
    }
    /// Returns a message of type `TEARDOWN`.
    #[inline]
    #[must_use]
    pub fn teardown(teardown: crate::v1::master::call::Teardown) -> Self {
        Self { r#type: Some(31), teardown: Some(teardown.into()), ..Self::default() }
    }
    /// Returns a message of type `MARK_AGENT_GONE`.
    #[inline]
    #[must_use]
    pub fn mark_agent_gone(mark_agent_gone: crate::v1::master::call::MarkAgentGone) -> Self {
        Self { r#type: Some(32), mark_agent_gone: Some(mark_agent_gone.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_OPERATIONS`.
    #[inline]
    #[must_use]
    pub fn get_operations() -> Self {
        Self { r#type: Some(33), ..Self::default() }
    }
    /// Returns a message of type `GROW_VOLUME`.
    #[inline]
    #[must_use]
    pub fn grow_volume(grow_volume: crate::v1::master::call::GrowVolume) -> Self {
        Self { r#type: Some(34), grow_volume: Some(grow_volume.into()), ..Self::default() }
    }
    /// Returns a message of type `SHRINK_VOLUME`.
    #[inline]
    #[must_use]
    pub fn shrink_volume(shrink_volume: crate::v1::master::call::ShrinkVolume) -> Self {
        Self { r#type: Some(35), shrink_volume: Some(shrink_volume.into()), ..Self::default() }
    }
    /// Returns a message of type `DRAIN_AGENT`.
    #[inline]
    #[must_use]
    pub fn drain_agent(drain_agent: crate::v1::master::call::DrainAgent) -> Self {
        Self { r#type: Some(37), drain_agent: Some(drain_agent.into()), ..Self::default() }
    }
    /// Returns a message of type `DEACTIVATE_AGENT`.
    #[inline]
    #[must_use]
    pub fn deactivate_agent(deactivate_agent: crate::v1::master::call::DeactivateAgent) -> Self {
        Self { r#type: Some(38), deactivate_agent: Some(deactivate_agent.into()), ..Self::default() }
    }
    /// Returns a message of type `REACTIVATE_AGENT`.
    #[inline]
    #[must_use]
    pub fn reactivate_agent(reactivate_agent: crate::v1::master::call::ReactivateAgent) -> Self {
        Self { r#type: Some(39), reactivate_agent: Some(reactivate_agent.into()), ..Self::default() }
    }
    /// Returns a message of type `UPDATE_QUOTA`.
    #[inline]
    #[must_use]
    pub fn update_quota(update_quota: crate::v1::master::call::UpdateQuota) -> Self {
        Self { r#type: Some(36), update_quota: Some(update_quota.into()), ..Self::default() }
    }
}
impl crate::v1::master::Response {
    /// Returns a message of type `GET_HEALTH`.
    #[inline]
    #[must_use]
    pub fn get_health(get_health: crate::v1::master::response::GetHealth) -> Self {
        Self { r#type: Some(1), get_health: Some(get_health.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_FLAGS`.
    #[inline]
    #[must_use]
    pub fn get_flags(get_flags: crate::v1::master::response::GetFlags) -> Self {
        Self { r#type: Some(2), get_flags: Some(get_flags.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_VERSION`.
    #[inline]
    #[must_use]
    pub fn get_version(get_version: crate::v1::master::response::GetVersion) -> Self {
        Self { r#type: Some(3), get_version: Some(get_version.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_METRICS`.
    #[inline]
    #[must_use]
    pub fn get_metrics(get_metrics: crate::v1::master::response::GetMetrics) -> Self {
        Self { r#type: Some(4), get_metrics: Some(get_metrics.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_LOGGING_LEVEL`.
    #[inline]
    #[must_use]
    pub fn get_logging_level(get_logging_level: crate::v1::master::response::GetLoggingLevel) -> Self {
        Self { r#type: Some(5), get_logging_level: Some(get_logging_level.into()), ..Self::default() }
    }
    /// Returns a message of type `LIST_FILES`.
    #[inline]
    #[must_use]
    pub fn list_files(list_files: crate::v1::master::response::ListFiles) -> Self {
        Self { r#type: Some(6), list_files: Some(list_files.into()), ..Self::default() }
    }
    /// Returns a message of type `READ_FILE`.
    #[inline]
    #[must_use]
    pub fn read_file(read_file: crate::v1::master::response::ReadFile) -> Self {
        Self { r#type: Some(7), read_file: Some(read_file.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_STATE`.
    #[inline]
    #[must_use]
    pub fn get_state(get_state: crate::v1::master::response::GetState) -> Self {
        Self { r#type: Some(8), get_state: Some(get_state.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_AGENTS`.
    #[inline]
    #[must_use]
    pub fn get_agents(get_agents: crate::v1::master::response::GetAgents) -> Self {
        Self { r#type: Some(9), get_agents: Some(get_agents.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_FRAMEWORKS`.
    #[inline]
    #[must_use]
    pub fn get_frameworks(get_frameworks: crate::v1::master::response::GetFrameworks) -> Self {
        Self { r#type: Some(10), get_frameworks: Some(get_frameworks.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_EXECUTORS`.
    #[inline]
    #[must_use]
    pub fn get_executors(get_executors: crate::v1::master::response::GetExecutors) -> Self {
        Self { r#type: Some(11), get_executors: Some(get_executors.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_TASKS`.
    #[inline]
    #[must_use]
    pub fn get_tasks(get_tasks: crate::v1::master::response::GetTasks) -> Self {
        Self { r#type: Some(12), get_tasks: Some(get_tasks.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_ROLES`.
    #[inline]
    #[must_use]
    pub fn get_roles(get_roles: crate::v1::master::response::GetRoles) -> Self {
        Self { r#type: Some(13), get_roles: Some(get_roles.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_WEIGHTS`.
    #[inline]
    #[must_use]
    pub fn get_weights(get_weights: crate::v1::master::response::GetWeights) -> Self {
        Self { r#type: Some(14), get_weights: Some(get_weights.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_MASTER`.
    #[inline]
    #[must_use]
    pub fn get_master(get_master: crate::v1::master::response::GetMaster) -> Self {
        Self { r#type: Some(15), get_master: Some(get_master.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_MAINTENANCE_STATUS`.
    #[inline]
    #[must_use]
    pub fn get_maintenance_status(get_maintenance_status: crate::v1::master::response::GetMaintenanceStatus) -> Self {
        Self { r#type: Some(16), get_maintenance_status: Some(get_maintenance_status.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_MAINTENANCE_SCHEDULE`.
    #[inline]
    #[must_use]
    pub fn get_maintenance_schedule(get_maintenance_schedule: crate::v1::master::response::GetMaintenanceSchedule) -> Self {
        Self { r#type: Some(17), get_maintenance_schedule: Some(get_maintenance_schedule.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_QUOTA`.
    #[inline]
    #[must_use]
    pub fn get_quota(get_quota: crate::v1::master::response::GetQuota) -> Self {
        Self { r#type: Some(18), get_quota: Some(get_quota.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_OPERATIONS`.
    #[inline]
    #[must_use]
    pub fn get_operations(get_operations: crate::v1::master::response::GetOperations) -> Self {
        Self { r#type: Some(19), get_operations: Some(get_operations.into()), ..Self::default() }
    }
}
impl crate::v1::master::Event {
    /// Returns a message of type `SUBSCRIBED`.
    #[inline]
    #[must_use]
    pub fn subscribed(subscribed: crate::v1::master::event::Subscribed) -> Self {
        Self { r#type: Some(1), subscribed: Some(subscribed.into()), ..Self::default() }
    }
    /// Returns a message of type `TASK_ADDED`.
    #[inline]
    #[must_use]
    pub fn task_added(task_added: crate::v1::master::event::TaskAdded) -> Self {
        Self { r#type: Some(2), task_added: Some(task_added.into()), ..Self::default() }
    }
    /// Returns a message of type `TASK_UPDATED`.
    #[inline]
    #[must_use]
    pub fn task_updated(task_updated: crate::v1::master::event::TaskUpdated) -> Self {
        Self { r#type: Some(3), task_updated: Some(task_updated.into()), ..Self::default() }
    }
    /// Returns a message of type `AGENT_ADDED`.
    #[inline]
    #[must_use]
    pub fn agent_added(agent_added: crate::v1::master::event::AgentAdded) -> Self {
        Self { r#type: Some(4), agent_added: Some(agent_added.into()), ..Self::default() }
    }
    /// Returns a message of type `AGENT_REMOVED`.
    #[inline]
    #[must_use]
    pub fn agent_removed(agent_removed: crate::v1::master::event::AgentRemoved) -> Self {
        Self { r#type: Some(5), agent_removed: Some(agent_removed.into()), ..Self::default() }
    }
    /// Returns a message of type `FRAMEWORK_ADDED`.
    #[inline]
    #[must_use]
    pub fn framework_added(framework_added: crate::v1::master::event::FrameworkAdded) -> Self {
        Self { r#type: Some(6), framework_added: Some(framework_added.into()), ..Self::default() }
    }
    /// Returns a message of type `FRAMEWORK_UPDATED`.
    #[inline]
    #[must_use]
    pub fn framework_updated(framework_updated: crate::v1::master::event::FrameworkUpdated) -> Self {
        Self { r#type: Some(7), framework_updated: Some(framework_updated.into()), ..Self::default() }
    }
    /// Returns a message of type `FRAMEWORK_REMOVED`.
    #[inline]
    #[must_use]
    pub fn framework_removed(framework_removed: crate::v1::master::event::FrameworkRemoved) -> Self {
        Self { r#type: Some(8), framework_removed: Some(framework_removed.into()), ..Self::default() }
    }
    /// Returns a message of type `HEARTBEAT`.
    #[inline]
    #[must_use]
    pub fn heartbeat() -> Self {
        Self { r#type: Some(9), ..Self::default() }
    }
}
impl crate::v1::resource_provider::Event {
    /// Returns a message of type `SUBSCRIBED`.
    #[inline]
    #[must_use]
    pub fn subscribed(subscribed: crate::v1::resource_provider::event::Subscribed) -> Self {
        Self { r#type: Some(1), subscribed: Some(subscribed.into()), ..Self::default() }
    }
    /// Returns a message of type `APPLY_OPERATION`.
    #[inline]
    #[must_use]
    pub fn apply_operation(apply_operation: crate::v1::resource_provider::event::ApplyOperation) -> Self {
        Self { r#type: Some(2), apply_operation: Some(apply_operation.into()), ..Self::default() }
    }
    /// Returns a message of type `PUBLISH_RESOURCES`.
    #[inline]
    #[must_use]
    pub fn publish_resources(publish_resources: crate::v1::resource_provider::event::PublishResources) -> Self {
        Self { r#type: Some(3), publish_resources: Some(publish_resources.into()), ..Self::default() }
    }
    /// Returns a message of type `ACKNOWLEDGE_OPERATION_STATUS`.
    #[inline]
    #[must_use]
    pub fn acknowledge_operation_status(acknowledge_operation_status: crate::v1::resource_provider::event::AcknowledgeOperationStatus) -> Self {
        Self { r#type: Some(4), acknowledge_operation_status: Some(acknowledge_operation_status.into()), ..Self::default() }
    }
    /// Returns a message of type `RECONCILE_OPERATIONS`.
    #[inline]
    #[must_use]
    pub fn reconcile_operations(reconcile_operations: crate::v1::resource_provider::event::ReconcileOperations) -> Self {
        Self { r#type: Some(5), reconcile_operations: Some(reconcile_operations.into()), ..Self::default() }
    }
}
impl crate::v1::resource_provider::Call {
    /// Returns a message of type `SUBSCRIBE`.
    #[inline]
    #[must_use]
    pub fn subscribe(subscribe: crate::v1::resource_provider::call::Subscribe) -> Self {
        Self { r#type: Some(1), subscribe: Some(subscribe.into()), ..Self::default() }
    }
    /// Returns a message of type `UPDATE_OPERATION_STATUS`.
    #[inline]
    #[must_use]
    pub fn update_operation_status(update_operation_status: crate::v1::resource_provider::call::UpdateOperationStatus) -> Self {
        Self { r#type: Some(2), update_operation_status: Some(update_operation_status.into()), ..Self::default() }
    }
    /// Returns a message of type `UPDATE_STATE`.
    #[inline]
    #[must_use]
    pub fn update_state(update_state: crate::v1::resource_provider::call::UpdateState) -> Self {
        Self { r#type: Some(3), update_state: Some(update_state.into()), ..Self::default() }
    }
    /// Returns a message of type `UPDATE_PUBLISH_RESOURCES_STATUS`.
    #[inline]
    #[must_use]
    pub fn update_publish_resources_status(update_publish_resources_status: crate::v1::resource_provider::call::UpdatePublishResourcesStatus) -> Self {
        Self { r#type: Some(4), update_publish_resources_status: Some(update_publish_resources_status.into()), ..Self::default() }
    }
}
impl crate::ext::v1::AgentCall {
    /// Returns a message of type `LIST_IMAGES`.
    #[inline]
    #[must_use]
    pub fn list_images() -> Self {
        Self { r#type: Some(1), ..Self::default() }
    }
    /// Returns a message of type `PRUNE_IMAGES`.
    #[inline]
    #[must_use]
    pub fn prune_images(prune_images: crate::ext::v1::agent_call::PruneImages) -> Self {
        Self { r#type: Some(2), prune_images: Some(prune_images.into()), ..Self::default() }
    }
}
impl crate::ext::v1::AgentResponse {
    /// Returns a message of type `LIST_IMAGES`.
    #[inline]
    #[must_use]
    pub fn list_images(list_images: crate::ext::v1::agent_response::ListImages) -> Self {
        Self { r#type: Some(1), list_images: Some(list_images.into()), ..Self::default() }
    }
    /// Returns a message of type `PRUNE_IMAGES`.
    #[inline]
    #[must_use]
    pub fn prune_images(prune_images: crate::ext::v1::agent_response::PruneImages) -> Self {
        Self { r#type: Some(2), prune_images: Some(prune_images.into()), ..Self::default() }
    }
}
impl crate::ext::v1::Call {
    /// Returns a message of type `EXPLAIN_ROLE`.
    #[inline]
    #[must_use]
    pub fn explain_role(explain_role: crate::ext::v1::call::ExplainRole) -> Self {
        Self { r#type: Some(1), explain_role: Some(explain_role.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_QUOTA`.
    #[inline]
    #[must_use]
    pub fn get_quota() -> Self {
        Self { r#type: Some(2), ..Self::default() }
    }
    /// Returns a message of type `UPDATE_QUOTA`.
    #[inline]
    #[must_use]
    pub fn update_quota(update_quota: crate::ext::v1::call::UpdateQuota) -> Self {
        Self { r#type: Some(3), update_quota: Some(update_quota.into()), ..Self::default() }
    }
    /// Returns a message of type `PLAN_MAINTENANCE`.
    #[inline]
    #[must_use]
    pub fn plan_maintenance(plan_maintenance: crate::ext::v1::call::PlanMaintenance) -> Self {
        Self { r#type: Some(4), plan_maintenance: Some(plan_maintenance.into()), ..Self::default() }
    }
    /// Returns a message of type `KILL_TASK`.
    #[inline]
    #[must_use]
    pub fn kill_task(kill_task: crate::ext::v1::call::KillTask) -> Self {
        Self { r#type: Some(5), kill_task: Some(kill_task.into()), ..Self::default() }
    }
    /// Returns a message of type `LIST_TASKS`.
    #[inline]
    #[must_use]
    pub fn list_tasks(list_tasks: crate::ext::v1::call::ListTasks) -> Self {
        Self { r#type: Some(10), list_tasks: Some(list_tasks.into()), ..Self::default() }
    }
    /// Returns a message of type `LIST_OFFERS`.
    #[inline]
    #[must_use]
    pub fn list_offers(list_offers: crate::ext::v1::call::ListOffers) -> Self {
        Self { r#type: Some(11), list_offers: Some(list_offers.into()), ..Self::default() }
    }
    /// Returns a message of type `LIST_ABSENT_AGENTS`.
    #[inline]
    #[must_use]
    pub fn list_absent_agents() -> Self {
        Self { r#type: Some(12), ..Self::default() }
    }
    /// Returns a message of type `GET_HISTORY`.
    #[inline]
    #[must_use]
    pub fn get_history() -> Self {
        Self { r#type: Some(13), ..Self::default() }
    }
}
impl crate::ext::v1::Response {
    /// Returns a message of type `EXPLAIN_ROLE`.
    #[inline]
    #[must_use]
    pub fn explain_role(explain_role: crate::ext::v1::RoleExplanation) -> Self {
        Self { r#type: Some(1), explain_role: Some(explain_role.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_QUOTA`.
    #[inline]
    #[must_use]
    pub fn get_quota(get_quota: crate::ext::v1::response::GetQuota) -> Self {
        Self { r#type: Some(2), get_quota: Some(get_quota.into()), ..Self::default() }
    }
    /// Returns a message of type `LIST_TASKS`.
    #[inline]
    #[must_use]
    pub fn list_tasks(list_tasks: crate::ext::v1::response::ListTasks) -> Self {
        Self { r#type: Some(10), list_tasks: Some(list_tasks.into()), ..Self::default() }
    }
    /// Returns a message of type `LIST_OFFERS`.
    #[inline]
    #[must_use]
    pub fn list_offers(list_offers: crate::ext::v1::response::ListOffers) -> Self {
        Self { r#type: Some(11), list_offers: Some(list_offers.into()), ..Self::default() }
    }
    /// Returns a message of type `LIST_ABSENT_AGENTS`.
    #[inline]
    #[must_use]
    pub fn list_absent_agents(list_absent_agents: crate::ext::v1::response::ListAbsentAgents) -> Self {
        Self { r#type: Some(12), list_absent_agents: Some(list_absent_agents.into()), ..Self::default() }
    }
    /// Returns a message of type `GET_HISTORY`.
    #[inline]
    #[must_use]
    pub fn get_history(get_history: crate::ext::v1::response::GetHistory) -> Self {
        Self { r#type: Some(13), get_history: Some(get_history.into()), ..Self::default() }
    }
}
impl crate::ext::v1::SchedulerResponse {
    /// Returns a message of type `RECONCILE_OPERATIONS`.
    #[inline]
    #[must_use]
    pub fn reconcile_operations(reconcile_operations: crate::ext::v1::scheduler_response::ReconcileOperations) -> Self {
        Self { r#type: Some(1), reconcile_operations: Some(reconcile_operations.into()), ..Self::default() }
    }
}
impl crate::ext::v1::StorageCall {
    /// Returns a message of type `GET_STORAGE`.
    #[inline]
    #[must_use]
    pub fn get_storage() -> Self {
        Self { r#type: Some(1), ..Self::default() }
    }
    /// Returns a message of type `CREATE_VOLUME`.
    #[inline]
    #[must_use]
    pub fn create_volume(create_volume: crate::ext::v1::storage_call::CreateVolume) -> Self {
        Self { r#type: Some(2), create_volume: Some(create_volume.into()), ..Self::default() }
    }
    /// Returns a message of type `GROW_VOLUME`.
    #[inline]
    #[must_use]
    pub fn grow_volume(grow_volume: crate::ext::v1::storage_call::GrowVolume) -> Self {
        Self { r#type: Some(3), grow_volume: Some(grow_volume.into()), ..Self::default() }
    }
    /// Returns a message of type `DESTROY_VOLUME`.
    #[inline]
    #[must_use]
    pub fn destroy_volume(destroy_volume: crate::ext::v1::storage_call::DestroyVolume) -> Self {
        Self { r#type: Some(4), destroy_volume: Some(destroy_volume.into()), ..Self::default() }
    }
    /// Returns a message of type `CREATE_SNAPSHOT`.
    #[inline]
    #[must_use]
    pub fn create_snapshot(create_snapshot: crate::ext::v1::storage_call::CreateSnapshot) -> Self {
        Self { r#type: Some(5), create_snapshot: Some(create_snapshot.into()), ..Self::default() }
    }
    /// Returns a message of type `DESTROY_SNAPSHOT`.
    #[inline]
    #[must_use]
    pub fn destroy_snapshot(destroy_snapshot: crate::ext::v1::storage_call::DestroySnapshot) -> Self {
        Self { r#type: Some(6), destroy_snapshot: Some(destroy_snapshot.into()), ..Self::default() }
    }
    /// Returns a message of type `LIST_OWNERS`.
    #[inline]
    #[must_use]
    pub fn list_owners() -> Self {
        Self { r#type: Some(10), ..Self::default() }
    }
    /// Returns a message of type `RELEASE_OWNER`.
    #[inline]
    #[must_use]
    pub fn release_owner(release_owner: crate::ext::v1::storage_call::ReleaseOwner) -> Self {
        Self { r#type: Some(11), release_owner: Some(release_owner.into()), ..Self::default() }
    }
}
impl crate::ext::v1::SecretCall {
    /// Returns a message of type `LIST_SECRETS`.
    #[inline]
    #[must_use]
    pub fn list_secrets() -> Self {
        Self { r#type: Some(1), ..Self::default() }
    }
    /// Returns a message of type `SET_SECRET`.
    #[inline]
    #[must_use]
    pub fn set_secret() -> Self {
        Self { r#type: Some(2), ..Self::default() }
    }
    /// Returns a message of type `REMOVE_SECRET`.
    #[inline]
    #[must_use]
    pub fn remove_secret() -> Self {
        Self { r#type: Some(3), ..Self::default() }
    }
}
impl crate::internal::log::PromiseResponse {
    /// Returns a message of type `ACCEPT`.
    #[inline]
    #[must_use]
    pub fn accept() -> Self {
        Self { r#type: Some(1), ..Self::default() }
    }
    /// Returns a message of type `REJECT`.
    #[inline]
    #[must_use]
    pub fn reject() -> Self {
        Self { r#type: Some(2), ..Self::default() }
    }
    /// Returns a message of type `IGNORED`.
    #[inline]
    #[must_use]
    pub fn ignored() -> Self {
        Self { r#type: Some(3), ..Self::default() }
    }
}
impl crate::internal::log::WriteResponse {
    /// Returns a message of type `ACCEPT`.
    #[inline]
    #[must_use]
    pub fn accept() -> Self {
        Self { r#type: Some(1), ..Self::default() }
    }
    /// Returns a message of type `REJECT`.
    #[inline]
    #[must_use]
    pub fn reject() -> Self {
        Self { r#type: Some(2), ..Self::default() }
    }
    /// Returns a message of type `IGNORED`.
    #[inline]
    #[must_use]
    pub fn ignored() -> Self {
        Self { r#type: Some(3), ..Self::default() }
    }
}

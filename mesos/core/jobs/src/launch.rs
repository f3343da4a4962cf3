//! The translation of a job's definition into a Mesos task.

use mesos_api::v1::environment::{Variable, variable};
use mesos_api::v1::{
    self, CommandInfo, ContainerInfo, DiscoveryInfo, DurationInfo, Environment, HealthCheck, Image,
    KillPolicy, Port, Ports, TaskInfo, command_info, container_info, discovery_info, health_check, image,
    secret, value, volume,
};

use crate::instance::Task;
use crate::job::Run;
use crate::spec::{Health, Interval, Secret, Spec, Volume};

pub(crate) fn port_variable(name: &str) -> String {
    format!("PORT_{}", name.to_ascii_uppercase().replace('-', "_"))
}

pub(crate) fn task_info(
    spec: &Spec,
    index: u32,
    run: Option<&Run>,
    task: &Task,
    resources: Vec<v1::Resource>,
) -> TaskInfo {
    let duration =
        |it: Interval| DurationInfo { nanoseconds: it.0.as_nanos().try_into().unwrap_or(i64::MAX) };
    let limits = [("cpus", spec.limits.cpus), ("mem", spec.limits.mem.map(|it| it.0.into()))];
    let ports = task.ports.iter().map(|(name, number)| Port {
        number: (*number).into(),
        name: Some(name.clone()),
        ..Port::default()
    });
    TaskInfo {
        name: format!("{}.{index}", spec.name),
        task_id: task.id.as_str().into(),
        agent_id: task.agent.as_str().into(),
        resources,
        limits: limits
            .into_iter()
            .filter_map(|(name, limit)| Some((name.to_owned(), value::Scalar { value: limit? })))
            .collect(),
        command: Some(CommandInfo {
            shell: Some(spec.command.is_some()),
            value: spec.command.as_ref().or(spec.args.first()).cloned(),
            arguments: spec.args.clone(),
            user: spec.user.clone(),
            uris: spec
                .uris
                .iter()
                .map(|uri| command_info::Uri { value: uri.clone(), ..Default::default() })
                .collect(),
            environment: Some(environment(spec, index, run, task)),
        }),
        container: container(spec),
        health_check: spec.health.as_ref().map(|health| health_check(health, task)),
        kill_policy: Some(KillPolicy { grace_period: Some(duration(spec.kill_grace_period)) }),
        max_completion_time: spec.timeout.map(duration),
        discovery: (!task.ports.is_empty()).then(|| DiscoveryInfo {
            visibility: discovery_info::Visibility::Cluster.into(),
            name: Some(spec.name.clone()),
            ports: Some(Ports { ports: ports.collect() }),
            ..DiscoveryInfo::default()
        }),
        ..TaskInfo::default()
    }
}

fn environment(spec: &Spec, index: u32, run: Option<&Run>, task: &Task) -> Environment {
    let mut own =
        vec![("NAME", spec.name.clone()), ("INSTANCE", index.to_string()), ("IP", task.address.clone())];
    if let Some(run) = run {
        own.extend([
            ("COUNT", run.count.to_string()),
            ("RUN", run.number.to_string()),
            ("RUN_TIME", run.time.to_string()),
        ]);
    }
    let own = own.into_iter().map(|(name, value)| (format!("MESOS_JOB_{name}"), value));
    let ports = task.ports.iter().map(|(name, number)| (port_variable(name), number.to_string()));
    let plain = own.chain(ports).chain(spec.env.clone()).map(|(name, value)| Variable {
        name,
        value: Some(value),
        ..Variable::default()
    });
    Environment { variables: plain.chain(spec.secrets.clone().into_iter().map(secret_variable)).collect() }
}

fn secret_variable((name, Secret { value, reference, key }): (String, Secret)) -> Variable {
    let secret = v1::Secret {
        r#type: Some(if value.is_some() { secret::Type::Value } else { secret::Type::Reference }.into()),
        value: value.map(|text| secret::Value { data: text.into() }),
        reference: reference.map(|name| secret::Reference { name, key }),
    };
    Variable { name, r#type: Some(variable::Type::Secret.into()), value: None, secret: Some(secret) }
}

pub(crate) fn mount(volume: &Volume) -> v1::Volume {
    v1::Volume {
        mode: if volume.read_only { volume::Mode::Ro } else { volume::Mode::Rw }.into(),
        container_path: volume.path.clone(),
        host_path: volume.host_path.clone(),
        ..v1::Volume::default()
    }
}

fn container(spec: &Spec) -> Option<ContainerInfo> {
    let volumes: Vec<_> =
        spec.volumes.iter().filter(|volume| volume.host_path.is_some()).map(mount).collect();
    let image = spec.image.clone().map(|name| Image {
        r#type: image::Type::Docker.into(),
        docker: Some(image::Docker { name, ..Default::default() }),
        ..Image::default()
    });
    (image.is_some() || !volumes.is_empty()).then(|| ContainerInfo {
        r#type: container_info::Type::Mesos.into(),
        mesos: Some(container_info::MesosInfo { image }),
        volumes,
        ..ContainerInfo::default()
    })
}

fn health_check(health: &Health, task: &Task) -> HealthCheck {
    let mut check = HealthCheck {
        delay_seconds: Some(0.0),
        interval_seconds: Some(health.interval.0.as_secs_f64()),
        timeout_seconds: Some(health.timeout.0.as_secs_f64()),
        grace_period_seconds: Some(health.grace_period.0.as_secs_f64()),
        consecutive_failures: Some(health.failures),
        ..HealthCheck::default()
    };
    match health.port.as_ref().and_then(|name| task.ports.get(name)).map(|port| u32::from(*port)) {
        Some(port) if health.path.is_some() => {
            check.set_type(health_check::Type::Http);
            check.http =
                Some(health_check::HttpCheckInfo { port, path: health.path.clone(), ..Default::default() });
        }
        Some(port) => {
            check.set_type(health_check::Type::Tcp);
            check.tcp = Some(health_check::TcpCheckInfo { port, ..Default::default() });
        }
        None => {
            check.set_type(health_check::Type::Command);
            check.command = Some(CommandInfo { value: health.command.clone(), ..CommandInfo::default() });
        }
    }
    check
}

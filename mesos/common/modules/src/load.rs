//! A QoS controller based on the system load average.

use procfs_core::{FromRead, LoadAverage};
use tonic::{Request, Response, Status};

use crate::wire::{GetCorrectionsRequest, GetCorrectionsResponse};
use crate::{ModuleError, QosController};

/// Kills all executors that use revocable resources when the load average exceeds a threshold. Equivalent to
/// the Mesos module `org_apache_mesos_LoadQoSController`.
#[derive(Debug, Clone, Copy)]
pub struct LoadQosController {
    five_minutes_max: Option<f32>,
    fifteen_minutes_max: Option<f32>,
    /// Returns the 5-minute and 15-minute load averages.
    loads: fn() -> Result<[f32; 2], String>,
}

impl LoadQosController {
    /// The Mesos name of the module.
    pub const NAME: &'static str = "org_apache_mesos_LoadQoSController";

    /// Creates a controller from the parameters `load_threshold_5min` and `load_threshold_15min`, which are
    /// load averages (the average number of runnable threads).
    ///
    /// # Errors
    ///
    /// Fails if a threshold is not a non-negative number, or if both are missing.
    pub fn from_parameters(parameters: &[(String, String)]) -> Result<Self, ModuleError> {
        let threshold = |parameter: &'static str| {
            let text = parameters.iter().find(|(name, _)| name == parameter).map(|(_, value)| value);
            let invalid = |text: &str| ModuleError::Parameter {
                module: Self::NAME.to_owned(),
                parameter: parameter.to_owned(),
                reason: format!("expected a non-negative number, got '{text}'"),
            };
            let number = |text: &String| {
                text.parse().ok().filter(|load: &f32| *load >= 0.0).ok_or_else(|| invalid(text))
            };
            text.map(number).transpose()
        };
        let (five_minutes_max, fifteen_minutes_max) =
            (threshold("load_threshold_5min")?, threshold("load_threshold_15min")?);
        if five_minutes_max.is_none() && fifteen_minutes_max.is_none() {
            return Err(ModuleError::Parameter {
                module: Self::NAME.to_owned(),
                parameter: "load_threshold_5min".to_owned(),
                reason: "a value is required unless 'load_threshold_15min' is set".to_owned(),
            });
        }
        Ok(Self { five_minutes_max, fifteen_minutes_max, loads })
    }
}

#[tonic::async_trait]
impl QosController for LoadQosController {
    async fn get_corrections(
        &self,
        request: Request<GetCorrectionsRequest>,
    ) -> Result<Response<GetCorrectionsResponse>, Status> {
        let [five_minutes, fifteen_minutes] = (self.loads)().map_err(Status::unavailable)?;
        let is_over = |load: f32, max: Option<f32>| max.is_some_and(|max| load > max);
        if !is_over(five_minutes, self.five_minutes_max)
            && !is_over(fifteen_minutes, self.fifteen_minutes_max)
        {
            return Ok(Response::new(GetCorrectionsResponse::default()));
        }
        let usage = request.into_inner().usage.unwrap_or_default();
        let uses_revocable = |allocated: &[mesos_api::v1::Resource]| {
            allocated.iter().any(|resource| resource.revocable.is_some())
        };
        let executors = usage.executors.into_iter().filter(|executor| uses_revocable(&executor.allocated));
        let kill = executors.map(|executor| executor.container_id).collect();
        Ok(Response::new(GetCorrectionsResponse { kill }))
    }
}

fn loads() -> Result<[f32; 2], String> {
    let load = LoadAverage::from_file("/proc/loadavg")
        .map_err(|error| format!("failed to read the load average from /proc/loadavg: {error}"))?;
    Ok([load.five, load.fifteen])
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::{ContainerId, Resource, ResourceUsage, resource_usage::Executor};

    use super::*;

    async fn killed(
        parameters: &[(&str, &str)],
        loads: fn() -> Result<[f32; 2], String>,
    ) -> Vec<ContainerId> {
        let parameters: Vec<_> =
            parameters.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        let controller =
            LoadQosController { loads, ..LoadQosController::from_parameters(&parameters).unwrap() };
        let executor = |id: &str, revocable: bool| Executor {
            container_id: ContainerId { value: id.to_owned(), ..ContainerId::default() },
            allocated: vec![Resource { revocable: revocable.then(Default::default), ..Resource::default() }],
            ..Executor::default()
        };
        let executors = vec![executor("own", false), executor("lent", true)];
        let usage = Some(ResourceUsage { executors, ..ResourceUsage::default() });
        let response =
            controller.get_corrections(Request::new(GetCorrectionsRequest { usage })).await.unwrap();
        response.into_inner().kill
    }

    #[tokio::test]
    async fn high_load_kills_executors_with_revocable_resources() {
        let five = [("load_threshold_5min", "6")];
        let both = [("load_threshold_5min", "6"), ("load_threshold_15min", "4")];
        assert!(killed(&five, || Ok([5.0, 50.0])).await.is_empty());
        for busy in [killed(&five, || Ok([6.5, 0.0])).await, killed(&both, || Ok([5.0, 4.5])).await] {
            assert_eq!(busy.iter().map(|id| id.value.as_str()).collect::<Vec<_>>(), ["lent"]);
        }
    }

    #[test]
    fn thresholds_are_numbers() {
        let read = |value: &str| {
            let parameters = [("load_threshold_5min".to_owned(), value.to_owned())];
            LoadQosController::from_parameters(&parameters).map(drop).map_err(|error| error.to_string())
        };
        assert_eq!(read("5.5"), Ok(()));
        assert!(read("much").unwrap_err().contains("expected a non-negative number, got 'much'"));
        assert!(read("-1").is_err() && read("NaN").is_err());
        assert!(LoadQosController::from_parameters(&[]).unwrap_err().to_string().contains("required"));
        assert!(loads().is_ok());
    }
}

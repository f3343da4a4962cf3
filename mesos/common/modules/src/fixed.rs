//! A resource estimator that offers a fixed amount of revocable resources.

use mesos_resources::Resources;
use tonic::{Request, Response, Status};

use crate::wire::{EstimateRequest, EstimateResponse};
use crate::{ModuleError, ResourceEstimator};

/// Offers a fixed amount of revocable resources. Equivalent to the Mesos module
/// `org_apache_mesos_FixedResourceEstimator`.
#[derive(Debug, Clone)]
pub struct FixedResourceEstimator {
    all: Resources,
}

impl FixedResourceEstimator {
    /// The Mesos name of the module.
    pub const NAME: &'static str = "org_apache_mesos_FixedResourceEstimator";

    /// Creates an estimator from the `resources` parameter, such as `cpus:2;mem:512`.
    ///
    /// # Errors
    ///
    /// Fails if the parameter is missing or is not a valid resource list.
    pub fn from_parameters(parameters: &[(String, String)]) -> Result<Self, ModuleError> {
        let invalid = |reason: String| ModuleError::Parameter {
            module: Self::NAME.to_owned(),
            parameter: "resources".to_owned(),
            reason,
        };
        let text = parameters.iter().find(|(name, _)| name == "resources").map(|(_, value)| value);
        let text = text.ok_or_else(|| invalid("a value is required".to_owned()))?;
        let mut protos = Resources::parse(text, "*").map_err(|error| invalid(error.to_string()))?.to_protos();
        protos.iter_mut().for_each(|resource| resource.revocable = Some(Default::default()));
        let all = Resources::from_protos(protos).map_err(|error| invalid(error.to_string()))?;
        Ok(Self { all })
    }
}

#[tonic::async_trait]
impl ResourceEstimator for FixedResourceEstimator {
    async fn estimate(
        &self,
        request: Request<EstimateRequest>,
    ) -> Result<Response<EstimateResponse>, Status> {
        let usage = request.into_inner().usage.unwrap_or_default();
        let used = usage.executors.into_iter().flat_map(|executor| executor.allocated);
        let used =
            Resources::from_protos(used).map_err(|error| Status::invalid_argument(error.to_string()))?;
        let mut oversubscribed = used.revocable();
        oversubscribed.unallocate();
        Ok(Response::new(EstimateResponse { resources: (&self.all - &oversubscribed).to_protos() }))
    }
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::{ResourceUsage, resource_usage::Executor};

    use super::*;

    fn estimator(text: &str) -> Result<FixedResourceEstimator, ModuleError> {
        FixedResourceEstimator::from_parameters(&[("resources".to_owned(), text.to_owned())])
    }

    #[tokio::test]
    async fn estimate_excludes_allocated_revocable_resources() {
        let estimator = estimator("cpus:2;mem:512").unwrap();
        let oversubscribed = Resources::parse("cpus:0.5", "*").unwrap().to_protos();
        let oversubscribed = oversubscribed.into_iter().map(|mut resource| {
            resource.revocable = Some(Default::default());
            resource
        });
        let mut allocated: Vec<_> = oversubscribed.collect();
        allocated.extend(Resources::parse("cpus:1", "*").unwrap().to_protos());
        let executor = Executor { allocated, ..Executor::default() };
        let usage = ResourceUsage { executors: vec![executor], ..ResourceUsage::default() };
        let response =
            estimator.estimate(Request::new(EstimateRequest { usage: Some(usage) })).await.unwrap();
        let left = Resources::from_protos(response.into_inner().resources).unwrap();
        assert_eq!(left.revocable(), left);
        assert_eq!((left.cpus(), left.mem()), (Some(1.5), Some(512.0)));
    }

    #[test]
    fn resources_parameter_is_required_and_validated() {
        assert!(estimator("cpus:x").unwrap_err().to_string().contains("'resources'"));
        let error = FixedResourceEstimator::from_parameters(&[]).unwrap_err();
        assert!(error.to_string().contains("required"));
    }
}

//! Interceptors for outgoing requests.

use std::sync::Arc;
use std::time::Duration;

use tonic::metadata::{KeyAndValueRef, MetadataMap};
use tonic::service::Interceptor;
use tonic::service::interceptor::InterceptedService;
use tonic::{Request, Status};

/// A function that modifies a request's metadata or rejects the request.
pub(crate) type Intercept = Arc<dyn Fn(&mut MetadataMap) -> Result<(), Status> + Send + Sync>;

/// The transport for tonic-generated clients, valid for one [`run`](crate::Runtime::run).
///
/// It adds the call's metadata and deadline to each request, and applies the channel's interceptors.
pub type Transport = InterceptedService<tonic::transport::Channel, CallInterceptor>;

/// An interceptor that applies a call's metadata and deadline, followed by the channel's interceptors.
#[derive(Clone)]
pub struct CallInterceptor {
    pub(crate) interceptors: Arc<[Intercept]>,
    pub(crate) metadata: MetadataMap,
    pub(crate) deadline: Option<Duration>,
    pub(crate) is_in_memory: bool,
}

impl std::fmt::Debug for CallInterceptor {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("CallInterceptor").field("deadline", &self.deadline).finish_non_exhaustive()
    }
}

/// Added to the timeout sent to the server, so that the client is the side that reports the deadline as
/// exceeded.
const DEADLINE_GRACE: Duration = Duration::from_millis(250);

/// The longest timeout sent to a server. `grpc-timeout` cannot encode much more, and no server would wait
/// that long.
const TIMEOUT_MAX: Duration = Duration::from_secs(1 << 35);

impl Interceptor for CallInterceptor {
    fn call(&mut self, mut request: Request<()>) -> Result<Request<()>, Status> {
        if let Some(deadline) = self.deadline {
            let timeout = deadline.saturating_add(DEADLINE_GRACE);
            if timeout <= TIMEOUT_MAX {
                request.set_timeout(timeout);
            }
        }
        for entry in self.metadata.iter() {
            match entry {
                KeyAndValueRef::Ascii(key, value) => {
                    request.metadata_mut().append(key.clone(), value.clone());
                }
                KeyAndValueRef::Binary(key, value) => {
                    request.metadata_mut().append_bin(key.clone(), value.clone());
                }
            }
        }
        for intercept in self.interceptors.iter() {
            intercept(request.metadata_mut())?;
        }
        if self.is_in_memory {
            crate::in_memory::hide_timeout(request.metadata_mut());
        }
        Ok(request)
    }
}

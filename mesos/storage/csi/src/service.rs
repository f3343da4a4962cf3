//! The server side of CSI: the traits that a plugin written in Rust implements.

use std::convert::Infallible;
use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use libprocess_grpc::{Status, serve_unary};
use mesos_api::csi::v1;
use tonic::body::Body;
use tonic::codegen::{Service, http};
use tonic::server::NamedService;

use crate::calls::table;

type HttpResponseFuture = Pin<Box<dyn Future<Output = Result<http::Response<Body>, Infallible>> + Send>>;

macro_rules! server {
    ($(
        $(#[$about:meta])*
        $service:ident $server:ident $path:literal {
            $($(#[$doc:meta])* $method:ident $name:ident($request:ident) -> $response:ident;)*
        }
    )*) => {$(
        $(#[$about])*
        ///
        /// Implement the methods that the plugin's capabilities advertise. All others return `UNIMPLEMENTED`,
        /// as the specification requires.
        #[tonic::async_trait]
        pub trait $service: Send + Sync + 'static {
            $(
                $(#[$doc])*
                async fn $method(&self, request: v1::$request) -> Result<v1::$response, Status> {
                    let _ = request;
                    Err(Status::unimplemented(concat!("this plugin does not implement ", stringify!($name))))
                }
            )*
        }

        #[doc = concat!("[`", stringify!($service), "`] as a gRPC service, to add to a [`Server`](libprocess_grpc::Server).")]
        #[derive(Debug)]
        pub struct $server<T>(Arc<T>);

        impl<T: $service> $server<T> {
            /// Wraps an implementation of the trait as a gRPC service.
            pub fn new(service: T) -> Self {
                Self(Arc::new(service))
            }
        }

        impl<T> Clone for $server<T> {
            fn clone(&self) -> Self {
                Self(Arc::clone(&self.0))
            }
        }

        impl<T: $service> NamedService for $server<T> {
            const NAME: &'static str = $path;
        }

        impl<T: $service> Service<http::Request<Body>> for $server<T> {
            type Response = http::Response<Body>;
            type Error = Infallible;
            type Future = HttpResponseFuture;

            fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
                Poll::Ready(Ok(()))
            }

            fn call(&mut self, request: http::Request<Body>) -> HttpResponseFuture {
                let (service, path) = (Arc::clone(&self.0), request.uri().path().to_owned());
                Box::pin(async move {
                    Ok(match path.as_str() {
                        $(concat!("/", $path, "/", stringify!($name)) => {
                            let response = move |request| {
                                let service = Arc::clone(&service);
                                async move { service.$method(request).await }
                            };
                            serve_unary(request, response).await
                        })*
                        path => Status::unimplemented(format!("unknown CSI method {path}")).into_http(),
                    })
                })
            }
        }
    )*};
}

table!(server);

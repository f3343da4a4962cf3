#[cfg(feature = "tls")] // Uses `BasicAuthenticator`.
mod bodies;
mod client;
mod exhaustion;
mod framing;
mod gzip;
mod handlers;
mod large_responses;
mod limits;
mod messages;
#[cfg(all(feature = "metrics", feature = "tls"))]
mod mounts;
mod realms;
mod routes;
mod samples;
mod streams;
mod support;
#[cfg(feature = "tls")]
mod tls;
mod upgrades;

//! Counters, gauges and timers, and time series statistics. [`http::metrics`](crate::http::metrics) renders them.
//!
//! Each node has a [`Metrics`] registry. Registering a metric returns a handle that is cheap to clone and
//! update. Dropping the last clone removes the metric from the registry.
//!
//! ```
//! use libprocess::{Clock, metrics::Metrics};
//!
//! # tokio::runtime::Builder::new_current_thread().build()?.block_on(async {
//! let metrics = Metrics::new(Clock::system());
//! let launches = metrics.counter("launcher/launches")?;
//! let _load = metrics.pull("launcher/load", || 0.5)?;
//! launches.add(2);
//!
//! let snapshot = metrics.snapshot(None).await;
//! assert_eq!(snapshot["launcher/launches"], 2.0);
//! assert_eq!(snapshot["launcher/load"], 0.5);
//!
//! assert!(metrics.counter("launcher/load").is_err()); // The name is already registered.
//! drop(launches);
//! assert!(!metrics.snapshot(None).await.contains_key("launcher/launches"));
//! # Ok::<(), libprocess::metrics::DuplicateMetric>(())
//! # })?;
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod counter;
#[cfg(feature = "http")]
mod described;
mod gauge;
mod rate_limit;
mod registry;
mod statistics;
mod system;
mod time_series;
mod timer;

pub use counter::Counter;
#[cfg(feature = "http")]
#[cfg_attr(docsrs, doc(cfg(feature = "http")))]
pub use described::{Described, DescribedKind};
pub use gauge::{Gauge, PullGauge};
#[cfg(feature = "http")]
pub(crate) use registry::Kind;
pub use registry::{DuplicateMetric, Metrics};
pub use statistics::Statistics;
#[cfg(feature = "http")]
pub(crate) use system::system_stats;
pub use time_series::TimeSeries;
pub use timer::{Started, Timer};

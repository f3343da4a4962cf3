//! Examples for `mesos job`.

pub(crate) const ALL: &str = "Examples:
  mesos job init web
  mesos job apply web.toml
  mesos job status web";

pub(crate) const INIT: &str = "Examples:
  mesos job init web
  mesos job init backup --kind scheduled --json";

pub(crate) const PLAN: &str = "Examples:
  mesos job plan web.toml

Exit status: 0 if the job can be applied and fits the cluster, otherwise 1.";

pub(crate) const APPLY: &str = "Examples:
  mesos job apply web.toml
  mesos job apply web.json --detach

Exit status: 0 if the rollout or batch job succeeded, otherwise 1. Ctrl-C does not cancel it.";

pub(crate) const LIST: &str = "Examples:
  mesos job list
  mesos job list --watch";

pub(crate) const STATUS: &str = "Examples:
  mesos job status web
  mesos job status web --json";

pub(crate) const LOGS: &str = "Examples:
  mesos job logs web
  mesos job logs web --instance 2 --stderr --follow
  mesos job logs backup --run 12";

pub(crate) const ENDPOINTS: &str = "Examples:
  mesos job endpoints web --port http
  mesos job endpoints --prometheus";

pub(crate) const SCALE: &str = "Examples:
  mesos job scale web 5";

pub(crate) const RESTART: &str = "Examples:
  mesos job restart web
  mesos job restart web --pull";

pub(crate) const ROLLBACK: &str = "Examples:
  mesos job rollback web
  mesos job rollback web --to 2";

pub(crate) const STOP: &str = "Examples:
  mesos job stop web
  mesos job stop web --purge";

pub(crate) const RELEASE: &str = "Examples:
  mesos job release db 2";

pub(crate) const PIN: &str = "Examples:
  mesos job pin db 2 agent7.example

The instance's volumes on any other agent then count as released.";

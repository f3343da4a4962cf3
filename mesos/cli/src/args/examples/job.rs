//! Examples for `mesos job`.

pub(crate) const ALL: &str = "Examples:
  mesos job init web
  mesos job apply web.toml
  mesos job status web";

pub(crate) const INIT: &str = "Examples:
  mesos job init web
  mesos job init backup --kind scheduled --json";

pub(crate) const IMPORT: &str = "Examples:
  mesos job import app.json
  curl http://marathon.example:8080/v2/groups | mesos job import - --output jobs

Each field that is not carried over is printed, and listed at the top of its job file. No file is overwritten.";

pub(crate) const VALIDATE: &str = "Examples:
  mesos job validate web.toml jobs

Exit status: 0 if all files are valid, otherwise 1. Permissions, other jobs and capacity need 'mesos job plan'.";

pub(crate) const HISTORY: &str = "Examples:
  mesos job history web
  mesos job history web --json";

pub(crate) const SHOW: &str = "Examples:
  mesos job show web >web.toml
  mesos job show web --version 3

Secrets are masked, and the file cannot be applied until you replace them.";

pub(crate) const EXPLAIN: &str = "Examples:
  mesos explain job web
  mesos explain job web --instance 2 --lines 100";

pub(crate) const TOP: &str = "Examples:
  mesos job top
  mesos job top web --watch

USED is the resident memory that the agents measure. It and LIMIT include the executor, for which an agent adds 32 MB.";

pub(crate) const PLAN: &str = "Examples:
  mesos job plan web.toml

Exit status: 0 if the job can be applied and fits the cluster, otherwise 1.";

pub(crate) const APPLY: &str = "Examples:
  mesos job apply web.toml
  mesos job apply web.json --detach
  mesos job apply db.toml jobs

Exit status: 0 if the rollout or batch job succeeded, or healthy canaries await promotion. Otherwise 1. Ctrl-C does not cancel it.";

pub(crate) const LIST: &str = "Examples:
  mesos job list
  mesos job list --watch";

pub(crate) const STATUS: &str = "Examples:
  mesos job status web
  mesos job status web --json";

pub(crate) const LOGS: &str = "Examples:
  mesos job logs web
  mesos job logs web --instance 2 --stderr --follow
  mesos job logs db --container exporter
  mesos job logs backup --run 12";

pub(crate) const EXEC: &str = "Examples:
  mesos job exec redis -- redis-cli ping
  mesos job exec web --instance 2 -- sh

The program has the task's files, network, user and variables. Exit status: that of the program.";

pub(crate) const RUN: &str = "Examples:
  mesos job run backup
  mesos job run migrate TARGET=42

Exit status: 0 if the run succeeded, otherwise that of its first failed instance, or 1. Ctrl-C does not cancel it.";

pub(crate) const ENDPOINTS: &str = "Examples:
  mesos job endpoints web --port http
  mesos job endpoints --prometheus";

pub(crate) const SCALE: &str = "Examples:
  mesos job scale web 5";

pub(crate) const RESTART: &str = "Examples:
  mesos job restart web
  mesos job restart web --pull";

pub(crate) const PROMOTE: &str = "Examples:
  mesos job promote web

To reject the canaries instead, run 'mesos job rollback web'.";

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

pub(crate) const STOP_WAITING: &str = "Examples:
  mesos job stop-waiting

After its log is restored or lost, the server starts no instance with a volume and stops no task
until the agents in 'mesos agents --awaited' have registered. Without them, an instance may start
on outdated data.";

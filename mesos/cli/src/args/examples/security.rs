//! Examples of `mesos security`.

pub(crate) const ALL: &str = "Examples:
  mesos security token agent                           on the first master's machine
  mesos security list
  mesos security init                                  the files for --profile=secure
  mesos security check";

pub(crate) const TOKEN: &str = "Examples:
  mesos security token agent                           for --join, on any number of machines
  mesos security token operator ann                    for 'mesos login'
  mesos security token operator prometheus --read-only
  mesos security token framework spark --user spark --output spark.token

Run it on the machine of the master that holds the authority, which is the first one.";

pub(crate) const TOKENS: &str = "Examples:
  mesos security tokens
  mesos security tokens --withdraw ID";

pub(crate) const TAKE_OVER: &str = "Examples:
  mesos security take-over

Run it on one master only. Then remove the lost one with 'mesos security remove'.";

pub(crate) const INIT: &str = "Examples:
  mesos security init                                  for a cluster on this machine
  mesos security init --master m1.example --agent a1.example --agent a2.example,10.0.0.12

Copy each node's subdirectory to /etc/mesos/security on that node. Keep ca.key on one machine.";

pub(crate) const ADD_NODE: &str = "Examples:
  mesos security add-node agent a3.example";

pub(crate) const ADD_PRINCIPAL: &str = "Examples:
  mesos security add-principal operator prometheus --read-only
  mesos security add-principal operator bob --team web
  mesos security add-principal framework spark --user spark --host 10.0.0.20";

pub(crate) const ROTATE: &str = "Examples:
  mesos security rotate                                renew all certificates
  mesos security rotate admin --secrets                also replace the password
  mesos security rotate jobs --host 10.0.0.1,10.0.0.4  move the job servers that share a directory

Daemons reload changed files within a second.";

pub(crate) const REVOKE: &str = "Examples:
  mesos security rotate admin --secrets
  mesos security revoke admin

Copy a node's new files to it first, or it loses its connections.";

pub(crate) const CATCH_UP: &str = "Examples:
  mesos security catch-up --master m1.example:5050,m2.example:5050,m3.example:5050

Changes in this copy that the cluster does not have are dropped, except revocations.";

pub(crate) const LOGIN: &str = "Examples:
  mesos login TOKEN                                    with a token from 'mesos security token operator'
  mesos login --ui                                     then open the web UI
  mesos login --issuer https://login.example/realms/staff --client-id mesos
  mesos login                                          again, with the same provider
  mesos login --logout

The other commands then use that login, and renew it.";

pub(crate) const REMOVE: &str = "Examples:
  mesos security remove a3.example";

pub(crate) const LIST: &str = "Examples:
  mesos security list";

pub(crate) const SYNC: &str = "Examples:
  mesos security sync                                  after editing acls.json";

pub(crate) const CHECK: &str = "Examples:
  mesos security check
  mesos security check --master 10.0.0.1:5050 --json

Exit status: 0 without findings, 1 with findings or if a daemon cannot be checked.";

pub(crate) const CAN: &str = "Examples:
  mesos security can spark run_tasks root
  mesos security can ann VIEW_FLAGS --acls acls.json

Exit status: 0 if the action is allowed, 1 otherwise.";

pub(crate) const ADD_TEAM: &str = "Examples:
  mesos security add-team web --member ann --member oidc:bob@example.com
  mesos security add-team data --user spark

The team's Unix user must exist on each agent.";

pub(crate) const REMOVE_TEAM: &str = "Examples:
  mesos security remove-team web

Its jobs, volumes and secrets stay. Remove them first.";

pub(crate) const JOIN: &str = "Examples:
  mesos security join web ann oidc:bob@example.com";

pub(crate) const LEAVE: &str = "Examples:
  mesos security leave web ann";

pub(crate) const TEAMS: &str = "Examples:
  mesos security teams";

pub(crate) const PUBLISH: &str = "Examples:
  mesos security publish
  mesos security publish --master m1.example:5050";

pub(crate) const DELEGATE: &str = "Examples:
  mesos security delegate                              certificates last 30 days, and are renewed after 15
  mesos security delegate --off";

pub(crate) const REPLACE_CA: &str = "Examples:
  mesos security replace-ca start                      then give operators and frameworks their ca.pem
  mesos security replace-ca switch                     then give them their new certificates
  mesos security replace-ca finish";

pub(crate) const SECRETS: &str = "Examples:
  mesos secrets set db-password < password.txt
  mesos secrets list

In a job file: secrets.DB_PASSWORD = { reference = \"db-password\" }";

pub(crate) const SET_SECRET: &str = "Examples:
  mesos secrets set db-password < password.txt
  mesos secrets set tls/key --role web --file key.pem";

pub(crate) const LIST_SECRETS: &str = "Examples:
  mesos secrets list --role web";

pub(crate) const REMOVE_SECRET: &str = "Examples:
  mesos secrets remove db-password";

pub(crate) const CLOSE: &str = "Examples:
  mesos security close --dry-run
  mesos security close --trusted-networks 10.0.5.7,10.0.6.0/24
  mesos security close --master zk://10.0.0.1:2181/mesos --job-server 10.0.0.2:5052";

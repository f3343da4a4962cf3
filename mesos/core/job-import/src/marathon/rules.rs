//! The rules for Marathon's fields that have no key in a job file.

use super::ports::NO_SERVICE_PORTS;
use crate::report::Rules;

const NO_DEPENDENCIES: &str = "jobs have no dependencies; apply them in order";
const NO_LABELS: &str = "jobs have no labels";
const NO_CREDENTIALS: &str = "store the credentials as a secret, and name it in image_credentials";
const UNUSED_PORTS: &str = "not used: the ports come from another field in this network mode";

pub(crate) const GROUP_RULES: Rules = Rules {
    status: &["version"],
    defaults: &[("enforceRole", "false")],
    reasons: &[
        ("dependencies", NO_DEPENDENCIES),
        ("enforceRole", "there are no groups; set role in each job"),
        ("scaleBy", "there are no groups; use `mesos job scale` on each job"),
    ],
};

pub(crate) const APP_RULES: Rules = Rules {
    status: &[
        "deployments",
        "lastTaskFailure",
        "readinessCheckResults",
        "tasks",
        "tasksHealthy",
        "tasksRunning",
        "tasksStaged",
        "tasksStats",
        "taskStats",
        "tasksUnhealthy",
        "version",
        "versionInfo",
    ],
    defaults: &[
        ("backoffFactor", "1.15"),
        ("backoffFactor", "2"),
        ("container.docker.forcePullImage", "false"),
        ("container.docker.portMappings[].servicePort", "0"),
        ("container.docker.privileged", "false"),
        ("container.portMappings[].servicePort", "0"),
        ("container.type", r#""DOCKER""#),
        ("container.type", r#""MESOS""#),
        ("container.volumes[].persistent.type", r#""root""#),
        ("executor", r#""//cmd""#),
        ("fetch[].cache", "false"),
        ("fetch[].executable", "false"),
        ("fetch[].extract", "true"),
        ("healthChecks[].delaySeconds", "15"),
        ("healthChecks[].gracePeriodSeconds", "300"),
        ("healthChecks[].ignoreHttp1xx", "false"),
        ("healthChecks[].ipProtocol", r#""IPv4""#),
        ("healthChecks[].path", r#""/""#),
        ("healthChecks[].portIndex", "0"),
        ("killSelection", r#""YOUNGEST_FIRST""#),
        ("readinessChecks[].httpStatusCodesForReady", "[200]"),
        ("readinessChecks[].name", r#""readinessCheck""#),
        ("readinessChecks[].preserveLastResponse", "false"),
        ("requirePorts", "false"),
        ("residency", r#"{"relaunchEscalationTimeoutSeconds": 3600, "taskLostBehavior": "WAIT_FOREVER"}"#),
        ("tty", "false"),
        ("unreachableStrategy.expungeAfterSeconds", "0"),
    ],
    reasons: &[
        ("args", "cannot be combined with cmd"),
        ("backoffFactor", "the restart delay always doubles"),
        ("check", "a check that only reports is not supported; see readiness"),
        ("container.docker.credential", NO_CREDENTIALS),
        ("container.docker.forcePullImage", "agents cache images; use `mesos job restart --pull`"),
        ("container.docker.parameters", "Docker options are not supported"),
        ("container.docker.portMappings", UNUSED_PORTS),
        ("container.docker.portMappings[].labels", NO_LABELS),
        ("container.docker.portMappings[].servicePort", NO_SERVICE_PORTS),
        ("container.docker.privileged", "jobs cannot run privileged containers"),
        ("container.docker.pullConfig", NO_CREDENTIALS),
        ("container.portMappings", UNUSED_PORTS),
        ("container.portMappings[].labels", NO_LABELS),
        ("container.portMappings[].servicePort", NO_SERVICE_PORTS),
        ("dependencies", NO_DEPENDENCIES),
        ("executor", "jobs cannot have a custom executor"),
        ("fetch[].cache", "the file is downloaded for each task"),
        ("fetch[].destPath", "the file keeps its name; rename it in the command"),
        ("fetch[].executable", "run chmod +x in the command"),
        ("fetch[].extract", "archives are always extracted"),
        ("healthChecks[].delaySeconds", "checks have no initial delay; use health.grace_period"),
        ("killSelection", "scaling down removes the highest indexes"),
        ("labels", "jobs have no labels; they remain as the variables MARATHON_APP_LABEL_*"),
        ("networks[]", "a job has one network"),
        ("portDefinitions", UNUSED_PORTS),
        ("portDefinitions[].labels", NO_LABELS),
        ("ports", UNUSED_PORTS),
        ("residency", "an instance waits for its volume's agent until `mesos job release`"),
        ("secrets", "no variable refers to these secrets"),
        (
            "unreachableStrategy.expungeAfterSeconds",
            "a task that returns is killed if it has a healthy replacement",
        ),
    ],
};

//! The rules for Chronos' fields that have no key in a job file.

use crate::report::Rules;

const NO_METADATA: &str = "jobs have no such field; keep it as a comment";
const NO_NETWORKS: &str = "jobs cannot join a named network; see network = \"bridge\"";

pub(crate) const RULES: Rules = Rules {
    status: &["errorCount", "errorsSinceLastSuccess", "lastError", "lastSuccess", "successCount"],
    defaults: &[
        ("async", "false"),
        ("concurrent", "false"),
        ("container.forcePullImage", "false"),
        ("container.type", r#""DOCKER""#),
        ("container.type", r#""docker""#),
        ("container.type", r#""MESOS""#),
        ("container.type", r#""mesos""#),
        ("dataJob", "false"),
        ("dataProcessingJobType", "false"),
        ("epsilon", r#""PT60S""#),
        ("fetch[].cache", "false"),
        ("fetch[].executable", "false"),
        ("fetch[].extract", "true"),
        ("highPriority", "false"),
        ("softError", "false"),
    ],
    reasons: &[
        ("arguments", "ignored, as in Chronos, because shell is true"),
        ("concurrent", "the job has no schedule"),
        ("container.forcePullImage", "agents cache images; use `mesos job restart --pull`"),
        ("container.networkInfos", NO_NETWORKS),
        ("container.networkName", NO_NETWORKS),
        ("container.parameters", "Docker options are not supported"),
        ("description", NO_METADATA),
        ("epsilon", "the latest missed run starts however late it is; see schedule.missed"),
        ("executor", "jobs cannot have a custom executor"),
        ("fetch[].cache", "the file is downloaded for each task"),
        ("fetch[].executable", "run chmod +x in the command"),
        ("fetch[].extract", "archives are always extracted"),
        ("fetch[].output_file", "the file keeps its name; rename it in the command"),
        ("highPriority", "jobs have no priorities"),
        ("owner", "no mail is sent; alert on the job server's metrics"),
        ("ownerName", NO_METADATA),
        ("schedule", "ignored, as in Chronos, because the job has parents"),
        ("scheduleTimeZone", "the job has no schedule"),
        ("softError", "jobs have no dependencies"),
    ],
};

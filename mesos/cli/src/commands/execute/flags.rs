//! Flags of `mesos execute`.

use std::time::Duration;

use stout::flags;

use crate::leader::Leader;

stout::flags! {
    /// The flags of `mesos execute`.
    pub(crate) struct ExecuteFlags {
        "Cluster" {
            /// Address of a master (host:port), or the ZooKeeper URL used for leader election
            /// (zk://host:port,host:port/path). The configuration file provides defaults for this flag, the role and
            /// the credentials.
            #[flag(required, check(|text: &String| text.parse::<Leader>().map(drop)))]
            master: String,

            /// Maximum time to wait for a response from the master before retrying.
            timeout: Duration = Duration::from_secs(30),

            /// Encoding of scheduler API calls and events: protobuf or json.
            #[flag(check(flags::one_of(&["protobuf", "json"])))]
            content_type: String = "protobuf".to_owned(),

            /// Role to register the framework with.
            role: String = "*".to_owned(),

            /// Principal to register the framework with.
            principal: Option<String>,

            /// Secret of the principal, if the master requires authentication. Prefer the MESOS_SECRET
            /// environment variable, which other users on this machine cannot see.
            secret: Option<String>,

            /// Bearer token from the cluster's OIDC provider, used instead of the secret. Prefer the MESOS_TOKEN
            /// environment variable.
            token: Option<String>,

            /// File with such a token, which is read for each request.
            token_file: Option<std::path::PathBuf>,

            /// Comma-separated framework capabilities to enable in addition to the default ones.
            framework_capabilities: Option<String>,

            /// Ignored; accepted for compatibility with existing scripts. The framework is always
            /// PARTITION_AWARE.
            partition_aware: bool,

            /// Enable checkpointing, so that tasks survive an agent restart.
            checkpoint: bool,
        }
        "Task" {
            /// Task to launch, as a JSON TaskInfo without an agent ID. Replaces --name and --command.
            #[flag(file)]
            task: Option<String>,

            /// Task group to launch with the default executor, as a JSON TaskGroupInfo. Replaces --name and
            /// --command.
            #[flag(file)]
            task_group: Option<String>,

            /// Name of the task, also used as its ID.
            name: Option<String>,

            /// Command to run.
            command: Option<String>,

            /// Docker image for the task. Without --command, the image's default command runs.
            docker_image: Option<String>,

            /// Containerizer that runs the image: mesos, or docker for the agent's Docker engine.
            #[flag(check(stout::flags::one_of(&["mesos", "docker"])))]
            containerizer: String = String::from("mesos"),

            /// Run the command in a shell. If disabled, the command is split on whitespace into a program and
            /// its arguments.
            shell: bool = true,

            /// Environment variables for the command, as a JSON object of strings.
            #[flag(file)]
            env: Option<String>,

            /// Resources to request for the task, as name:value pairs separated by semicolons (mem and disk
            /// in MB).
            resources: String = "cpus:1;mem:128".to_owned(),

            /// Kill the tasks this long after they start running, such as 10secs.
            kill_after: Option<Duration>,

            /// Maximum time to wait, beyond their grace period, for the tasks to be killed after Ctrl-C or
            /// SIGTERM.
            kill_timeout: Duration = Duration::from_secs(15),
        }
        "Container (with --command)" {
            /// Appc image for the task, instead of --docker_image. Only Apache Mesos agents support Appc
            /// images.
            appc_image: Option<String>,

            /// Comma-separated names of the networks to join.
            networks: Option<String>,

            /// Volumes to mount, as a JSON array of Volume messages.
            #[flag(file)]
            volumes: Option<String>,

            /// Effective Linux capabilities of the command, as JSON: {"capabilities": ["NET_RAW"]}.
            #[flag(file)]
            effective_capabilities: Option<String>,

            /// Bounding set of Linux capabilities, in the same format as --effective_capabilities.
            #[flag(file)]
            bounding_capabilities: Option<String>,

            /// POSIX resource limits, as JSON: {"rlimits": [{"type": "RLMT_NOFILE", "soft": 1024, "hard":
            /// 4096}]}.
            #[flag(file)]
            rlimits: Option<String>,
        }
        "Package (with --command)" {
            /// File to upload to HDFS, in a directory named after the current user, and fetch into the
            /// sandbox.
            package: Option<String>,

            /// Overwrite the package if it already exists in HDFS.
            overwrite: bool,

            /// Path to the Hadoop client.
            hadoop: String = "hadoop".to_owned(),

            /// Address of the HDFS NameNode, as host:port.
            hdfs: String = "localhost:9000".to_owned(),
        }
    }
}

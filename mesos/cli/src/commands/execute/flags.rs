//! What `mesos execute` can be told.

use std::time::Duration;

use stout::flags;

use crate::leader::Leader;

stout::flags! {
    /// The flags of `mesos execute`.
    pub(crate) struct ExecuteFlags {
        "Cluster" {
            /// Where a master listens, as host:port, or where masters settle which of them leads, as
            /// zk://host:port,host:port/path.
            #[flag(required, check(|text: &String| text.parse::<Leader>().map(drop)))]
            master: String,

            /// How long the master may take to answer; then it is asked again.
            timeout: Duration = Duration::from_secs(30),

            /// Form in which calls and events travel: protobuf or json.
            #[flag(check(flags::one_of(&["protobuf", "json"])))]
            content_type: String = "protobuf".to_owned(),

            /// Role to register in.
            role: String = "*".to_owned(),

            /// Principal to register with.
            principal: Option<String>,

            /// Secret of the principal, for a master that asks who this is. Others on this machine do not see it if it is in
            /// the environment, as MESOS_SECRET.
            secret: Option<String>,

            /// Capabilities of the framework, comma separated, beside those that it always has.
            framework_capabilities: Option<String>,

            /// Accepted for the sake of existing scripts: the framework is always PARTITION_AWARE.
            partition_aware: bool,

            /// Whether tasks survive a restart of their agent.
            checkpoint: bool,
        }
        "What to launch" {
            /// Task as JSON: a TaskInfo without agent. Instead of --name and --command.
            #[flag(file)]
            task: Option<String>,

            /// Task group as JSON: a TaskGroupInfo, run by the default executor. Instead of --name
            /// and --command.
            #[flag(file)]
            task_group: Option<String>,

            /// Name of the task, and its id.
            name: Option<String>,

            /// Command to run.
            command: Option<String>,

            /// Image that the task is made of. Without --command it runs what the image says.
            docker_image: Option<String>,

            /// Who runs that image: mesos, or docker for the agent's Docker engine.
            #[flag(check(stout::flags::one_of(&["mesos", "docker"])))]
            containerizer: String = String::from("mesos"),

            /// Whether the command is one for the shell; else a program, with arguments divided by
            /// spaces.
            shell: bool = true,

            /// Environment of the command, as a JSON object of strings.
            #[flag(file)]
            env: Option<String>,

            /// Resources of the task.
            resources: String = "cpus:1;mem:128".to_owned(),

            /// Kill the tasks so long after they run.
            kill_after: Option<Duration>,
        }
        "The container of --command" {
            /// Image of the type APPC, instead of --docker_image. Only agents of Apache Mesos run these.
            appc_image: Option<String>,

            /// Names of the networks to join, comma separated.
            networks: Option<String>,

            /// Volumes, as a JSON array of Volume.
            #[flag(file)]
            volumes: Option<String>,

            /// Capabilities that the command has, as JSON: {"capabilities": ["NET_RAW"]}.
            #[flag(file)]
            effective_capabilities: Option<String>,

            /// Capabilities that it can have at most, in the same form.
            #[flag(file)]
            bounding_capabilities: Option<String>,

            /// Limits, as JSON: {"rlimits": [{"type": "RLMT_NOFILE", "soft": 1024, "hard": 4096}]}.
            #[flag(file)]
            rlimits: Option<String>,
        }
        "A file for --command" {
            /// File that is copied into HDFS, below the name of the user, and fetched from there into the sandbox.
            package: Option<String>,

            /// Whether it replaces one that is there.
            overwrite: bool,

            /// Hadoop's client.
            hadoop: String = "hadoop".to_owned(),

            /// Where the name node of HDFS listens.
            hdfs: String = "localhost:9000".to_owned(),
        }
    }
}

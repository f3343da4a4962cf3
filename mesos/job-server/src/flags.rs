//! The flags of `mesos job serve`.

use std::path::PathBuf;
use std::time::Duration;

use mesos_coordination::{MasterAddress, ZooKeeperUrl};
use stout::flags::at_least;

/// The default of `--port`.
pub const DEFAULT_PORT: u16 = 5052;

stout::flags! {
    /// The flags of the job server.
    pub struct Flags {
        use network: mesos_daemon::flags::NetworkFlags;
        use access: mesos_daemon::flags::AccessFlags;
        use joining: mesos_daemon::security::joining::JoinFlags;
        use logging: mesos_daemon::flags::LoggingFlags;
        use modules: mesos_modules::ListedFlags;

        "Framework" {
            /// Address of the master: `host:port`, or `zk://host:port,host:port/path`. With --join, it defaults to the
            /// cluster of the token.
            master: MasterAddress = MasterAddress::Standalone("127.0.0.1:5050".to_owned()),

            /// Directory for this server's replica of the jobs.
            #[flag(required)]
            work_dir: PathBuf,

            /// Port of the API and the web UI.
            port: u16 = DEFAULT_PORT,

            /// Name of the framework.
            framework_name: String = String::from("jobs"),

            /// User of jobs that name none. Defaults to the server's own user, and with --profile=secure to nobody.
            default_user: Option<String>,

            /// Wait while the master refuses to list its agents, volumes and tasks, as Apache Mesos does. Otherwise the server
            /// relies on offers, and can miss an existing volume or stop a task on a deactivated agent.
            require_inventory: bool = true,

            /// File with the credential that the framework presents to the master.
            credential: Option<PathBuf>,

            /// File with the credentials of the API's clients.
            credentials: Option<PathBuf>,

            /// Authorizer of the API: `local`, which uses --acls, or the name of a module.
            authorizer: String = String::from("local"),
        }

        "High availability" {
            /// ZooKeeper URL under which the servers elect a leader and find each other. If unset, this is the only server.
            zk: Option<ZooKeeperUrl>,

            /// Time without contact to ZooKeeper after which another server becomes the leader.
            #[flag(check(at_least(Duration::from_secs(1))))]
            zk_session_timeout: Duration = Duration::from_secs(10),

            /// Number of servers that must store a change: a majority, such as 2 of 3. Required with --zk.
            #[flag(check(at_least(Some(1))))]
            quorum: Option<u32>,
        }
    }
}

//! Examples and notes shown at the end of each command's help.

pub(super) mod job;
pub(super) mod module;
pub(super) mod security;
pub(super) mod volumes;

pub(super) const ALL: &str = "Examples:
  mesos run 'echo hello'                     run a command on a temporary cluster
  mesos local --agents 3                     run a local cluster with one master and three agents
  mesos master --work_dir=/var/lib/mesos     start a master
  mesos agent --master=10.0.0.1:5050 --work_dir=/var/lib/mesos-agent
  mesos tasks --master 10.0.0.1:5050         list running tasks
  mesos tail -f TASK                         follow a task's output
  mesos containers exec -it CONTAINER sh     open a shell in a container on an agent

Specify a master or agent as HOST:PORT or http://HOST:PORT. See 'mesos help COMMAND' for details.
To change the defaults, set MESOS_MASTER and MESOS_AGENT, or create ~/.config/mesos/config.toml:
  master = \"zk://zk1:2181,zk2:2181,zk3:2181/mesos\"

Exit status: 0 on success, 1 on failure, 2 on a usage error, 141 if the output pipe is closed.
'mesos run' exits with the status of its command.";

pub(super) const RUN: &str = "Examples:
  mesos run 'seq 3 | sort -r'                          run a shell command
  mesos run -- ls -l '/my dir'                         run a program without a shell
  mesos run --image alpine -- cat /etc/os-release      run a program in an image
  mesos run --master 10.0.0.1:5050 'hostname'          run on an existing cluster
  mesos run --local 'hostname'                         run on a temporary cluster on this machine
  mesos run --resources 'cpus:2;mem:512' --env N=4 'make -j$N'
  mesos run --uri https://example.com/data.tar.gz 'ls data'
  mesos run --volume data:data 'ls data'               attach a volume; see 'mesos volumes'
  mesos run -q 'cat /etc/hostname' > name              print only the command's output

The task runs on the cluster in --master, MESOS_MASTER or the configuration file, where it survives
a restart of its agent. Without any of these, or with --local, a master and an agent are started in
this process with a temporary directory, and everything is cleaned up on exit.

Ctrl-C asks the command to exit and kills it after the grace period; a second Ctrl-C kills it
immediately. If the agent rotates output away before it is read, 'mesos run' reports that and fails.
The executor's own messages appear only in the sandbox: see 'mesos cat TASK stderr'.

A temporary cluster has no volumes, so with --volume the master defaults to 127.0.0.1:5050. The task
runs on the agent that has the volumes, in their role, once no other task uses them. ':ro' requires
the agent's filesystem/linux isolator.

A wait of more than 5 seconds for the master, an offer, the agent or a kill is explained on standard
error, unless --quiet is given. After Ctrl-C or SIGTERM, 'mesos run' waits for the kill for at most
--grace-period plus --kill-timeout, then warns that the task may still be running and exits with
status 130. Cleanup takes at most 10 more seconds, so it exits within 28 seconds by default.

While the master is unavailable, the task keeps running and cannot be killed; trying to kill it
prints a warning. A master that loses its connection to 'mesos run' kills the task after 10 seconds.
A master that restarts while 'mesos run' is not connected never kills the task.

Exit status: that of the command; 128 + N if it was terminated by signal N; 1 if the task failed for
another reason, could not be launched, or any output was lost; 2 on a usage error; 130 if Ctrl-C
stopped the command, unless it exited with its own status; 141 if the output pipe is closed, which
also kills the command.";

pub(super) const DOCTOR: &str = "Examples:
  mesos doctor                                       check this machine
  mesos doctor --master 10.0.0.1:5050                check the cluster too
  mesos doctor --master zk://zk1:2181/mesos --agent 10.0.0.7:5051
  mesos doctor --master 10.0.0.1:5050 --rollback 0.1.3
  mesos doctor --work-dir /srv/mesos --strict --json

Each line is a finding: an error, a check that could not run (unchecked), or a warning. The manual
page doctor.md describes all findings.

Exit status: 0 if there are no findings or only warnings; 1 if there is an error, a check could not
run, or there is a warning and --strict is set; 2 on a usage error.";

pub(super) const AGENTS: &str = "Examples:
  mesos agents                                       use $MESOS_MASTER, or 127.0.0.1:5050 by default
  mesos agents --master 10.0.0.1:5050
  mesos agents --watch=5secs                         refresh until Ctrl-C
  mesos agents --features                            show releases and features
  mesos agents --awaited                             after a failover or a restore
  mesos agents --json | jq '.get_agents.agents[].agent_info.hostname'

On a terminal, amounts are shown as allocated/total, and IDs in a short form that other commands
accept. Piped output has full IDs and every resource, including ports and volumes.

'mesos agent list' is an alias; any other 'mesos agent' command line starts the daemon.";

pub(super) const AGENTS_GONE: &str = "Examples:
  mesos agents gone agent7.example

Specify an unregistered agent by its full ID. A running agent is shut down along with its tasks.
To take an agent out of service temporarily, see 'mesos maintenance'.";

pub(super) const FRAMEWORKS_TEARDOWN: &str = "Examples:
  mesos frameworks teardown 4e1c2a90-7d1f-4c55-9d0e-6a3b8f1c2d47-0007";

pub(super) const OPERATIONS: &str = "Examples:
  mesos operations --watch                             list pending and unacknowledged operations
  mesos operations reserve agent7.example db 'cpus:2;disk:4096'
  mesos operations create-volume agent7.example db data --size 4096
  mesos operations destroy-volume agent7.example db data
  mesos operations unreserve agent7.example db 'cpus:2;disk:4096'

Each change prints the agent's total resources afterward.";

pub(super) const LOG_LEVELS: &str = "Examples:
  mesos log-levels mesos_allocator=debug --for 1hrs
  mesos log-levels request=info --agent 10.0.0.2:5051   log every HTTP request
  mesos log-levels                                     list the current per-module levels
  mesos log-levels mesos_allocator=default

MODULE is the name that follows the level in a log line, or a prefix of it. Levels are set per
master: the command applies to the master at the given address, or to the leader if a zk:// URL is
given.";

pub(super) const FRAMEWORKS: &str = "Examples:
  mesos frameworks --master 10.0.0.1:5050
  mesos frameworks --all                               include completed frameworks
  mesos frameworks teardown FRAMEWORK                  remove a framework permanently
  mesos frameworks --json | jq '.get_frameworks.frameworks[].framework_info.name'";

pub(super) const TASKS: &str = "Examples:
  mesos tasks --master 10.0.0.1:5050
  mesos tasks --all                                    include completed tasks
  mesos tasks --json | jq -r '.get_tasks.tasks[].task_id.value'

On a terminal, IDs are shown in a short form that other commands accept. Piped output has full IDs.";

pub(super) const PROBLEMS: &str = "Examples:
  mesos problems
  mesos problems --watch

For the details of a job, run 'mesos explain job NAME'. 'mesos doctor' checks the cluster's set-up.";

pub(super) const PS: &str = "Examples:
  mesos ps --master 10.0.0.1:5050
  mesos ps --watch                                     refresh until Ctrl-C

Memory usage and CPU time are those of the task's executor, as measured by its agent.";

pub(super) const ROLES: &str = "Examples:
  mesos roles --master 10.0.0.1:5050
  mesos roles --json | jq '.get_roles.roles[] | select(.weight != 1)'

On a terminal, each amount is the role's allocation, including offers, out of the cluster's total.
Use 'mesos explain role ROLE' to find out why a role is not receiving offers.";

pub(super) const WEIGHTS_LIST: &str = "Examples:
  mesos weights list
  mesos weights list --json | jq '.get_weights.weight_infos'

Roles that are not listed have weight 1.";

pub(super) const WEIGHTS_SET: &str = "Examples:
  mesos weights set web=2                              twice the share of a role with weight 1
  mesos weights set web=2 batch=0.5 --master 10.0.0.1:5050";

pub(super) const MAINTENANCE: &str = "Examples:
  mesos maintenance plan agent7.example --in 2hrs --for 1hrs   ask frameworks to vacate the machine
  mesos maintenance status                                     show the frameworks' responses
  mesos maintenance start agent7.example                       shut down the agent and all its tasks
  mesos maintenance stop agent7.example                        allow the agent to register again
  mesos maintenance cancel agent7.example                      remove the machine from the schedule

To drain a single agent without scheduling maintenance or taking its machine down:
  mesos maintenance drain agent7.example --wait                  stop its tasks and block new ones
  mesos maintenance reactivate agent7.example";

pub(super) const MAINTENANCE_STATUS: &str = "Examples:
  mesos maintenance status
  mesos maintenance status --json | jq '.get_maintenance_status.status.down_machines'";

pub(super) const MAINTENANCE_SCHEDULE: &str = "Examples:
  mesos maintenance schedule
  mesos maintenance schedule --json | jq '.get_maintenance_schedule.schedule.windows'";

pub(super) const MAINTENANCE_PLAN: &str = "Examples:
  mesos maintenance plan agent7.example --in 2hrs --for 1hrs
  mesos maintenance plan agent7.example agent8.example          start now, with no fixed duration
  mesos maintenance plan agent9.example/10.0.0.9                a machine without a registered agent

Frameworks are asked to release their resources on the machine, and each offer from it includes the
maintenance window. Nothing is stopped until 'mesos maintenance start'. Planning a machine again
replaces its window. If two operators plan the same machine concurrently, the last request wins.";

pub(super) const MAINTENANCE_CANCEL: &str = "Examples:
  mesos maintenance cancel agent7.example

If the machine is down, run 'mesos maintenance stop' first.";

pub(super) const MAINTENANCE_START: &str = "Examples:
  mesos maintenance start agent7.example

The machine must be on the schedule. Its tasks are lost, and its agent cannot register until
'mesos maintenance stop'.";

pub(super) const MAINTENANCE_STOP: &str = "Examples:
  mesos maintenance stop agent7.example";

pub(super) const MAINTENANCE_DRAIN: &str = "Examples:
  mesos maintenance drain agent7.example --dry-run              show the effect on each job
  mesos maintenance drain agent7.example --migrate --wait && ssh agent7.example reboot
  mesos maintenance drain agent7.example --grace-period 5mins   give tasks at most 5 minutes to exit
  mesos maintenance drain agent7.example --gone                 remove the agent permanently

A drain kills all tasks at once. With --migrate, the services of 'mesos job' first move to other
agents. A drain that would take a service below the min_healthy in its file fails, unless it has --force.

The agent stays registered, even across agent and master restarts, and receives no new tasks until
'mesos maintenance reactivate'. A task counts as drained once its framework has received the
terminal status update.";

pub(super) const MAINTENANCE_DEACTIVATE: &str = "Examples:
  mesos maintenance deactivate agent7.example
  mesos maintenance deactivate agent7.example agent8.example";

pub(super) const MAINTENANCE_REACTIVATE: &str = "Examples:
  mesos maintenance reactivate agent7.example";

pub(super) const STATE: &str = "Examples:
  mesos state --master 10.0.0.1:5050 > state.json
  mesos state | jq '[.get_state.get_tasks.tasks[].state] | group_by(.) | map({(.[0]): length}) | add'

The output can be very large on a big cluster. The v0 format for older tools is at
http://MASTER/state.";

pub(super) const EVENTS: &str = "Examples:
  mesos events --master 10.0.0.1:5050
  mesos events | grep TASK_FAILED
  mesos events --json | jq -c 'select(.type == \"AGENT_REMOVED\")'

Each line starts with the time in UTC. With --json, each line is an event as sent by the master, and
the first contains the full state. Exit status: 0 after Ctrl-C, 1 if the master closes the stream.";

pub(super) const FILES: &str = "Examples:
  mesos files ls web-1
  mesos files cat web-1 stderr
  mesos files tail -f web-1";

pub(super) const RESOLVE: &str = "Examples:
  mesos resolve zk://zk1:2181,zk2:2181,zk3:2181/mesos
  curl http://$(mesos resolve zk://zk1:2181/mesos)/state";

pub(super) const API: &str = "Examples:
  mesos api call GET_FLAGS
  mesos api descriptors > mesos.pb
  mesos api protos proto
  mesos api openapi jobs > jobs.json";

pub(super) const PROTOS: &str = "Examples:
  mesos api protos proto && protoc -I proto --python_out=. proto/mesos/v1/*.proto";

pub(super) const OPENAPI: &str = "Examples:
  mesos api openapi jobs > jobs.json
  mesos api openapi master | jq -r '.paths | keys[]'

The calls of the v1 and extension APIs are described by 'mesos api protos' instead.";

pub(super) const API_CALL: &str = "Examples:
  mesos api call GET_FLAGS --master 10.0.0.1:5050
  mesos api call GET_CONTAINERS --agent 10.0.0.2:5051
  mesos api call TEARDOWN '{\"framework_id\": {\"value\": \"FRAMEWORK\"}}'
  mesos api call MARK_AGENT_GONE '{\"agent_id\": {\"value\": \"AGENT\"}}'";

pub(super) const COMPLETION: &str = "Examples:
  source <(mesos completion bash)                      current shell; add to ~/.bashrc to persist
  mesos completion zsh > ~/.zfunc/_mesos
  mesos completion fish > ~/.config/fish/completions/mesos.fish";

pub(super) const MAN: &str = "Examples:
  mesos man /tmp/man && man /tmp/man/mesos-tasks.1";

pub(super) const EXPLAIN: &str = "Examples:
  mesos explain role web
  mesos explain role web/frontend --json | jq '.explain_role.reasons'
  mesos explain role '*' --master 10.0.0.1:5050";

pub(super) const QUOTA_LIST: &str = "Examples:
  mesos quota list --master 10.0.0.1:5050
  mesos quota list --json | jq '.get_quota.quota_configs[] | select(.role == \"web\")'

A limit of 'its guarantee' marks a Mesos 1.5 quota, where the guarantee is also the limit.";

pub(super) const QUOTA_SET: &str = "Examples:
  mesos quota set web --guarantee 'cpus:10;mem:4096'       guarantee a minimum
  mesos quota set web --guarantee cpus:10 --limit 'cpus:20'
                                                           between 10 and 20 CPUs
  mesos quota set batch test --limit 'cpus:4;gpus:0'       limit each role to 4 CPUs and no GPUs
  mesos quota set web/shop --limit cpus:5                  limit a subrole within the quota of 'web'

Unreserved resources are withheld from other roles to cover a role's unmet guarantee. A role's
reservations count toward its quota. A limit covers the role and all its subroles; subroles can have
lower limits than their ancestors, but no guarantees. The new quota replaces the existing one, so
pass both --guarantee and --limit to keep both. Resources already allocated above a new limit are
not revoked, but no more are offered.

Use 'mesos explain role ROLE' to see quota usage and why a guarantee is not met.";

pub(super) const QUOTA_REMOVE: &str = "Examples:
  mesos quota remove web
  mesos quota remove batch test --master 10.0.0.1:5050";

pub(super) const CONTAINERS: &str = "Examples:
  mesos containers launch 'echo hello; sleep 600'   use $MESOS_AGENT, or 127.0.0.1:5051 by default
  mesos containers list --agent 10.0.0.2:5051
  mesos containers exec -it 8a1f sh                 open a shell in a container, by ID prefix

An agent started with --standalone needs no master. See 'mesos help containers COMMAND' for details.

Exit status: 0 on success, 1 on failure, 2 on a usage error. 'wait', 'exec' and 'attach' exit with
the status of the container's command, 128 + N if it was terminated by signal N, or 130 after
Ctrl-C.";

pub(super) const CONTAINERS_LAUNCH: &str = "Examples:
  mesos containers launch 'echo hello; sleep 600'
  mesos containers launch --id web --env PORT=80 -- ./server --verbose
  mesos containers launch --image nginx --volume /srv/www:/usr/share/nginx/html:ro
  mesos containers launch --id web.logger 'tail -F log'     nested in 'web', and terminated with it
  mesos containers launch --tty --id shell -- bash          then: mesos containers attach shell

The container keeps running if the agent is stopped or killed, and is recovered when the agent
restarts. Its sandbox is kept until 'mesos containers remove'.";

pub(super) const CONTAINERS_LIST: &str = "Examples:
  mesos containers list
  mesos containers list --json | jq -r '.get_containers.containers[].container_id.value'";

pub(super) const CONTAINERS_WAIT: &str = "Examples:
  mesos containers wait web; echo $?
  mesos containers wait web --json | jq .wait_container.exit_status

The exit status of a terminated container is available until the container is removed.";

pub(super) const CONTAINERS_KILL: &str = "Examples:
  mesos containers kill web
  mesos containers kill web --signal TERM";

pub(super) const CONTAINERS_REMOVE: &str = "Examples:
  mesos containers remove web";

pub(super) const CONTAINERS_EXEC: &str = "Examples:
  mesos containers exec web ps aux
  mesos containers exec -it web sh                     open an interactive shell
  mesos containers exec web tar c data > data.tar
  mesos containers exec -i web sh -c 'cat > new' < new

The program runs in the container's sandbox as the container's user, and stops when this command
exits.

Exit status: that of the program; 128 + N if it was terminated by signal N; 130 after Ctrl-C.";

pub(super) const CONTAINERS_ATTACH: &str = "Examples:
  mesos containers attach shell                        press Ctrl-P Ctrl-Q to detach
  mesos containers attach shell --no-stdin

The container must have a terminal. It keeps running after this command exits.";

pub(super) const CONTAINERS_LOGS: &str = "Examples:
  mesos containers logs web
  mesos containers logs web --stderr -n 20 -f";
pub(super) const IMAGES_LIST: &str = "Examples:
  mesos images list                                    on all agents
  mesos images list agent-1.example                    on one agent, by hostname or ID
  mesos images list --json | jq '.list_images.images[].name'

An image's size includes the layers that it shares with other images.";

pub(super) const IMAGES_PRUNE: &str = "Examples:
  mesos images prune --dry-run                      preview what is removed and why the rest is kept
  mesos images prune                                remove all unused images
  mesos images prune agent-1.example --free 10GB    least recently used first, until 10 GB are freed
  mesos images prune --exclude busybox:1.36

Pruning removes images that no container uses. They are pulled again when next needed.
An agent with --image_gc_config also prunes images automatically when its disk fills up.";

pub(super) const LS: &str = "Examples:
  mesos ls web-1                                       list the sandbox of task 'web-1'
  mesos ls web                                         select the task by a unique ID prefix
  mesos ls web-1 logs --master 10.0.0.1:5050           list a subdirectory
  mesos ls web-1 stdout                                list a single file";

pub(super) const CAT: &str = "Examples:
  mesos cat web-1                                      print the task's standard output
  mesos cat web-1 stderr
  mesos cat web-1 stdout.1                             print the previous, rotated stdout
  mesos cat web-1 logs/access.log > access.log

On a terminal, escape codes are shown as text, such as ^[[31m; append '| cat' to pass them through.";

pub(super) const TAIL: &str = "Examples:
  mesos tail web-1                                     print the last 10 lines of standard output
  mesos tail -f web-1 stderr                           follow standard error until Ctrl-C
  mesos tail -n 100 web-1 logs/access.log

With -f, the file is followed across rotations. Exit status of tail -f: 0 after Ctrl-C.

On a terminal, escape codes are shown as text, such as ^[[31m; append '| cat' to pass them through.";

pub(super) const CSI_PLUGIN: &str = "Examples:
  mesos csi-plugin --endpoint unix:///run/csi.sock --root /var/lib/volumes
  mesos csi-plugin --endpoint unix:///run/csi.sock --root /var/lib/volumes --backing image --capacity 100GB

A directory volume can grow beyond its requested size; an image volume cannot. Images require root,
loop devices, and e2fsprogs or xfsprogs. Volumes, including mounted ones, persist after the plugin
exits. An agent that launches the plugin passes the socket address in $CSI_ENDPOINT.

Exit status: 0 after Ctrl-C or SIGTERM, 1 if the plugin fails to start, 2 on a usage error.";

pub(super) const VERSION: &str = "Examples:
  mesos version                                        version of this program
  mesos version --master 10.0.0.1:5050                 Mesos version reported by a master
  mesos version --master 10.0.0.1:5050 --release       release that this master runs
  mesos version --agent 10.0.0.2:5051 --json";

pub(super) const DESCRIPTORS: &str = "Examples:
  mesos api descriptors > mesos.pb
  mesos api descriptors | protoc --decode=google.protobuf.FileDescriptorSet google/protobuf/descriptor.proto";

pub(super) const BACKUP: &str = "Examples:
  mesos backup save /backup/mesos-monday
  mesos backup restore /backup/mesos-monday --master-work-dir /var/lib/mesos";

pub(super) const BACKUP_SAVE: &str = "Examples:
  mesos backup save /backup/mesos-monday
  mesos backup save /backup/registry --only registry
  mesos backup save /backup/mesos-monday --with-authority

The data in volumes is not included.";

pub(super) const BACKUP_RESTORE: &str = "Examples:
  mesos backup restore /backup/mesos-monday --master-work-dir /var/lib/mesos --dry-run
  mesos backup restore /backup/mesos-monday --master-work-dir /var/lib/mesos
  mesos backup restore /backup/mesos-monday --jobs-work-dir /var/lib/mesos-jobs --force

Stop all masters, or all job servers, restore the same backup on each of them, and then start them.";

pub(super) const LOG: &str = "Examples:
  mesos log status --path /var/lib/mesos/replicated_log
                                               summarize a master's registry log, even while it runs
  mesos log read --path /var/lib/mesos/replicated_log
                                               print its entries
  mesos log verify --path /var/lib/mesos/replicated_log
                                               check it for corruption

A replicated log is stored on several machines and stays available while a majority of them are up.
The master stores its registry in one. See 'mesos help log COMMAND' for details.

Exit status: 0 on success, 1 on failure, 2 on a usage error.";

pub(super) const LOG_INITIALIZE: &str = "Examples:
  mesos log initialize --path /var/lib/mesos/replicated_log

Run this once for each master that uses --no-log_auto_initialize. Never run it on a replica that has
lost its disk while other replicas still have their data: it catches up automatically when it
starts.";

pub(super) const LOG_READ: &str = "Examples:
  mesos log read --path /var/lib/mesos/replicated_log
  mesos log read --path /var/lib/mesos/replicated_log --from 100 --to 200
  mesos log read --path /var/lib/mesos/replicated_log --json | jq -r 'select(.type == \"append\").data' | base64 -d

The replica must be stopped. Entries are shown by size, or base64-encoded with --json.";

pub(super) const LOG_STATUS: &str = "Examples:
  mesos log status --path /var/lib/mesos/replicated_log
  mesos log status --path /var/lib/mesos/replicated_log --json | jq .end

A 'voting' replica participates in the log. A 'recovering' replica is catching up with the others.
An 'empty' replica is waiting for voting replicas, or for all replicas to be empty.";

pub(super) const LOG_VERIFY: &str = "Examples:
  mesos log verify --path /var/lib/mesos/replicated_log && echo intact

Reads every record and verifies its checksum. The replica must be stopped. Nothing is modified, even
in a directory written by Apache Mesos. If a majority of replicas are intact, a corrupt replica
catches up from them when it starts. Exit status: 1 if corruption is found.";

pub(super) const LOG_REPLICA: &str = "Examples:
  mesos log replica --path /tmp/log --quorum 1
  mesos log replica --path /tmp/a --quorum 2 --port 5061 --replicas 'log-replica(1)@127.0.0.1:5062,log-replica(1)@127.0.0.1:5063'
  mesos log replica --path /var/lib/mesos/spare --quorum 2 --servers zk1:2181,zk2:2181 --znode /mesos/log_replicas
  mesos log replica --path /tmp/b --quorum 2 --servers zk1:2181 --znode /mine --follow";

pub(super) const LOG_BENCHMARK: &str = "Examples:
  seq -f '%.0fB' 100 100 10000 > sizes
  mesos log benchmark --path /tmp/log --quorum 1 --input sizes --output times
  mesos log benchmark --path /tmp/log --quorum 1 --input sizes --keep 10

Each output line has the size of an entry and the time taken to commit it.";

pub(super) const TASKS_KILL: &str = "Examples:
  mesos tasks kill web.0.7
  mesos tasks kill web.0.7 --grace-period 0secs";

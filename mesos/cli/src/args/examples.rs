//! What the help of each command ends with.

pub(super) const ALL: &str = "Examples:
  mesos run 'echo hello'                     run a command on a cluster made for it
  mesos local --agents 3                     serve a cluster of one master and three agents
  mesos master --work_dir=/var/lib/mesos     start a master
  mesos agent --master=10.0.0.1:5050 --work_dir=/var/lib/mesos-agent
  mesos tasks --master 10.0.0.1:5050         list what runs
  mesos tail -f TASK                         follow what a task prints
  mesos containers exec -it CONTAINER sh     a shell in a container of an agent

A master or agent is always named as HOST:PORT or http://HOST:PORT. 'mesos help COMMAND' has more.
Who always means the same ones sets MESOS_MASTER and MESOS_AGENT, or writes ~/.config/mesos/config.toml:
  master = \"zk://zk1:2181,zk2:2181,zk3:2181/mesos\"

Exit status: 0 on success, 1 on failure, 2 when the command line is wrong, 141 when nobody reads
the output any more. 'mesos run' has the status of its command.";

pub(super) const RUN: &str = "Examples:
  mesos run 'seq 3 | sort -r'                          a shell command, on a cluster made for it
  mesos run -- ls -l '/my dir'                         a program and its arguments, without a shell
  mesos run --master 10.0.0.1:5050 'hostname'          on a cluster that is there
  mesos run --resources 'cpus:2;mem:512' --env N=4 'make -j$N'
  mesos run --uri https://example.com/data.tar.gz 'ls data'
  mesos run -q 'cat /etc/hostname' > name              only what the command prints

Without --master a master and an agent are started in this process, with a temporary directory,
and nothing of them is left at the end. MESOS_MASTER is not looked at. Ctrl-C tells the command to
end, and kills it after the grace period; a second one kills it at once. Should the command for
long print faster than its output can be read, a warning on the standard error says how many bytes
were lost. What the executor itself writes there is only in the sandbox: see 'mesos cat TASK stderr'.

While a master is away the task goes on, and cannot be killed; it is said when that is wanted. A
master that only loses the connection to this command kills the task after ten seconds; one that
is started again while this command is gone never does.

Exit status: that of the command; 128 + N when signal N ended it; 1 when the task failed for
another reason, could not be launched, or its output could not be written; 2 when the command line
is wrong; 130 when Ctrl-C ended the command, unless it gave a status of its own; 141 when nobody reads the output any more, for which the command is
killed.";

pub(super) const AGENTS: &str = "Examples:
  mesos agents                                         of the master at 127.0.0.1:5050, or $MESOS_MASTER
  mesos agents --master 10.0.0.1:5050
  mesos agents --watch=5secs                           again and again, until Ctrl-C
  mesos agents --json | jq '.get_agents.agents[].agent_info.hostname'

'mesos agent list' is the same; any other 'mesos agent' is the daemon.";

pub(super) const AGENTS_GONE: &str = "Examples:
  mesos agents gone agent7.example

An agent that is not registered is named by its whole id. One that still runs is shut down with its tasks.
To take one out for a while, see 'mesos maintenance'.";

pub(super) const FRAMEWORKS_TEARDOWN: &str = "Examples:
  mesos frameworks teardown 4e1c2a90-7d1f-4c55-9d0e-6a3b8f1c2d47-0007";

pub(super) const OPERATIONS: &str = "Examples:
  mesos operations --watch                             those that are under way, or whose end is not acknowledged
  mesos operations reserve agent7.example db 'cpus:2;disk:4096'
  mesos operations create-volume agent7.example db data --size 4096
  mesos operations destroy-volume agent7.example db data
  mesos operations unreserve agent7.example db 'cpus:2;disk:4096'

Each change prints all that the agent has then.";

pub(super) const LOG_LEVELS: &str = "Examples:
  mesos log-levels mesos_allocator=debug --for 1hrs
  mesos log-levels request=info --agent 10.0.0.2:5051   a line for each HTTP request
  mesos log-levels                                     the modules that have a level of their own
  mesos log-levels mesos_allocator=default

A module is what lines of the log name after their level, or the beginning of that. Each master has a
log of its own: this is about the one that is named, or about the leader of those at zk://.";

pub(super) const FRAMEWORKS: &str = "Examples:
  mesos frameworks --master 10.0.0.1:5050
  mesos frameworks --all                               those that are completed, too
  mesos frameworks teardown FRAMEWORK                  end one for good
  mesos frameworks --json | jq '.get_frameworks.frameworks[].framework_info.name'";

pub(super) const TASKS: &str = "Examples:
  mesos tasks --master 10.0.0.1:5050
  mesos tasks --all                                    those that are over, too
  mesos tasks --json | jq -r '.get_tasks.tasks[].task_id.value'";

pub(super) const PS: &str = "Examples:
  mesos ps --master 10.0.0.1:5050
  mesos ps --watch                                     again and again

Memory and time are those of the task's executor, as its agent measures them.";

pub(super) const ROLES: &str = "Examples:
  mesos roles --master 10.0.0.1:5050
  mesos roles --json | jq '.get_roles.roles[] | select(.weight != 1)'

'mesos explain role ROLE' tells why one gets nothing.";

pub(super) const WEIGHTS_LIST: &str = "Examples:
  mesos weights list
  mesos weights list --json | jq '.get_weights.weight_infos'

All other roles have the weight 1.";

pub(super) const WEIGHTS_SET: &str = "Examples:
  mesos weights set web=2                              twice as much as a role of the weight 1
  mesos weights set web=2 batch=0.5 --master 10.0.0.1:5050";

pub(super) const MAINTENANCE: &str = "Examples:
  mesos maintenance plan agent7.example --in 2hrs --for 1hrs     frameworks are asked to leave it
  mesos maintenance status                                       what they say to that
  mesos maintenance start agent7.example                         its agent ends, with all that runs there
  mesos maintenance stop agent7.example                          it may register again
  mesos maintenance cancel agent7.example                        it stays after all

Of one agent, without a plan and with its machine up:
  mesos maintenance drain agent7.example --wait                  its tasks end, and it gets no others
  mesos maintenance reactivate agent7.example";

pub(super) const MAINTENANCE_STATUS: &str = "Examples:
  mesos maintenance status
  mesos maintenance status --json | jq '.get_maintenance_status.status.down_machines'";

pub(super) const MAINTENANCE_SCHEDULE: &str = "Examples:
  mesos maintenance schedule
  mesos maintenance schedule --json | jq '.get_maintenance_schedule.schedule.windows'";

pub(super) const MAINTENANCE_PLAN: &str = "Examples:
  mesos maintenance plan agent7.example --in 2hrs --for 1hrs
  mesos maintenance plan agent7.example agent8.example           from now on, nobody knows for how long
  mesos maintenance plan agent9.example/10.0.0.9                 a machine without a registered agent

Frameworks are asked to give back what they have there, and are told of it with each offer. Nothing
is ended before 'mesos maintenance start'. A machine that was planned already gets the new time.
When two people plan at a time, the later one wins.";

pub(super) const MAINTENANCE_CANCEL: &str = "Examples:
  mesos maintenance cancel agent7.example

A machine that is down must be taken back first: 'mesos maintenance stop'.";

pub(super) const MAINTENANCE_START: &str = "Examples:
  mesos maintenance start agent7.example

The machine must be planned. Its tasks are lost, and its agent is refused, until 'mesos maintenance stop'.";

pub(super) const MAINTENANCE_STOP: &str = "Examples:
  mesos maintenance stop agent7.example";

pub(super) const MAINTENANCE_DRAIN: &str = "Examples:
  mesos maintenance drain agent7.example --wait && ssh agent7.example reboot
  mesos maintenance drain agent7.example --grace-period 5mins    tasks have at most so long to end
  mesos maintenance drain agent7.example --gone                  it never comes back

The agent stays registered, also over restarts of agent and master, and gets nothing new until
'mesos maintenance reactivate'. A task counts until its framework has heard of its end.";

pub(super) const MAINTENANCE_DEACTIVATE: &str = "Examples:
  mesos maintenance deactivate agent7.example
  mesos maintenance deactivate agent7.example agent8.example";

pub(super) const MAINTENANCE_REACTIVATE: &str = "Examples:
  mesos maintenance reactivate agent7.example";

pub(super) const STATE: &str = "Examples:
  mesos state --master 10.0.0.1:5050 > state.json
  mesos state | jq '[.get_state.get_tasks.tasks[].state] | group_by(.) | map({(.[0]): length}) | add'

It is long for a large cluster. What older tools read is at http://MASTER/state.";

pub(super) const EVENTS: &str = "Examples:
  mesos events --master 10.0.0.1:5050
  mesos events | grep TASK_FAILED
  mesos events --json | jq -c 'select(.type == \"AGENT_REMOVED\")'

Each line has the time in UTC. With --json it is the event as the master sends it, and the first one
has the whole state. Exit status: 0 after Ctrl-C, 1 when the master ends the stream.";

pub(super) const FILES: &str = "Examples:
  mesos files ls web-1
  mesos files cat web-1 stderr
  mesos files tail -f web-1";

pub(super) const RESOLVE: &str = "Examples:
  mesos resolve zk://zk1:2181,zk2:2181,zk3:2181/mesos
  curl http://$(mesos resolve zk://zk1:2181/mesos)/state";

pub(super) const API: &str = "Examples:
  mesos api call GET_FLAGS
  mesos api descriptors > mesos.pb";

pub(super) const API_CALL: &str = "Examples:
  mesos api call GET_FLAGS --master 10.0.0.1:5050
  mesos api call GET_CONTAINERS --agent 10.0.0.2:5051
  mesos api call TEARDOWN '{\"framework_id\": {\"value\": \"FRAMEWORK\"}}'
  mesos api call MARK_AGENT_GONE '{\"agent_id\": {\"value\": \"AGENT\"}}'";

pub(super) const COMPLETION: &str = "Examples:
  source <(mesos completion bash)                      in this shell; in ~/.bashrc for all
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

A limit of 'its guarantee' is a quota of Mesos 1.5: the role gets what it is guaranteed, and no more.";

pub(super) const QUOTA_SET: &str = "Examples:
  mesos quota set web --guarantee 'cpus:10;mem:4096'            at least this
  mesos quota set web --guarantee cpus:10 --limit 'cpus:20'     between 10 and 20 cpus
  mesos quota set batch test --limit 'cpus:4;gpus:0'            at most this, each; no GPUs
  mesos quota set web/shop --limit cpus:5                       a part of what 'web' may have

Unreserved resources are kept free for what a role is guaranteed and does not have yet: others are
not offered them. Reservations of a role count as used. A limit is for the role and all below it;
those may have less than the roles above them, and cannot be guaranteed anything. The quota takes
the place of the one that a role has: name both amounts to keep both. What is over a new limit
already is not taken away; nothing more is offered.

'mesos explain role ROLE' tells how far a quota is used, and what keeps a role from its guarantee.";

pub(super) const QUOTA_REMOVE: &str = "Examples:
  mesos quota remove web
  mesos quota remove batch test --master 10.0.0.1:5050";

pub(super) const CONTAINERS: &str = "Examples:
  mesos containers launch 'echo hello; sleep 600'      on the agent at 127.0.0.1:5051, or $MESOS_AGENT
  mesos containers list --agent 10.0.0.2:5051
  mesos containers exec -it 8a1f sh                    a shell in the container whose id begins so

An agent started with --standalone needs no master. 'mesos help containers COMMAND' has more.

Exit status: 0 on success, 1 on failure, 2 when the command line is wrong. 'wait', 'exec' and 'attach'
have the status of the container's command, 128 + N when signal N ended it, or 130 after Ctrl-C.";

pub(super) const CONTAINERS_LAUNCH: &str = "Examples:
  mesos containers launch 'echo hello; sleep 600'
  mesos containers launch --id web --env PORT=80 -- ./server --verbose
  mesos containers launch --image nginx --volume /srv/www:/usr/share/nginx/html:ro
  mesos containers launch --id web.logger 'tail -F log'     in the container 'web', which it ends with
  mesos containers launch --tty --id shell -- bash          then: mesos containers attach shell

The container goes on when the agent is stopped or killed, and is there again when the agent is. Its
sandbox stays until 'mesos containers remove'.";

pub(super) const CONTAINERS_LIST: &str = "Examples:
  mesos containers list
  mesos containers list --json | jq -r '.get_containers.containers[].container_id.value'";

pub(super) const CONTAINERS_WAIT: &str = "Examples:
  mesos containers wait web; echo $?
  mesos containers wait web --json | jq .wait_container.exit_status

A container that has ended is known until it is removed.";

pub(super) const CONTAINERS_KILL: &str = "Examples:
  mesos containers kill web
  mesos containers kill web --signal TERM";

pub(super) const CONTAINERS_REMOVE: &str = "Examples:
  mesos containers remove web";

pub(super) const CONTAINERS_EXEC: &str = "Examples:
  mesos containers exec web ps aux
  mesos containers exec -it web sh                     a shell with a terminal
  mesos containers exec web tar c data > data.tar
  mesos containers exec -i web sh -c 'cat > new' < new

The program works in the sandbox of the container, as its user, and ends with this command.

Exit status: that of the program; 128 + N when signal N ended it; 130 when Ctrl-C ended it.";

pub(super) const CONTAINERS_ATTACH: &str = "Examples:
  mesos containers attach shell                        Ctrl-P Ctrl-Q leaves it
  mesos containers attach shell --no-stdin

Only a container with a terminal can be attached to. It does not notice when this command ends.";

pub(super) const CONTAINERS_LOGS: &str = "Examples:
  mesos containers logs web
  mesos containers logs web --stderr -n 20 -f";
pub(super) const IMAGES_LIST: &str = "Examples:
  mesos images list                                    of all agents
  mesos images list agent-1.example                    of one, by hostname or id
  mesos images list --json | jq '.list_images.images[].name'

The size of an image includes layers that it shares with others.";

pub(super) const IMAGES_PRUNE: &str = "Examples:
  mesos images prune --dry-run                         what would go, and why the rest stays
  mesos images prune                                   everything that no container is made of
  mesos images prune agent-1.example --free 10GB       the least recently used, until 10 GB are free
  mesos images prune --exclude busybox:1.36

An image is removed when no container on its agent is made of it; it is pulled again when one is to
be. Agents do the same by themselves when their disk fills up: see the flag --image_gc_config.";

pub(super) const LS: &str = "Examples:
  mesos ls web-1                                       the sandbox of the task 'web-1'
  mesos ls web                                         the same, if only one task begins so
  mesos ls web-1 logs --master 10.0.0.1:5050           a directory in it
  mesos ls web-1 stdout                                a file in it";

pub(super) const CAT: &str = "Examples:
  mesos cat web-1                                      what it has printed
  mesos cat web-1 stderr
  mesos cat web-1 stdout.1                             what it printed before stdout was full
  mesos cat web-1 logs/access.log > access.log

On a terminal escape codes are shown as text, as in ^[[31m; '| cat' lets them through.";

pub(super) const TAIL: &str = "Examples:
  mesos tail web-1                                     the last ten lines that it has printed
  mesos tail -f web-1 stderr                           go on as more comes, until Ctrl-C
  mesos tail -n 100 web-1 logs/access.log

A file that is full and begun anew is followed. Exit status of tail -f: 0 after Ctrl-C.

On a terminal escape codes are shown as text, as in ^[[31m; '| cat' lets them through.";

pub(super) const CSI_PLUGIN: &str = "Examples:
  mesos csi-plugin --endpoint unix:///run/csi.sock --root /var/lib/volumes
  mesos csi-plugin --endpoint unix:///run/csi.sock --root /var/lib/volumes --backing image --capacity 100GB

A volume is a directory, which can grow beyond its size, or an image, which cannot; images need root, loop devices
and the programs of e2fsprogs or xfsprogs. Volumes stay when the plugin ends, mounted ones as well. An agent that
starts the plugin says by $CSI_ENDPOINT where it is to listen.

Exit status: 0 after Ctrl-C or SIGTERM, 1 when it cannot be started, 2 when the command line is wrong.";

pub(super) const VERSION: &str = "Examples:
  mesos version                                        of this program
  mesos version --master 10.0.0.1:5050                 which Mesos a master speaks
  mesos version --agent 10.0.0.2:5051 --json";

pub(super) const DESCRIPTORS: &str = "Examples:
  mesos api descriptors > mesos.pb
  mesos api descriptors | protoc --decode=google.protobuf.FileDescriptorSet google/protobuf/descriptor.proto";

pub(super) const LOG: &str = "Examples:
  mesos log status --path /var/lib/mesos/replicated_log      what the registry of a master takes, also while it runs
  mesos log read --path /var/lib/mesos/replicated_log        what is in it
  mesos log verify --path /var/lib/mesos/replicated_log      is it whole?

A replicated log is on the disks of several machines, and goes on as long as more than half of them are there. A
master keeps its registry in one. 'mesos help log COMMAND' has more.

Exit status: 0 on success, 1 on failure, 2 when the command line is wrong.";

pub(super) const LOG_INITIALIZE: &str = "Examples:
  mesos log initialize --path /var/lib/mesos/replicated_log

Needed once for each master that was told --no-log_auto_initialize. Never do this to a replica that has lost
its disk while others have theirs: it catches up by itself when it starts.";

pub(super) const LOG_READ: &str = "Examples:
  mesos log read --path /var/lib/mesos/replicated_log
  mesos log read --path /var/lib/mesos/replicated_log --from 100 --to 200
  mesos log read --path /var/lib/mesos/replicated_log --json | jq -r 'select(.type == \"append\").data' | base64 -d

The replica must not run. Data is told by its size, and as base64 with --json.";

pub(super) const LOG_STATUS: &str = "Examples:
  mesos log status --path /var/lib/mesos/replicated_log
  mesos log status --path /var/lib/mesos/replicated_log --json | jq .end

A replica that is 'voting' takes part; one that is 'recovering' catches up with the others first; one that is
'empty' waits for others that vote, or for all of them to be empty as well.";

pub(super) const LOG_VERIFY: &str = "Examples:
  mesos log verify --path /var/lib/mesos/replicated_log && echo whole

Every record is read and compared with its checksum; the replica must not run. Exit status: 1 when
something is damaged. If more than half of all replicas are whole, such a one catches up from them
when it starts. Nothing is changed, also in a directory of Mesos.";

pub(super) const LOG_REPLICA: &str = "Examples:
  mesos log replica --path /tmp/log --quorum 1
  mesos log replica --path /tmp/a --quorum 2 --port 5061 --replicas 'log-replica(1)@127.0.0.1:5062,log-replica(1)@127.0.0.1:5063'
  mesos log replica --path /var/lib/mesos/spare --quorum 2 --servers zk1:2181,zk2:2181 --znode /mesos/log_replicas
  mesos log replica --path /tmp/b --quorum 2 --servers zk1:2181 --znode /mine --follow";

pub(super) const LOG_BENCHMARK: &str = "Examples:
  seq -f '%.0fB' 100 100 10000 > sizes
  mesos log benchmark --path /tmp/log --quorum 1 --input sizes --output times
  mesos log benchmark --path /tmp/log --quorum 1 --input sizes --keep 10

Each line of the output has the size of an entry, and how long it took until it was safe.";

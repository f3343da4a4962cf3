//! Setting up the stores of a cluster, and monitoring it.
//!
//! [`store::from_url`](crate::store::from_url) and [`state::from_url`](crate::state::from_url) take these addresses:
//!
//! | Store | Address | Cargo feature |
//! |---|---|---|
//! | etcd | `etcd://HOST:PORT,…/PREFIX`, or `etcds://…` for TLS | `etcd` |
//! | ZooKeeper | `zk://HOST:PORT,…/PATH` | `zookeeper` |
//! | PostgreSQL | `postgres://USER@HOST,…/DATABASE` | `postgres` |
//! | SQLite | `sqlite:PATH` | `sqlite`, a default |
//!
//! A lease store keeps one entry that outlives all nodes. Delete the prefix or path when you retire a cluster. When
//! you retire a durable kind, delete its [rows](crate::state#schema), or every scan reads their reminders.
//!
//! # etcd
//!
//! * Use 3.4.38, 3.5.23, 3.6.5 or later. Earlier releases can confirm the renewal of a lease that they have revoked.
//!   The tests run against 3.4.23.
//! * Start it with `--auto-compaction-retention=1h`, because by default it keeps all history until it is full. To
//!   recover a full etcd, run `etcdctl compact REVISION`, `etcdctl defrag --cluster` and `etcdctl alarm disarm`.
//! * Secrets come from etcdctl's variables: `ETCDCTL_USER` and `ETCDCTL_PASSWORD`, and with `etcds://` also
//!   `ETCDCTL_CACERT`, `ETCDCTL_CERT` and `ETCDCTL_KEY`. The files are read once.
//! * The user, or else the common name of the client certificate, needs read and write access to the prefix. To turn
//!   authentication on without an outage, deploy the credentials first.
//!
//! # ZooKeeper
//!
//! All nodes need the same credentials. An administrator may create the path beforehand, also under a read-only parent.
//! With the default `jute.maxbuffer`, a member can hold about 10,000 claims.
//!
//! # PostgreSQL
//!
//! * It takes libpq's URLs and environment variables, but not `~/.pgpass`. Of several hosts, it uses the one that
//!   accepts writes. Only `sslmode=verify-full` authenticates the server.
//! * The first node creates the [tables](crate::state#schema). Afterward, a role needs only `SELECT` on both, and
//!   `INSERT`, `UPDATE` and `DELETE` on `libprocess_actors`.
//! * Give each cluster a database of its own, or an existing schema with `search_path=NAME` in the URL.
//! * A node uses up to seven connections. A pooler must be in session mode.
//! * Acknowledged saves survive a failover only if the standby is synchronous. Stop all nodes before you restore a
//!   backup, because running actors keep their newer state.
//!
//! # SQLite
//!
//! The directory must exist, and be local. A new file is readable only by its owner. Back it up with
//! `sqlite3 PATH ".backup COPY"`, not by copying the file.
//!
//! # Metrics
//!
//! They are under `libprocess/cluster/` in the node's [registry](libprocess::Node::metrics), until the node has left.
//! For Prometheus they start with `libprocess_cluster_`, and counters end with `_total`.
//!
//! | Metric | Type | Meaning |
//! |---|---|---|
//! | `members` | gauge | members that this node knows of |
//! | `shards_owned`, `shards_moving` | gauge | shards that it serves, and that it is giving up |
//! | `handovers` | counter | shards that it has begun to hand over |
//! | `lease_valid` | gauge | 1 while it has a valid lease |
//! | `lease_lapses`, `leases_lost` | counter | times that it could not renew its lease in time, and that the lease has ended |
//! | `store_errors` | counter | failed operations on the lease store |
//! | `store_refuses_writes` | gauge | 1 while the lease store refuses its writes |
//! | `asks`, `asks_failed` | counter | its asks, and those that have ended with an error |
//! | `resends` | counter | asks and batches of tells that an owner has not taken |
//! | `tells`, `tells_refused` | counter | tells that it has queued, and that a full queue has refused |
//! | `tells_queued` | gauge | tells that are queued or in flight |
//! | `tells_failed` | counter | tells that have failed, or whose outcome is unknown |
//! | `saves`, `saves_failed` | counter | saves of durable actors, and actors that have ended because one has failed |
//! | `reminders_fired`, `reminders_postponed` | counter | reminders that were handled, and that were put off |
//! | `reminder_scans_failed` | counter | failed reads of the due reminders |

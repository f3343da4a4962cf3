# Prometheus alerting rules for masters, agents and jobs. Add this file to 'rule_files'. See ../operating.md for how
# to respond to each alert. If your scrape job is not named 'mesos', change the job in the first rule.
groups:
- name: mesos
  rules:
  - alert: MesosDaemonDown
    expr: up{job="mesos"} == 0
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.instance }} is down"
      description: Prometheus has been unable to scrape this daemon for two minutes.

  - alert: MesosWithoutLeader
    expr: absent(mesos_master_elected == 1)
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: No leading master
      description: Tasks keep running, but no new tasks launch and frameworks receive no status updates.

  - alert: MesosSeveralLeaders
    expr: sum by (job) (mesos_master_elected) > 1
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "{{ $value }} masters claim to be the leader"
      description: They belong to different clusters (compare their --zk flags), or one lost its ZooKeeper session and did not exit.

  - alert: MesosLogReplicaOut
    expr: mesos_registrar_log_recovered == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: The registry replica at {{ $labels.instance }} has not recovered
      description: The replica is not voting. One more failure may break the quorum and leave the cluster without a leader.

  - alert: MesosRegistrySlow
    expr: mesos_registrar_store_seconds{quantile="0.99"} > 1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Registry write latency (p99) is {{ $value | humanizeDuration }}
      description: Slow writes delay agent registration. The master gives up leadership if a write exceeds --registry_store_timeout.

  - alert: MesosMasterBusy
    expr: sum by (instance) (mesos_master_event_queue) > 1000
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} events are queued on the master at {{ $labels.instance }}"
      description: The master is overloaded. Offers and status updates are delayed.

  - alert: MesosAgentsUnreachable
    expr: sum by (job) (mesos_master_agents{state="unreachable"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} agents are unreachable"
      description: Their machines or networks are down. Frameworks may already have rescheduled their tasks.

  - alert: MesosAgentNotRegistered
    expr: mesos_agent_registered == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: The agent at {{ $labels.instance }} is not registered
      description: The master rejected the agent, or the agent cannot find a master. Check the agent log.

  - alert: MesosAgentsUnhealthy
    expr: sum by (job) (mesos_master_agents{state="unhealthy"}) > 0
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} agents cannot start tasks"
      description: Their disks are full, failed or stalled, or they lack processes or descriptors. Run 'mesos problems'.

  - alert: MesosAgentConditions
    expr: sum by (job, kind) (mesos_master_agent_conditions{kind=~"disk_pressure|oversize|damaged_record"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} agents report {{ $labels.kind }}"
      description: They still start tasks. Run 'mesos problems'.

  - alert: MesosTasksLost
    expr: sum by (job) (increase(mesos_master_tasks_ended_total{state=~"lost|gone|dropped"}[10m])) > 0
    labels: {severity: warning}
    annotations:
      summary: "{{ $value | humanize }} tasks were lost in the last ten minutes"
      description: These tasks became lost, gone or dropped instead of exiting or being killed.

  - alert: MesosClusterFull
    expr: max by (job, resource) (mesos_master_allocated_ratio{resource=~"cpus|mem",revocable="no"}) > 0.95
    for: 30m
    labels: {severity: info}
    annotations:
      summary: "{{ $value | humanizePercentage }} of {{ $labels.resource }} capacity is allocated"
      description: Frameworks may be waiting for offers. Run 'mesos explain role ROLE' to see the resources still available to a role.

  - alert: MesosContainersNotLaunched
    expr: increase(mesos_agent_container_launch_errors_total[10m]) > 3
    labels: {severity: warning}
    annotations:
      summary: Containers are failing to launch on {{ $labels.instance }}
      description: Check the agent log and the last status message of the affected tasks.

  - alert: MesosContainersNotCleanedUp
    expr: increase(mesos_containerizer_destroy_errors_total[1h]) > 0
    labels: {severity: warning}
    annotations:
      summary: Container cleanup failed on {{ $labels.instance }}
      description: The resources are being offered again, but processes, mounts or cgroups may remain.

  - alert: MesosAgentNotRecovered
    expr: mesos_agent_recovery_errors_total > 0
    labels: {severity: warning}
    annotations:
      summary: The agent at {{ $labels.instance }} failed to recover some of its checkpointed state
      description: Tasks with corrupt checkpoint files were not recovered. Check the agent log.

  - alert: MesosAgentDiskNearlyFull
    expr: mesos_agent_sandbox_age_max_seconds < 86400
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: Sandboxes at {{ $labels.instance }} are deleted after {{ $value | humanizeDuration }}
      description: The --work_dir disk is so full that sandboxes are garbage collected in less than a day.

  - alert: MesosInodesNearlyUsedUp
    expr: mesos_process_work_dir_inodes{amount="free"} < ignoring (amount) 0.1 * mesos_process_work_dir_inodes{amount="total"}
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.instance }} has only {{ $value }} free inodes"
      description: Less than a tenth of the inodes of the --work_dir disk are free.

  - alert: MesosCertificateOverdue
    expr: mesos_security_certificate_overdue == 1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The certificate of {{ $labels.instance }} or its CA expires soon
      description: Run 'mesos security check'.

  - alert: MesosSecurityPolicyBehind
    expr: mesos_security_policy_revision < on (job) group_left max by (job) (mesos_security_policy_revision)
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.instance }} lacks the latest revocations and ACLs"
      description: Run 'mesos security check'.

  - alert: MesosFailedLogins
    expr: increase(mesos_security_failed_logins_total[10m]) > 100
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.instance }} has refused more than 100 logins in ten minutes"
      description: A client is guessing passwords, or has an outdated one.

  - alert: MesosJobServerWithoutLeader
    expr: max by (job) (mesos_jobs_elected) == 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: No leading job server
      description: Tasks keep running, but none is restarted and no scheduled run begins.

  - alert: MesosJobServerDisconnected
    expr: max by (job) (max_over_time(mesos_jobs_master_disconnected[2m])) == 1
    for: 3m
    labels: {severity: critical}
    annotations:
      summary: The leading job server cannot reach a master
      description: No task is restarted, and the states of jobs are unknown.

  - alert: MesosJobLogUnreadable
    expr: mesos_jobs_log_unreadable == 1
    labels: {severity: warning}
    annotations:
      summary: The job server at {{ $labels.instance }} cannot read the job log
      description: It stays a replica, but cannot lead until it is upgraded.

  - alert: MesosServiceDown
    expr: mesos_job_instances_healthy == 0 and mesos_job_instances_desired > 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: Service {{ $labels.mesos_job }} has no healthy instance
      description: Run 'mesos job status {{ $labels.mesos_job }}'.

  - alert: MesosServiceDegraded
    expr: mesos_job_degraded == 1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: Service {{ $labels.mesos_job }} is degraded, or its rollout has failed
      description: Run 'mesos job status {{ $labels.mesos_job }}'.

  - alert: MesosJobPending
    expr: mesos_job_instances_pending > 0
    for: 30m
    labels: {severity: warning}
    annotations:
      summary: Job {{ $labels.mesos_job }} has waited for resources or volumes for 30 minutes
      description: Run 'mesos job status {{ $labels.mesos_job }}'.

  - alert: MesosJobRunFailed
    expr: mesos_job_last_run_succeeded == 0
    labels: {severity: warning}
    annotations:
      summary: The last run of job {{ $labels.mesos_job }} has failed
      description: Run 'mesos job status {{ $labels.mesos_job }}'.

# Unit tests for the alerting rules. Run with: promtool test rules alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
- name: a healthy cluster fires no alerts
  interval: 1m
  input_series:
  - {series: 'up{job="mesos",instance="m1:5050"}', values: '1x30'}
  - {series: 'mesos_master_elected{job="mesos",instance="m1:5050"}', values: '1x30'}
  - {series: 'mesos_master_elected{job="mesos",instance="m2:5050"}', values: '0x30'}
  - {series: 'mesos_master_agents{job="mesos",instance="m1:5050",state="unreachable"}', values: '0x30'}
  - {series: 'mesos_agent_registered{job="mesos",instance="a1:5051"}', values: '1x30'}
  - {series: 'mesos_master_tasks_ended_total{job="mesos",instance="m1:5050",state="lost"}', values: '7x30'}
  - {series: 'mesos_agent_sandbox_age_max_seconds{job="mesos",instance="a1:5051"}', values: '400000x30'}
  alert_rule_test:
  - {eval_time: 30m, alertname: MesosDaemonDown}
  - {eval_time: 30m, alertname: MesosWithoutLeader}
  - {eval_time: 30m, alertname: MesosSeveralLeaders}
  - {eval_time: 30m, alertname: MesosAgentsUnreachable}
  - {eval_time: 30m, alertname: MesosAgentNotRegistered}
  - {eval_time: 30m, alertname: MesosTasksLost}
  - {eval_time: 30m, alertname: MesosAgentDiskNearlyFull}

- name: loss of the leader fires after a minute, even if the master disappears
  interval: 1m
  input_series:
  - {series: 'mesos_master_elected{job="mesos",instance="m1:5050"}', values: '1x4 0x5 _x5'}
  alert_rule_test:
  - {eval_time: 4m, alertname: MesosWithoutLeader}
  - eval_time: 7m
    alertname: MesosWithoutLeader
    exp_alerts:
    - exp_labels: {severity: critical}
      exp_annotations:
        summary: No leading master
        description: Tasks keep running, but no new tasks launch and frameworks receive no status updates.
  - eval_time: 14m
    alertname: MesosWithoutLeader
    exp_alerts:
    - exp_labels: {severity: critical}
      exp_annotations:
        summary: No leading master
        description: Tasks keep running, but no new tasks launch and frameworks receive no status updates.

- name: conditions of agents and a lack of inodes fire, and a disk without a fixed number of inodes does not
  interval: 1m
  input_series:
  - {series: 'mesos_master_agents{job="mesos",instance="m1:5050",state="unhealthy"}', values: '2x20'}
  - {series: 'mesos_master_agent_conditions{job="mesos",instance="m1:5050",kind="disk_full"}', values: '2x20'}
  - {series: 'mesos_master_agent_conditions{job="mesos",instance="m1:5050",kind="oversize"}', values: '3x20'}
  - {series: 'mesos_master_agent_conditions{job="mesos",instance="m1:5050",kind="disk_pressure"}', values: '0x20'}
  - {series: 'mesos_process_work_dir_inodes{job="mesos",instance="a1:5051",amount="total"}', values: '1000x20'}
  - {series: 'mesos_process_work_dir_inodes{job="mesos",instance="a1:5051",amount="free"}', values: '40x20'}
  - {series: 'mesos_process_work_dir_inodes{job="mesos",instance="a2:5051",amount="total"}', values: '0x20'}
  - {series: 'mesos_process_work_dir_inodes{job="mesos",instance="a2:5051",amount="free"}', values: '0x20'}
  alert_rule_test:
  - {eval_time: 1m, alertname: MesosAgentsUnhealthy}
  - eval_time: 20m
    alertname: MesosAgentsUnhealthy
    exp_alerts:
    - exp_labels: {severity: warning, job: mesos}
      exp_annotations:
        summary: 2 agents cannot start tasks
        description: Their disks are full, failed or stalled, or they lack processes or descriptors. Run 'mesos problems'.
  - eval_time: 20m
    alertname: MesosAgentConditions
    exp_alerts:
    - exp_labels: {severity: warning, job: mesos, kind: oversize}
      exp_annotations:
        summary: 3 agents report oversize
        description: They still start tasks. Run 'mesos problems'.
  - eval_time: 20m
    alertname: MesosInodesNearlyUsedUp
    exp_alerts:
    - exp_labels: {severity: warning, job: mesos, instance: "a1:5051"}
      exp_annotations:
        summary: a1:5051 has only 40 free inodes
        description: Less than a tenth of the inodes of the --work_dir disk are free.

- name: the lost tasks alert reports the count
  interval: 1m
  input_series:
  - {series: 'mesos_master_tasks_ended_total{job="mesos",instance="m1:5050",state="lost"}', values: '0+1x20'}
  - {series: 'mesos_master_tasks_ended_total{job="mesos",instance="m1:5050",state="finished"}', values: '0+100x20'}
  alert_rule_test:
  - eval_time: 20m
    alertname: MesosTasksLost
    exp_alerts:
    - exp_labels: {severity: warning, job: mesos}
      exp_annotations:
        summary: 10 tasks were lost in the last ten minutes
        description: These tasks became lost, gone or dropped instead of exiting or being killed.

- name: a dead service and a failed run fire, and a stopped service does not
  interval: 1m
  input_series:
  - {series: 'mesos_job_instances_desired{job="mesos",instance="j1:5052",mesos_job="web"}', values: '2x10'}
  - {series: 'mesos_job_instances_healthy{job="mesos",instance="j1:5052",mesos_job="web"}', values: '2x4 0x5'}
  - {series: 'mesos_job_instances_desired{job="mesos",instance="j1:5052",mesos_job="old"}', values: '0x10'}
  - {series: 'mesos_job_instances_healthy{job="mesos",instance="j1:5052",mesos_job="old"}', values: '0x10'}
  - {series: 'mesos_job_last_run_succeeded{job="mesos",instance="j1:5052",mesos_job="backup"}', values: '1x4 0x5'}
  alert_rule_test:
  - {eval_time: 4m, alertname: MesosServiceDown}
  - {eval_time: 4m, alertname: MesosJobRunFailed}
  - eval_time: 8m
    alertname: MesosServiceDown
    exp_alerts:
    - exp_labels: {severity: critical, job: mesos, instance: 'j1:5052', mesos_job: web}
      exp_annotations: {summary: Service web has no healthy instance, description: Run 'mesos job status web'.}
  - eval_time: 5m
    alertname: MesosJobRunFailed
    exp_alerts:
    - exp_labels: {severity: warning, job: mesos, instance: 'j1:5052', mesos_job: backup}
      exp_annotations: {summary: The last run of job backup has failed, description: Run 'mesos job status backup'.}

- name: job servers that take turns without a master fire
  interval: 1m
  input_series:
  - {series: 'mesos_jobs_master_disconnected{job="mesos",instance="j1:5052"}', values: '1 0 1 0 1 0 1'}
  - {series: 'mesos_jobs_master_disconnected{job="mesos",instance="j2:5052"}', values: '0 0 0 1 0 0 0'}
  alert_rule_test:
  - eval_time: 5m
    alertname: MesosJobServerDisconnected
    exp_alerts:
    - exp_labels: {severity: critical, job: mesos}
      exp_annotations:
        summary: The leading job server cannot reach a master
        description: No task is restarted, and the states of jobs are unknown.

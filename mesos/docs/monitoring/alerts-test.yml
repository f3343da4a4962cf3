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

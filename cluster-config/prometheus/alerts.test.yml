# Unit tests of the alerts: promtool test rules alerts.test.yml
# Each test starts from a healthy state and checks when an alert is pending and when it fires. Samples are 15 s apart.
rule_files:
  - alerts.yml

evaluation_interval: 15s

tests:
  - name: a healthy cluster raises no alert, even during an election or when a snapshot is due
    interval: 15s
    input_series:
      - series: 'up{job="registry", instance="n1"}'
        values: '1+0x480'
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x480'
      - series: 'registry_node_version{job="registry", instance="n1", version="1.0"}'
        values: '1+0x480'
      - series: 'registry_raft_leader_known{job="registry", instance="n1"}'
        values: '1+0x480'
      - series: 'registry_raft_role{job="registry", instance="n1", role="leader"}'
        values: '1+0x240 0+0x239'
      - series: 'registry_raft_term{job="registry", instance="n1"}'
        values: '3+0x240 4+0x239'
      - series: 'registry_raft_applied_index{job="registry", instance="n1"}'
        values: '0+1500x480'
      - series: 'registry_raft_apply_lag{job="registry", instance="n1"}'
        values: '2+0x480'
      - series: 'registry_state_time_seconds{job="registry", instance="n1"}'
        values: '0+15x480'
      - series: 'registry_disk_slow_seconds{job="registry", instance="n1"}'
        values: '0+0x480'
      - series: 'registry_agreement_diverged{job="registry", instance="n1"}'
        values: '0+0x480'
      - series: 'registry_agreement_agreed_index{job="registry", instance="n1"}'
        values: '0+1500x480'
      - series: 'registry_snapshot_age_seconds{job="registry", instance="n1"}'
        values: '0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x28'
      - series: 'registry_services_held{job="registry", instance="n1"}'
        values: '0+0x480'
      - series: 'registry_leases{job="registry", instance="n1"}'
        values: '10000+0x480'
      - series: 'registry_lease_expiries_total{job="registry", instance="n1"}'
        values: '0+1x480'
      - series: 'registry_lane_shed_total{job="registry", instance="n1", lane="renewal"}'
        values: '0+0x480'
      - series: 'registry_lane_shed_total{job="registry", instance="n1", lane="registration"}'
        values: '7+0x480'
      - series: 'registry_renewals_shed_total{job="registry", instance="n1"}'
        values: '0+0x480'
      - series: 'registry_read_age_seconds{job="registry", instance="n1"}'
        values: '1+0x480'
      - series: 'registry_watch_cut_total{job="registry", instance="n1"}'
        values: '0+0x480'
      - series: 'registry_watch_lag_revisions{job="registry", instance="n1"}'
        values: '100+0x480'
      - series: 'registry_requests_total{job="registry", instance="n1", door="grpc", operation="Register", outcome="INTERNAL"}'
        values: '0+0x480'
      - series: 'registry_requests_total{job="registry", instance="n1", door="http", operation="GET /v1/status", outcome="503"}'
        values: '0+3x480'
      - series: 'registry_request_duration_seconds_bucket{job="registry", instance="n1", door="grpc", operation="Register", le="1.0"}'
        values: '0+100x480'
      - series: 'registry_request_duration_seconds_bucket{job="registry", instance="n1", door="grpc", operation="Register", le="+Inf"}'
        values: '0+100x480'
      - series: 'jvm_memory_used_bytes{job="registry", instance="n1", area="heap", id="Old"}'
        values: '400+0x480'
      - series: 'jvm_memory_max_bytes{job="registry", instance="n1", area="heap", id="Old"}'
        values: '512+0x480'
      - series: 'jvm_memory_max_bytes{job="registry", instance="n1", area="heap", id="Eden"}'
        values: '-1+0x480'
      - series: 'up{job="registry", instance="n2"}'
        values: '1+0x480'
      - series: 'registry_node_ready{job="registry", instance="n2"}'
        values: '1+0x480'
      - series: 'registry_node_version{job="registry", instance="n2", version="1.0"}'
        values: '1+0x480'
      - series: 'registry_raft_leader_known{job="registry", instance="n2"}'
        values: '1+0x480'
      - series: 'registry_raft_role{job="registry", instance="n2", role="leader"}'
        values: '0+0x240 1+0x239'
      - series: 'registry_raft_term{job="registry", instance="n2"}'
        values: '3+0x240 4+0x239'
      - series: 'registry_raft_applied_index{job="registry", instance="n2"}'
        values: '0+1500x480'
      - series: 'registry_raft_apply_lag{job="registry", instance="n2"}'
        values: '2+0x480'
      - series: 'registry_state_time_seconds{job="registry", instance="n2"}'
        values: '0+15x480'
      - series: 'registry_disk_slow_seconds{job="registry", instance="n2"}'
        values: '0+0x480'
      - series: 'registry_agreement_diverged{job="registry", instance="n2"}'
        values: '0+0x480'
      - series: 'registry_agreement_agreed_index{job="registry", instance="n2"}'
        values: '0+1500x480'
      - series: 'registry_snapshot_age_seconds{job="registry", instance="n2"}'
        values: '0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x28'
      - series: 'registry_services_held{job="registry", instance="n2"}'
        values: '0+0x480'
      - series: 'registry_leases{job="registry", instance="n2"}'
        values: '10000+0x480'
      - series: 'registry_lease_expiries_total{job="registry", instance="n2"}'
        values: '0+1x480'
      - series: 'registry_lane_shed_total{job="registry", instance="n2", lane="renewal"}'
        values: '0+0x480'
      - series: 'registry_lane_shed_total{job="registry", instance="n2", lane="registration"}'
        values: '7+0x480'
      - series: 'registry_renewals_shed_total{job="registry", instance="n2"}'
        values: '0+0x480'
      - series: 'registry_read_age_seconds{job="registry", instance="n2"}'
        values: '1+0x480'
      - series: 'registry_watch_cut_total{job="registry", instance="n2"}'
        values: '0+0x480'
      - series: 'registry_watch_lag_revisions{job="registry", instance="n2"}'
        values: '100+0x480'
      - series: 'registry_requests_total{job="registry", instance="n2", door="grpc", operation="Register", outcome="INTERNAL"}'
        values: '0+0x480'
      - series: 'registry_requests_total{job="registry", instance="n2", door="http", operation="GET /v1/status", outcome="503"}'
        values: '0+3x480'
      - series: 'registry_request_duration_seconds_bucket{job="registry", instance="n2", door="grpc", operation="Register", le="1.0"}'
        values: '0+100x480'
      - series: 'registry_request_duration_seconds_bucket{job="registry", instance="n2", door="grpc", operation="Register", le="+Inf"}'
        values: '0+100x480'
      - series: 'jvm_memory_used_bytes{job="registry", instance="n2", area="heap", id="Old"}'
        values: '400+0x480'
      - series: 'jvm_memory_max_bytes{job="registry", instance="n2", area="heap", id="Old"}'
        values: '512+0x480'
      - series: 'jvm_memory_max_bytes{job="registry", instance="n2", area="heap", id="Eden"}'
        values: '-1+0x480'
      - series: 'up{job="registry", instance="n3"}'
        values: '1+0x480'
      - series: 'registry_node_ready{job="registry", instance="n3"}'
        values: '1+0x480'
      - series: 'registry_node_version{job="registry", instance="n3", version="1.0"}'
        values: '1+0x480'
      - series: 'registry_raft_leader_known{job="registry", instance="n3"}'
        values: '1+0x480'
      - series: 'registry_raft_role{job="registry", instance="n3", role="leader"}'
        values: '0+0x480'
      - series: 'registry_raft_term{job="registry", instance="n3"}'
        values: '3+0x240 4+0x239'
      - series: 'registry_raft_applied_index{job="registry", instance="n3"}'
        values: '0+1500x480'
      - series: 'registry_raft_apply_lag{job="registry", instance="n3"}'
        values: '2+0x480'
      - series: 'registry_state_time_seconds{job="registry", instance="n3"}'
        values: '0+15x480'
      - series: 'registry_disk_slow_seconds{job="registry", instance="n3"}'
        values: '0+0x480'
      - series: 'registry_agreement_diverged{job="registry", instance="n3"}'
        values: '0+0x480'
      - series: 'registry_agreement_agreed_index{job="registry", instance="n3"}'
        values: '0+1500x480'
      - series: 'registry_snapshot_age_seconds{job="registry", instance="n3"}'
        values: '0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x40 0+15x28'
      - series: 'registry_services_held{job="registry", instance="n3"}'
        values: '0+0x480'
      - series: 'registry_leases{job="registry", instance="n3"}'
        values: '10000+0x480'
      - series: 'registry_lease_expiries_total{job="registry", instance="n3"}'
        values: '0+1x480'
      - series: 'registry_lane_shed_total{job="registry", instance="n3", lane="renewal"}'
        values: '0+0x480'
      - series: 'registry_lane_shed_total{job="registry", instance="n3", lane="registration"}'
        values: '7+0x480'
      - series: 'registry_renewals_shed_total{job="registry", instance="n3"}'
        values: '0+0x480'
      - series: 'registry_read_age_seconds{job="registry", instance="n3"}'
        values: '1+0x480'
      - series: 'registry_watch_cut_total{job="registry", instance="n3"}'
        values: '0+0x480'
      - series: 'registry_watch_lag_revisions{job="registry", instance="n3"}'
        values: '100+0x480'
      - series: 'registry_requests_total{job="registry", instance="n3", door="grpc", operation="Register", outcome="INTERNAL"}'
        values: '0+0x480'
      - series: 'registry_requests_total{job="registry", instance="n3", door="http", operation="GET /v1/status", outcome="503"}'
        values: '0+3x480'
      - series: 'registry_request_duration_seconds_bucket{job="registry", instance="n3", door="grpc", operation="Register", le="1.0"}'
        values: '0+100x480'
      - series: 'registry_request_duration_seconds_bucket{job="registry", instance="n3", door="grpc", operation="Register", le="+Inf"}'
        values: '0+100x480'
      - series: 'jvm_memory_used_bytes{job="registry", instance="n3", area="heap", id="Old"}'
        values: '400+0x480'
      - series: 'jvm_memory_max_bytes{job="registry", instance="n3", area="heap", id="Old"}'
        values: '512+0x480'
      - series: 'jvm_memory_max_bytes{job="registry", instance="n3", area="heap", id="Eden"}'
        values: '-1+0x480'
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 90s
        exp_samples: []
      - expr: ALERTS
        eval_time: 15m
        exp_samples: []
      - expr: ALERTS
        eval_time: 61m
        exp_samples: []
      - expr: ALERTS
        eval_time: 2h
        exp_samples: []

  - name: there is no leader
    interval: 15s
    input_series:
      - series: 'up{job="registry", instance="n1"}'
        values: '1+0x40'
      - series: 'registry_raft_role{job="registry", instance="n1", role="leader"}'
        values: '1+0x20 0+0x20'
      - series: 'registry_raft_role{job="registry", instance="n2", role="leader"}'
        values: '0+0x40'
      - series: 'registry_raft_role{job="registry", instance="n3", role="leader"}'
        values: '0+0x40'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoLeader"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoLeader"})
        eval_time: 5m30s
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoLeader"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: there are no scrape targets
    interval: 15s
    input_series:
      - series: 'up{job="other"}'
        values: '1+0x20'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoLeader"})
        eval_time: 1m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: no node of one of two clusters can be scraped
    interval: 15s
    input_series:
      - series: 'up{job="registry-one", instance="n1"}'
        values: '1+0x40'
      - series: 'registry_raft_role{job="registry-one", instance="n1", role="leader"}'
        values: '1+0x40'
      - series: 'up{job="registry-two", instance="n4"}'
        values: '1+0x20 0+0x20'
      - series: 'registry_raft_role{job="registry-two", instance="n4", role="leader"}'
        values: '1+0x20 stale'
    promql_expr_test:
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryNoLeader"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryNoLeader"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertstate="firing", job="registry-two"}', value: 1 }

  - name: a node is down
    interval: 15s
    input_series:
      - series: 'up{job="registry", instance="n1"}'
        values: '1+0x80'
      - series: 'up{job="registry", instance="n2"}'
        values: '1+0x80'
      - series: 'up{job="registry", instance="n3"}'
        values: '1+0x4 0+0x75'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNodeDown"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNodeDown"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNodeDown"})
        eval_time: 2m15s
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: one of three nodes is down for a long time
    interval: 15s
    input_series:
      - series: 'registry_raft_voters{job="registry", instance="n1"}'
        values: '3+0x160'
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x160'
      - series: 'registry_node_ready{job="registry", instance="n2"}'
        values: '1+0x160'
      - series: 'registry_node_ready{job="registry", instance="n3"}'
        values: '1+0x3 0+0x156'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoSpareNode"})
        eval_time: 45s
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoSpareNode"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoSpareNode"})
        eval_time: 16m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: one of three members is ready but acknowledges no entries, and recovers
    interval: 15s
    input_series:
      - series: 'registry_raft_voters{job="registry", instance="n1"}'
        values: '3+0x100'
      - series: 'registry_raft_stalled_members{job="registry", instance="n1"}'
        values: '0+0x3 1+0x75 0+0x20'
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x100'
      - series: 'registry_node_ready{job="registry", instance="n2"}'
        values: '1+0x100'
      - series: 'registry_node_ready{job="registry", instance="n3"}'
        values: '1+0x100'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryMemberStalled"})
        eval_time: 45s
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryMemberStalled"})
        eval_time: 90s
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryMemberStalled"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoSpareNode"})
        eval_time: 17m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryMemberStalled"})
        eval_time: 21m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoSpareNode"})
        eval_time: 21m
        exp_samples: []

  - name: of five members, the only stalled one is not ready
    interval: 15s
    input_series:
      - series: 'registry_raft_voters{job="registry", instance="n1"}'
        values: '5+0x100'
      - series: 'registry_raft_stalled_members{job="registry", instance="n1"}'
        values: '1+0x100'
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x100'
      - series: 'registry_node_ready{job="registry", instance="n2"}'
        values: '1+0x100'
      - series: 'registry_node_ready{job="registry", instance="n3"}'
        values: '1+0x100'
      - series: 'registry_node_ready{job="registry", instance="n4"}'
        values: '1+0x100'
      - series: 'registry_node_ready{job="registry", instance="n5"}'
        values: '0+0x100'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryMemberStalled"})
        eval_time: 20m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoSpareNode"})
        eval_time: 20m
        exp_samples: []

  - name: five nodes tolerate one that is down
    interval: 15s
    input_series:
      - series: 'registry_raft_voters{job="registry", instance="n1"}'
        values: '5+0x160'
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x160'
      - series: 'registry_node_ready{job="registry", instance="n2"}'
        values: '1+0x160'
      - series: 'registry_node_ready{job="registry", instance="n3"}'
        values: '1+0x160'
      - series: 'registry_node_ready{job="registry", instance="n4"}'
        values: '1+0x160'
      - series: 'registry_node_ready{job="registry", instance="n5"}'
        values: '0+0x160'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoSpareNode"})
        eval_time: 30m
        exp_samples: []

  - name: two of five nodes are down
    interval: 15s
    input_series:
      - series: 'registry_raft_voters{job="registry", instance="n1"}'
        values: '5+0x160'
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x160'
      - series: 'registry_node_ready{job="registry", instance="n2"}'
        values: '1+0x160'
      - series: 'registry_node_ready{job="registry", instance="n3"}'
        values: '1+0x160'
      - series: 'registry_node_ready{job="registry", instance="n4"}'
        values: '0+0x160'
      - series: 'registry_node_ready{job="registry", instance="n5"}'
        values: '0+0x160'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoSpareNode"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: one and then two of five pods lose their target, in a job shared with other pods
    interval: 15s
    input_series:
      - series: 'registry_raft_voters{job="pods", instance="n1"}'
        values: '5+0x160'
      - series: 'registry_raft_role{job="pods", instance="n1", role="leader"}'
        values: '1+0x160'
      - series: 'registry_node_ready{job="pods", instance="n1"}'
        values: '1+0x160'
      - series: 'registry_node_ready{job="pods", instance="n2"}'
        values: '1+0x160'
      - series: 'registry_node_ready{job="pods", instance="n3"}'
        values: '1+0x160'
      - series: 'registry_node_ready{job="pods", instance="n4"}'
        values: '1+0x80 stale'
      - series: 'registry_node_ready{job="pods", instance="n5"}'
        values: '1+0x4 stale'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryVoterMissing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryVoterMissing"})
        eval_time: 7m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoSpareNode"})
        eval_time: 19m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoSpareNode"})
        eval_time: 36m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoLeader"})
        eval_time: 36m
        exp_samples: []

  - name: all targets of one of two single-node clusters disappear
    interval: 15s
    input_series:
      - series: 'registry_raft_voters{job="registry-one", instance="n1"}'
        values: '1+0x40'
      - series: 'registry_node_ready{job="registry-one", instance="n1"}'
        values: '1+0x40'
      - series: 'registry_raft_role{job="registry-one", instance="n1", role="leader"}'
        values: '1+0x40'
      - series: 'registry_raft_voters{job="registry-two", instance="n1"}'
        values: '1+0x20 stale'
      - series: 'registry_raft_role{job="registry-two", instance="n1", role="leader"}'
        values: '1+0x20 stale'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoLeader"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoLeader"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoSpareNode"})
        eval_time: 6m
        exp_samples: []

  - name: a node is not ready
    interval: 15s
    input_series:
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '0+0x8'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNodeNotReady"})
        eval_time: 30s
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNodeNotReady"})
        eval_time: 1m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: the leader changes frequently
    interval: 15s
    input_series:
      - series: 'registry_raft_term{job="registry", instance="n1"}'
        values: '1+0x40 2 3 4+0x3 5+0x40'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryElections"})
        eval_time: 11m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryElections"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryElections"})
        eval_time: 22m
        exp_samples: []

  - name: registry time stops advancing
    interval: 15s
    input_series:
      - series: 'registry_state_time_seconds{job="registry", instance="n1"}'
        values: '0+15x20 300+0x20'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryTimeStandsStill"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryTimeStandsStill"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryTimeStandsStill"})
        eval_time: 9m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: a node does not apply committed entries
    interval: 15s
    input_series:
      - series: 'registry_raft_apply_lag{job="registry", instance="n1"}'
        values: '10+0x4 5000+0x10'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryApplyLag"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryApplyLag"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryApplyLag"})
        eval_time: 2m30s
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: a node lags behind the others
    interval: 15s
    input_series:
      - series: 'registry_raft_applied_index{job="registry", instance="n1"}'
        values: '0+3000x40'
      - series: 'registry_raft_applied_index{job="registry", instance="n2"}'
        values: '0+3000x40'
      - series: 'registry_raft_applied_index{job="registry", instance="n3"}'
        values: '0+0x40'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNodeBehind"})
        eval_time: 1m30s
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNodeBehind"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNodeBehind"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: a disk is slow
    interval: 15s
    input_series:
      - series: 'registry_disk_slow_seconds{job="registry", instance="n1"}'
        values: '0+0x4 0 3 0 4 0 5 0 0 0 0 0 0 0 0 0'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryDiskSlow"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryDiskSlow"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryDiskSlow"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryDiskSlow"})
        eval_time: 4m
        exp_samples: []

  - name: a node runs on the wrong data directory
    interval: 1m
    input_series:
      - series: 'registry_cluster_rejected_nodes{job="registry", instance="n1"}'
        values: '0 1 1 1 0'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryWrongDataDirectory"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryWrongDataDirectory"})
        eval_time: 4m
        exp_samples: []

  - name: a node repairs its storage
    interval: 1m
    input_series:
      - series: 'registry_storage_repairing{job="registry", instance="n1"}'
        values: '1 1 1 1 0'
      - series: 'registry_storage_repairs_total{job="registry", instance="n1", kind="log"}'
        values: '1+0x4'
      - series: 'registry_storage_repairs_total{job="registry", instance="n2", kind="torn_write"}'
        values: '1+0x4'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryStorageRepairing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryStorageRepairing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (instance) (ALERTS{alertname="RegistryStorageDamaged"})
        eval_time: 1m
        exp_samples:
          - { labels: '{instance="n1"}', value: 1 }

  - name: the state of a node has diverged
    interval: 15s
    input_series:
      - series: 'registry_agreement_diverged{job="registry", instance="n1"}'
        values: '0 1 1'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryStateDiverged"})
        eval_time: 0m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryStateDiverged"})
        eval_time: 15s
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: consistency checks have stopped
    interval: 15s
    input_series:
      - series: 'registry_agreement_agreed_index{job="registry", instance="n1"}'
        values: '0+20x60 1200+0x80'
      - series: 'registry_raft_leader_known{job="registry", instance="n1"}'
        values: '1+0x160'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryStateNotCompared"})
        eval_time: 15m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryStateNotCompared"})
        eval_time: 27m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryStateNotCompared"})
        eval_time: 31m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: no snapshot is written
    interval: 15s
    input_series:
      - series: 'registry_snapshot_age_seconds{job="registry", instance="n1"}'
        values: '0+15x200'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistrySnapshotOld"})
        eval_time: 30m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistrySnapshotOld"})
        eval_time: 34m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistrySnapshotOld"})
        eval_time: 36m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: a service is in self-preservation
    interval: 15s
    input_series:
      - series: 'registry_services_held{job="registry", instance="n1"}'
        values: '0 1'
      - series: 'registry_services_held{job="registry", instance="n2"}'
        values: '0 1'
      - series: 'registry_services_held{job="registry", instance="n3"}'
        values: '0 1'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryStormHold"})
        eval_time: 0m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryStormHold"})
        eval_time: 15s
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: self-preservation is about to end
    interval: 1m
    input_series:
      - series: 'registry_self_preservation_remaining_seconds{job="registry", instance="n1"}'
        values: '600-60x9'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistrySelfPreservationEnding"})
        eval_time: 7m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistrySelfPreservationEnding"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: many leases expire
    interval: 15s
    input_series:
      - series: 'registry_lease_expiries_total{job="registry", instance="n1"}'
        values: '0+0x20 60+0x40'
      - series: 'registry_lease_expiries_total{job="registry", instance="n2"}'
        values: '0+0x20 60+0x40'
      - series: 'registry_lease_expiries_total{job="registry", instance="n3"}'
        values: '0+0x20 60+0x40'
      - series: 'registry_leases{job="registry", instance="n1"}'
        values: '1000+0x60'
      - series: 'registry_leases{job="registry", instance="n2"}'
        values: '1000+0x60'
      - series: 'registry_leases{job="registry", instance="n3"}'
        values: '1000+0x60'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryManyLapses"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryManyLapses"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryManyLapses"})
        eval_time: 12m
        exp_samples: []

  - name: a few leases expire
    interval: 15s
    input_series:
      - series: 'registry_lease_expiries_total{job="registry", instance="n1"}'
        values: '0+0x20 40+0x40'
      - series: 'registry_lease_expiries_total{job="registry", instance="n2"}'
        values: '0+0x20 40+0x40'
      - series: 'registry_lease_expiries_total{job="registry", instance="n3"}'
        values: '0+0x20 40+0x40'
      - series: 'registry_leases{job="registry", instance="n1"}'
        values: '1000+0x60'
      - series: 'registry_leases{job="registry", instance="n2"}'
        values: '1000+0x60'
      - series: 'registry_leases{job="registry", instance="n3"}'
        values: '1000+0x60'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryManyLapses"})
        eval_time: 6m
        exp_samples: []

  - name: writes other than renewals are rejected
    interval: 15s
    input_series:
      - series: 'registry_lane_shed_total{job="registry", instance="n1", lane="registration"}'
        values: '0+0x20 10+0x40'
      - series: 'registry_lane_shed_total{job="registry", instance="n1", lane="renewal"}'
        values: '0+0x60'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryWritesShed"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryWritesShed"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryRenewalsShed"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryWritesShed"})
        eval_time: 12m
        exp_samples: []

  - name: the renewal write queue is full
    interval: 15s
    input_series:
      - series: 'registry_lane_shed_total{job="registry", instance="n1", lane="renewal"}'
        values: '0+0x20 10+0x40'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryRenewalsShed"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryRenewalsShed"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: renewals are rejected before their write queue
    interval: 15s
    input_series:
      - series: 'registry_renewals_shed_total{job="registry", instance="n1"}'
        values: '0+0x20 10+0x40'
      - series: 'registry_lane_shed_total{job="registry", instance="n1", lane="renewal"}'
        values: '0+0x60'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryRenewalsShed"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryRenewalsShed"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: a node is partitioned from the majority
    interval: 15s
    input_series:
      - series: 'registry_read_age_seconds{job="registry", instance="n1"}'
        values: '1+0x4 15+15x20'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryReadsOld"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryReadsOld"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryReadsOld"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: a starting node has no read age yet
    interval: 15s
    input_series:
      - series: 'registry_read_age_seconds{job="registry", instance="n1"}'
        values: 'NaN NaN NaN NaN NaN NaN NaN NaN NaN'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryReadsOld"})
        eval_time: 2m
        exp_samples: []

  - name: slow watches are cancelled
    interval: 15s
    input_series:
      - series: 'registry_watch_cut_total{job="registry", instance="n1"}'
        values: '0+0x20 2+0x80'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryWatchesCut"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryWatchesCut"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryWatchesCut"})
        eval_time: 17m
        exp_samples: []

  - name: a watch falls behind
    interval: 15s
    input_series:
      - series: 'registry_watch_lag_revisions{job="registry", instance="n1"}'
        values: '0+5000x40'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryWatchLag"})
        eval_time: 2m30s
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryWatchLag"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryWatchLag"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: requests fail with internal errors
    interval: 15s
    input_series:
      - series: 'registry_requests_total{job="registry", instance="n1", door="grpc", operation="Discover", outcome="INTERNAL"}'
        values: '0+0x20 1+0x80'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryFailures"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryFailures"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: requests are slow
    interval: 15s
    input_series:
      - series: 'registry_request_duration_seconds_bucket{job="registry", instance="n1", door="grpc", operation="Register", le="1.0"}'
        values: '0+90x80'
      - series: 'registry_request_duration_seconds_bucket{job="registry", instance="n1", door="grpc", operation="Register", le="2.0"}'
        values: '0+100x80'
      - series: 'registry_request_duration_seconds_bucket{job="registry", instance="n1", door="grpc", operation="Register", le="+Inf"}'
        values: '0+100x80'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistrySlowCalls"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistrySlowCalls"})
        eval_time: 11m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: the heap is full
    interval: 15s
    input_series:
      - series: 'jvm_memory_used_bytes{job="registry", instance="n1", area="heap", id="Old"}'
        values: '500+0x80'
      - series: 'jvm_memory_max_bytes{job="registry", instance="n1", area="heap", id="Old"}'
        values: '512+0x80'
      - series: 'jvm_memory_max_bytes{job="registry", instance="n1", area="heap", id="Eden"}'
        values: '-1+0x80'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryHeapFull"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryHeapFull"})
        eval_time: 11m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: a port nears its connection limit
    interval: 1m
    input_series:
      - series: 'registry_port_connections{job="registry", instance="n1", port="clients"}'
        values: '60 60 70x10'
      - series: 'registry_port_capacity{job="registry", instance="n1", port="clients"}'
        values: '100x12'
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="RegistryConnectionsRunOut"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (instance) (ALERTS{alertname="RegistryConnectionsRunOut", alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - { labels: '{instance="n1"}', value: 1 }

  - name: a certificate is about to expire
    interval: 1m
    input_series:
      - series: 'registry_certificate_expires_seconds{job="registry", instance="n1"}'
        values: '1209900-60x10'
      - series: 'registry_certificate_expires_seconds{job="registry", instance="n2"}'
        values: 'NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN'
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="RegistryCertificateExpires"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (instance) (ALERTS{alertname="RegistryCertificateExpires"})
        eval_time: 7m
        exp_samples:
          - { labels: '{instance="n1"}', value: 1 }

  - name: the data nears its limit and a namespace its quota until data is removed, and a cluster without a limit stays quiet
    interval: 1m
    input_series:
      - series: 'registry_data_size_bytes{job="registry", instance="n1"}'
        values: '79+0x9 81+0x9 50+0x9'
      - series: 'registry_data_max_size_bytes{job="registry", instance="n1"}'
        values: '100+0x29'
      - series: 'registry_data_size_bytes{job="registry-upgrading", instance="n1"}'
        values: '500+0x29'
      - series: 'registry_data_max_size_bytes{job="registry-upgrading", instance="n1"}'
        values: '0+0x29'
      - series: 'registry_namespace_quota_used{job="registry", instance="n1", quota_namespace="a", resource="instances"}'
        values: '89+0x9 91+0x9 50+0x9'
      - series: 'registry_namespace_quota_limit{job="registry", instance="n1", quota_namespace="a", resource="instances"}'
        values: '100+0x29'
    promql_expr_test:
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryDataNearlyFull"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryDataNearlyFull"})
        eval_time: 16m
        exp_samples:
          - { labels: '{job="registry", alertstate="firing"}', value: 1 }
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryDataNearlyFull"})
        eval_time: 21m
        exp_samples: []
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryNamespaceQuotaNearlyFull"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryNamespaceQuotaNearlyFull"})
        eval_time: 16m
        exp_samples:
          - { labels: '{job="registry", alertstate="firing"}', value: 1 }
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryNamespaceQuotaNearlyFull"})
        eval_time: 21m
        exp_samples: []

  - name: one key-value store nears its size limit and another its key limit, until keys are deleted
    interval: 1m
    input_series:
      - series: 'registry_kv_size_bytes{job="registry-size", instance="n1"}'
        values: '89+0x9 91+0x9 50+0x9'
      - series: 'registry_kv_max_size_bytes{job="registry-size", instance="n1"}'
        values: '100+0x29'
      - series: 'registry_kv_keys{job="registry-size", instance="n1"}'
        values: '1+0x29'
      - series: 'registry_kv_max_keys{job="registry-size", instance="n1"}'
        values: '100+0x29'
      - series: 'registry_kv_size_bytes{job="registry-keys", instance="n1"}'
        values: '1+0x29'
      - series: 'registry_kv_max_size_bytes{job="registry-keys", instance="n1"}'
        values: '100+0x29'
      - series: 'registry_kv_keys{job="registry-keys", instance="n1"}'
        values: '89+0x9 91+0x9 50+0x9'
      - series: 'registry_kv_max_keys{job="registry-keys", instance="n1"}'
        values: '100+0x29'
    promql_expr_test:
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryKeyValueStoreNearlyFull"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryKeyValueStoreNearlyFull"})
        eval_time: 16m
        exp_samples:
          - { labels: '{job="registry-size", alertstate="firing"}', value: 1 }
          - { labels: '{job="registry-keys", alertstate="firing"}', value: 1 }
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryKeyValueStoreNearlyFull"})
        eval_time: 21m
        exp_samples: []

  - name: the backups of n1 fail, n2 never took one, and n3 is on schedule
    interval: 1m
    input_series:
      - series: 'registry_backup_interval_seconds{job="registry", instance="n1"}'
        values: '600+0x40'
      - series: 'registry_backup_age_seconds{job="registry", instance="n1"}'
        values: '0+60x40'
      - series: 'registry_backup_failures_total{job="registry", instance="n1"}'
        values: '0+0x9 1+1x30'
      - series: 'registry_backup_interval_seconds{job="registry", instance="n2"}'
        values: '600+0x40'
      - series: 'registry_backup_age_seconds{job="registry", instance="n2"}'
        values: 'Inf+0x40'
      - series: 'registry_backup_interval_seconds{job="registry", instance="n3"}'
        values: '600+0x40'
      - series: 'registry_backup_age_seconds{job="registry", instance="n3"}'
        values: '0+60x9 0+60x9 0+60x9 0+60x9'
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="RegistryBackupFailed"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (instance) (ALERTS{alertname="RegistryBackupFailed"})
        eval_time: 11m
        exp_samples:
          - { labels: '{instance="n1"}', value: 1 }
      - expr: count by (instance, alertstate) (ALERTS{alertname="RegistryBackupOverdue"})
        eval_time: 25m
        exp_samples:
          - { labels: '{instance="n1", alertstate="pending"}', value: 1 }
          - { labels: '{instance="n2", alertstate="firing"}', value: 1 }
      - expr: count by (instance, alertstate) (ALERTS{alertname="RegistryBackupOverdue"})
        eval_time: 37m
        exp_samples:
          - { labels: '{instance="n1", alertstate="firing"}', value: 1 }
          - { labels: '{instance="n2", alertstate="firing"}', value: 1 }

  - name: a link stays down, and another recovers
    interval: 1m
    input_series:
      - series: 'registry_mirror_stale{job="registry", instance="n1", remote="west", namespace="default"}'
        values: '0 1+0x9'
      - series: 'registry_mirror_stale{job="registry", instance="n1", remote="west", namespace="shop"}'
        values: '0 1+0x9'
      - series: 'registry_mirror_stale{job="registry", instance="n2", remote="west", namespace="default"}'
        values: '0 1+0x9'
      - series: 'registry_mirror_stale{job="registry", instance="n1", remote="north", namespace="default"}'
        values: '0 1 0+0x8'
    promql_expr_test:
      - expr: count by (remote, alertstate) (ALERTS{alertname="RegistryMirrorStale"})
        eval_time: 4m
        exp_samples:
          - { labels: '{remote="west", alertstate="firing"}', value: 1 }
    alert_rule_test:
      - alertname: RegistryMirrorStale
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: warning, job: registry, remote: west }
            exp_annotations:
              summary: A mirror of the cluster west is stale or not synchronized on 2 nodes
              description: Callers may get outdated instances of that cluster. "registryctl federation status" shows the cause.

  - name: the mirrors grow to their limit
    interval: 1m
    input_series:
      - series: 'registry_federation_limit_usage{job="registry", instance="n1"}'
        values: '0.9+0x9 0.95+0x9 1+0x9'
    promql_expr_test:
      - expr: ALERTS{alertname="RegistryMirrorsNearlyFull"} or ALERTS{alertname="RegistryMirrorsFull"}
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, alertstate) (ALERTS{alertname=~"RegistryMirrors.*"})
        eval_time: 17m
        exp_samples:
          - { labels: '{alertname="RegistryMirrorsNearlyFull", alertstate="firing"}', value: 1 }
      - expr: count by (alertname, alertstate) (ALERTS{alertname=~"RegistryMirrors.*"})
        eval_time: 23m
        exp_samples:
          - { labels: '{alertname="RegistryMirrorsFull", alertstate="firing"}', value: 1 }

  - name: an upgrade is not completed
    interval: 15s
    input_series:
      - series: 'registry_node_version{job="registry", instance="n1", version="1.0"}'
        values: '1+0x300'
      - series: 'registry_node_version{job="registry", instance="n2", version="1.1"}'
        values: '1+0x300'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryVersionsDiffer"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryVersionsDiffer"})
        eval_time: 61m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: a service fails, is removed and returns, while maintenance and a stale node raise no alert
    interval: 15s
    input_series:
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x40'
      - series: 'registry_node_ready{job="registry", instance="n2"}'
        values: '0+0x40'
      - series: 'registry_service_unavailable{job="registry", instance="n1", cause="unhealthy", service_namespace="shop", service_name="cart"}'
        values: '1+0x3 stale'
      - series: 'registry_service_unavailable{job="registry", instance="n1", cause="removed", service_namespace="shop", service_name="cart"}'
        values: '_x4 1+0x15 stale'
      - series: 'registry_service_unavailable{job="registry", instance="n1", cause="maintenance", service_namespace="shop", service_name="mail"}'
        values: '1+0x40'
      - series: 'registry_service_unavailable{job="registry", instance="n2", cause="unhealthy", service_namespace="shop", service_name="orders"}'
        values: '1+0x40'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryServiceUnavailable"})
        eval_time: 90s
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryServiceUnavailable"})
        eval_time: 6m
        exp_samples: []
    alert_rule_test:
      - alertname: RegistryServiceUnavailable
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, job: registry, service_namespace: shop, service_name: cart }
            exp_annotations:
              summary: shop/cart has no healthy instance
              description: "To see why, run: registryctl history cart --ns shop"

  - name: the last healthy instance crashes while another is in maintenance
    interval: 15s
    input_series:
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x40'
      - series: 'registry_service_unavailable{job="registry", instance="n1", cause="maintenance", service_namespace="shop", service_name="cart"}'
        values: '_x4 1+0x35'
      - series: 'registry_service_instances{job="registry", instance="n1", health="lost", service_namespace="shop", service_name="cart"}'
        values: '_x4 1+0x35'
    promql_expr_test:
      - expr: count by (service_name, alertstate) (ALERTS{alertname="RegistryServiceUnavailable"})
        eval_time: 4m
        exp_samples:
          - { labels: '{service_name="cart", alertstate="firing"}', value: 1 }

  - name: a failed last instance pages once, at once if any node has had a consumer, and otherwise after two minutes
    interval: 15s
    input_series:
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x40'
      - series: 'registry_node_ready{job="registry", instance="n2"}'
        values: '0+0x40'
      - series: 'registry_service_instances{job="registry", instance="n1", health="healthy", service_namespace="shop", service_name="cart"}'
        values: '1+0x3 0+0x36'
      - series: 'registry_service_instances{job="registry", instance="n1", health="unhealthy", service_namespace="shop", service_name="cart"}'
        values: '_x4 1+0x3 stale'
      - series: 'registry_service_unavailable{job="registry", instance="n1", cause="unhealthy", service_namespace="shop", service_name="cart"}'
        values: '_x4 1+0x3 stale'
      - series: 'registry_service_unavailable{job="registry", instance="n1", cause="removed", service_namespace="shop", service_name="cart"}'
        values: '_x8 1+0x32'
      - series: 'registry_service_in_use{job="registry", instance="n2", service_namespace="shop", service_name="cart"}'
        values: '1+0x5 stale'
      - series: 'registry_service_instances{job="registry", instance="n1", health="healthy", service_namespace="shop", service_name="mail"}'
        values: '1+0x3 0+0x7 1+0x28'
      - series: 'registry_service_unavailable{job="registry", instance="n1", cause="crashed", service_namespace="shop", service_name="mail"}'
        values: '_x4 1+0x7 stale'
      - series: 'registry_service_in_use{job="registry", instance="n1", service_namespace="shop", service_name="mail"}'
        values: '1+0x40'
      - series: 'registry_service_instances{job="registry", instance="n1", health="healthy", service_namespace="shop", service_name="unused"}'
        values: '1+0x3 0+0x36'
      - series: 'registry_service_unavailable{job="registry", instance="n1", cause="crashed", service_namespace="shop", service_name="unused"}'
        values: '_x4 1+0x36'
      - series: 'registry_service_instances{job="registry", instance="n2", health="healthy", service_namespace="shop", service_name="stale"}'
        values: '0+0x40'
      - series: 'registry_service_instances{job="registry", instance="n2", health="unhealthy", service_namespace="shop", service_name="stale"}'
        values: '1+0x40'
      - series: 'registry_service_in_use{job="registry", instance="n2", service_namespace="shop", service_name="stale"}'
        values: '1+0x40'
    promql_expr_test:
      - expr: count by (service_name, alertstate) (ALERTS{alertname="RegistryLastInstanceGone"})
        eval_time: 45s
        exp_samples: []
      - expr: count by (service_name, alertstate) (ALERTS{alertname="RegistryLastInstanceGone"})
        eval_time: 1m
        exp_samples:
          - { labels: '{service_name="cart", alertstate="firing"}', value: 1 }
          - { labels: '{service_name="mail", alertstate="firing"}', value: 1 }
      - expr: count by (service_name, alertstate) (ALERTS{alertname="RegistryServiceUnavailable"})
        eval_time: 1m
        exp_samples:
          - { labels: '{service_name="unused", alertstate="pending"}', value: 1 }
      - expr: count by (service_name, alertstate) (ALERTS{alertname="RegistryServiceUnavailable"})
        eval_time: 4m
        exp_samples:
          - { labels: '{service_name="unused", alertstate="firing"}', value: 1 }
    alert_rule_test:
      - alertname: RegistryLastInstanceGone
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: critical, job: registry, service_namespace: shop, service_name: cart }
            exp_annotations:
              summary: The last instance of shop/cart has failed, and the service has consumers
              description: "To see why, run: registryctl history cart --ns shop"

  - name: an orderly stop of the last instance pages only if consumers stay, while a restart and maintenance do not
    interval: 15s
    input_series:
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x40'
      - series: 'registry_node_ready{job="registry", instance="n2"}'
        values: '0+0x40'
      - series: 'registry_service_instances{job="registry", instance="n1", health="healthy", service_namespace="shop", service_name="needed"}'
        values: '1+0x3 0+0x36'
      - series: 'registry_service_in_use{job="registry", instance="n1", service_namespace="shop", service_name="needed"}'
        values: '1+0x40'
      - series: 'registry_service_instances{job="registry", instance="n1", health="healthy", service_namespace="shop", service_name="retired"}'
        values: '1+0x3 0+0x36'
      - series: 'registry_service_in_use{job="registry", instance="n1", service_namespace="shop", service_name="retired"}'
        values: '1+0x7 stale'
      - series: 'registry_service_instances{job="registry", instance="n1", health="healthy", service_namespace="shop", service_name="restarted"}'
        values: '1+0x3 0+0x3 1+0x32'
      - series: 'registry_service_instances{job="registry", instance="n1", health="starting", service_namespace="shop", service_name="restarted"}'
        values: '_x6 1 1 stale'
      - series: 'registry_service_unavailable{job="registry", instance="n1", cause="unhealthy", service_namespace="shop", service_name="restarted"}'
        values: '_x6 1 1 stale'
      - series: 'registry_service_in_use{job="registry", instance="n1", service_namespace="shop", service_name="restarted"}'
        values: '1+0x40'
      - series: 'registry_service_instances{job="registry", instance="n1", health="healthy", service_namespace="shop", service_name="drained"}'
        values: '0+0x40'
      - series: 'registry_service_instances{job="registry", instance="n1", health="draining", service_namespace="shop", service_name="drained"}'
        values: '1+0x40'
      - series: 'registry_service_unavailable{job="registry", instance="n1", cause="maintenance", service_namespace="shop", service_name="drained"}'
        values: '1+0x40'
      - series: 'registry_service_in_use{job="registry", instance="n1", service_namespace="shop", service_name="drained"}'
        values: '1+0x40'
    promql_expr_test:
      - expr: count by (service_name, alertstate) (ALERTS{alertname="RegistryLastInstanceGone"})
        eval_time: 90s
        exp_samples: []
      - expr: count by (service_name, alertstate) (ALERTS{alertname="RegistryServiceUnavailable"})
        eval_time: 90s
        exp_samples:
          - { labels: '{service_name="needed", alertstate="pending"}', value: 1 }
          - { labels: '{service_name="retired", alertstate="pending"}', value: 1 }
          - { labels: '{service_name="restarted", alertstate="pending"}', value: 1 }
      - expr: count by (service_name, alertstate) (ALERTS{alertname="RegistryServiceUnavailable"})
        eval_time: 3m
        exp_samples:
          - { labels: '{service_name="needed", alertstate="firing"}', value: 1 }

  - name: failures leave fewer than half, while exactly half, a deployment, scaling down and a stale node raise no alert
    interval: 15s
    input_series:
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x40'
      - series: 'registry_node_ready{job="registry", instance="n2"}'
        values: '0+0x40'
      - series: 'registry_service_instances{job="registry", instance="n1", health="healthy", service_namespace="shop", service_name="cart"}'
        values: '10+0x3 4+0x15 10+0x20'
      - series: 'registry_service_instances{job="registry", instance="n1", health="unhealthy", service_namespace="shop", service_name="cart"}'
        values: '_x4 2+0x15 stale'
      - series: 'registry_service_instances{job="registry", instance="n1", health="lost", service_namespace="shop", service_name="cart"}'
        values: '_x4 4+0x15 stale'
      - series: 'registry_service_instances{job="registry", instance="n1", health="healthy", service_namespace="shop", service_name="half"}'
        values: '2+0x40'
      - series: 'registry_service_instances{job="registry", instance="n1", health="lost", service_namespace="shop", service_name="half"}'
        values: '2+0x40'
      - series: 'registry_service_instances{job="registry", instance="n1", health="healthy", service_namespace="shop", service_name="deployed"}'
        values: '1+0x40'
      - series: 'registry_service_instances{job="registry", instance="n1", health="starting", service_namespace="shop", service_name="deployed"}'
        values: '4+0x40'
      - series: 'registry_service_instances{job="registry", instance="n1", health="draining", service_namespace="shop", service_name="deployed"}'
        values: '4+0x40'
      - series: 'registry_service_instances{job="registry", instance="n1", health="healthy", service_namespace="shop", service_name="scaled"}'
        values: '10+0x3 1+0x36'
      - series: 'registry_service_instances{job="registry", instance="n2", health="healthy", service_namespace="shop", service_name="stale"}'
        values: '1+0x40'
      - series: 'registry_service_instances{job="registry", instance="n2", health="lost", service_namespace="shop", service_name="stale"}'
        values: '9+0x40'
    promql_expr_test:
      - expr: count by (service_name, alertstate) (ALERTS{alertname="RegistryFewerThanHalfLeft"})
        eval_time: 90s
        exp_samples:
          - { labels: '{service_name="cart", alertstate="pending"}', value: 1 }
      - expr: count by (service_name, alertstate) (ALERTS{alertname="RegistryFewerThanHalfLeft"})
        eval_time: 6m
        exp_samples: []
    alert_rule_test:
      - alertname: RegistryFewerThanHalfLeft
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, job: registry, service_namespace: shop, service_name: cart }
            exp_annotations:
              summary: Only 40% of the instances of shop/cart are left
              description: "To see why, run: registryctl history cart --ns shop"

  - name: a service is unavailable, and Prometheus gets the permission to see its name later
    interval: 15s
    input_series:
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x40'
      - series: 'registry_services_unavailable{job="registry", instance="n1", cause="unhealthy"}'
        values: '1+0x40'
      - series: 'registry_service_unavailable{job="registry", instance="n1", cause="unhealthy", service_namespace="shop", service_name="cart"}'
        values: '_x20 1+0x20'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryUnnamedServicesUnavailable"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryUnnamedServicesUnavailable"})
        eval_time: 6m
        exp_samples: []

  - name: a canary exceeds its share and a hidden one follows, while a short excess and a stale node raise no alert
    interval: 15s
    input_series:
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x40'
      - series: 'registry_node_ready{job="registry", instance="n2"}'
        values: '0+0x40'
      - series: 'registry_services_share_exceeded{job="registry", instance="n1"}'
        values: '2+0x3 1+0x36'
      - series: 'registry_service_share_exceeded{job="registry", instance="n1", service_namespace="shop", service_name="cart"}'
        values: '1+0x15 stale'
      - series: 'registry_service_share_exceeded{job="registry", instance="n1", service_namespace="shop", service_name="mail"}'
        values: '1+0x3 stale'
      - series: 'registry_services_share_exceeded{job="registry", instance="n2"}'
        values: '2+0x40'
      - series: 'registry_service_share_exceeded{job="registry", instance="n2", service_namespace="shop", service_name="orders"}'
        values: '1+0x40'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryShareExceeded"})
        eval_time: 30s
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 2 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryShareExceeded"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryUnnamedSharesExceeded"})
        eval_time: 3m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryUnnamedSharesExceeded"})
        eval_time: 7m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
    alert_rule_test:
      - alertname: RegistryShareExceeded
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning, job: registry, service_namespace: shop, service_name: cart }
            exp_annotations:
              summary: A canary of shop/cart gets far more calls than its share
              description: See "A canary gets too many calls" in docs/operations/runbooks.md.

  - name: health checks run late for ten minutes on one node, and during one pause on another
    interval: 15s
    input_series:
      - series: 'registry_check_probes_late_total{job="registry", instance="n1"}'
        values: '0+100x40 4000+0x20'
      - series: 'registry_check_probes_late_total{job="registry", instance="n2"}'
        values: '0+0x4 500+0x56'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryHealthChecksLate"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 2 }
      - expr: count by (alertstate, instance) (ALERTS{alertname="RegistryHealthChecksLate"})
        eval_time: 7m
        exp_samples:
          - { labels: '{alertstate="firing", instance="n1"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryHealthChecksLate"})
        eval_time: 13m
        exp_samples: []

  - name: a ready replica does not replace a missing voter
    interval: 15s
    input_series:
      - series: 'registry_raft_voters{job="registry", instance="n1"}'
        values: '3+0x80'
      - series: 'registry_raft_stalled_members{job="registry", instance="n1"}'
        values: '0+0x80'
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x80'
      - series: 'registry_node_is_replica{job="registry", instance="n1"}'
        values: '0+0x80'
      - series: 'registry_node_ready{job="registry", instance="n2"}'
        values: '1+0x80'
      - series: 'registry_node_is_replica{job="registry", instance="n2"}'
        values: '0+0x80'
      - series: 'registry_node_ready{job="registry", instance="n3"}'
        values: '0+0x68 1+0x11'
      - series: 'registry_node_ready{job="registry", instance="r1"}'
        values: '1+0x80'
      - series: 'registry_node_is_replica{job="registry", instance="r1"}'
        values: '1+0x80'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryVoterMissing"})
        eval_time: 16m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoSpareNode"})
        eval_time: 16m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryVoterMissing"})
        eval_time: 19m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryNoSpareNode"})
        eval_time: 19m
        exp_samples: []

  - name: replicas do not turn a missing voter into a stalled one, and their restarts are neither elections nor progress
    interval: 15s
    input_series:
      - series: 'registry_raft_voters{job="registry", instance="n1"}'
        values: '3+0x20'
      - series: 'registry_raft_stalled_members{job="registry", instance="n1"}'
        values: '1+0x20'
      - series: 'registry_node_ready{job="registry", instance="n1"}'
        values: '1+0x20'
      - series: 'registry_state_time_seconds{job="registry", instance="n1"}'
        values: '900+0x20'
      - series: 'registry_node_ready{job="registry", instance="n2"}'
        values: '1+0x20'
      - series: 'registry_node_ready{job="registry", instance="r1"}'
        values: '1+0x20'
      - series: 'registry_node_is_replica{job="registry", instance="r1"}'
        values: '1+0x20'
      - series: 'registry_raft_term{job="registry", instance="r1"}'
        values: '0 3 0 3 0 3+0x15'
      - series: 'registry_state_time_seconds{job="registry", instance="r1"}'
        values: '0+0x16 900+0x3'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryMemberStalled"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryElections"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryTimeStandsStill"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: a replica is not ready if no voter says that it is
    interval: 15s
    input_series:
      - series: 'registry_replica_ready{job="registry", instance="n1", replica_id="replica:r1"}'
        values: '1+0x3 0+0x16'
      - series: 'registry_replica_ready{job="registry", instance="n2", replica_id="replica:r1"}'
        values: '1+0x3 0+0x16'
      - series: 'registry_replica_ready{job="registry", instance="n1", replica_id="replica:r2"}'
        values: '1+0x20'
      - series: 'registry_replica_ready{job="registry", instance="n2", replica_id="replica:r2"}'
        values: '0+0x20'
    promql_expr_test:
      - expr: count by (alertstate, replica_id) (ALERTS{alertname="RegistryReplicaNotReady"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertstate="pending", replica_id="replica:r1"}', value: 1 }
      - expr: count by (alertstate, replica_id) (ALERTS{alertname="RegistryReplicaNotReady"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertstate="firing", replica_id="replica:r1"}', value: 1 }

  - name: a ready replica lags by entries or by time
    interval: 15s
    input_series:
      - series: 'registry_replica_ready{job="registry", instance="n1", replica_id="replica:r1"}'
        values: '1+0x20'
      - series: 'registry_replica_lag_entries{job="registry", instance="n1", replica_id="replica:r1"}'
        values: '5+0x3 2000+0x16'
      - series: 'registry_replica_ready{job="registry", instance="n1", replica_id="replica:r2"}'
        values: '1+0x20'
      - series: 'registry_replica_age_seconds{job="registry", instance="n1", replica_id="replica:r2"}'
        values: '1+0x3 4+0x16'
      - series: 'registry_replica_ready{job="registry", instance="n1", replica_id="replica:r3"}'
        values: '0+0x20'
      - series: 'registry_replica_lag_entries{job="registry", instance="n1", replica_id="replica:r3"}'
        values: '2000+0x20'
    promql_expr_test:
      - expr: count by (alertstate, replica_id) (ALERTS{alertname="RegistryReplicaLag"})
        eval_time: 30s
        exp_samples: []
      - expr: count by (alertstate, replica_id) (ALERTS{alertname="RegistryReplicaLag"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertstate="firing", replica_id="replica:r1"}', value: 1 }
          - { labels: '{alertstate="firing", replica_id="replica:r2"}', value: 1 }

  - name: the leader has too few ready replicas
    interval: 15s
    input_series:
      - series: 'registry_raft_role{job="registry", instance="n1", role="leader"}'
        values: '1+0x20'
      - series: 'registry_replicas_ready{job="registry", instance="n1"}'
        values: '2+0x7 1+0x12'
      - series: 'registry_replicas_min_ready{job="registry", instance="n1"}'
        values: '2+0x20'
      - series: 'registry_raft_role{job="registry", instance="n2", role="leader"}'
        values: '0+0x20'
      - series: 'registry_replicas_ready{job="registry", instance="n2"}'
        values: '0+0x20'
      - series: 'registry_replicas_min_ready{job="registry", instance="n2"}'
        values: '2+0x20'
    promql_expr_test:
      - expr: count by (alertstate) (ALERTS{alertname="RegistryTooFewReplicas"})
        eval_time: 90s
        exp_samples: []
      - expr: count by (alertstate) (ALERTS{alertname="RegistryTooFewReplicas"})
        eval_time: 150s
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - expr: count by (alertstate) (ALERTS{alertname="RegistryTooFewReplicas"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  - name: the annotations of an alert name the node and the cause
    interval: 15s
    input_series:
      - series: 'registry_lane_shed_total{job="registry", instance="n1", lane="registration"}'
        values: '0+0x20 10+0x40'
    alert_rule_test:
      - alertname: RegistryWritesShed
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, job: registry, instance: n1, lane: registration }
            exp_annotations:
              summary: n1 rejected 10 writes because its registration write queue was full
              description: The write rate exceeds what a majority of the disks can sustain, or commits were stalled.

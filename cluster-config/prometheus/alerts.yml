# Alerts on registry nodes; each cluster is scraped as a job of its own, "registry" or "registry-...". What the metrics mean is in docs/metrics.md.
# severity: critical, if somebody has to look now; warning, if somebody has to look today.
groups:
  - name: registry
    rules:
      - alert: RegistryNoLeader
        # A cluster of which no node can be scraped has no roles, and is told by its targets: its own job, whatever others run.
        expr: >-
          sum by (job) (registry_raft_role{role="leader"}) == 0
          or 0 * count by (job) (up{job=~"registry.*"}) unless on (job) registry_raft_role{role="leader"}
          or absent(up{job=~"registry.*"})
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: No node of the registry leads
          description: Nothing can be registered and no lease lapses. Are a majority of the nodes up, and do they reach each other?

      - alert: RegistryNodeDown
        expr: up{job=~"registry.*"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: The process has ended, or its HTTP port cannot be reached. Its exit code says why it ended.

      - alert: RegistryNoSpareNode
        expr: >-
          sum by (job) (registry_node_ready) <= floor(count by (job) (up{job=~"registry.*"}) / 2) + 1
          and sum by (job) (registry_node_ready) < count by (job) (up{job=~"registry.*"})
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: Only {{ $value }} nodes are ready, and no further one may fail
          description: Bring the nodes back that are not ready.

      - alert: RegistryNodeNotReady
        expr: registry_node_ready == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} runs and does not serve"
          description: "/readyz of that node says why."

      - alert: RegistryElections
        expr: max by (job) (changes(registry_raft_term[10m])) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} elections within ten minutes"
          description: Look for a slow network, a slow disk, or a leader without CPU.

      - alert: RegistryTimeStandsStill
        expr: max by (job) (delta(registry_state_time_seconds[2m])) < 60
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Registry time hardly moves
          description: Nobody leads for long, or nothing gets committed. Leases live on for as long as this lasts.

      - alert: RegistryApplyLag
        expr: registry_raft_apply_lag > 1000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} committed entries to apply"
          description: The node has too little CPU, or collects garbage without end.

      - alert: RegistryNodeBehind
        expr: >-
          max by (job) (registry_raft_applied_index) - on (job) group_right () registry_raft_applied_index > 20000
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} entries behind the others"
          description: Further than the log is kept beyond a snapshot; the node will need a whole one.

      - alert: RegistryDiskSlow
        expr: max_over_time(registry_disk_slow_seconds[1m]) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.instance }} is slow
          description: See "A disk is slow or fails" in docs/runbooks.md.

      - alert: RegistryStorageRepairing
        expr: registry_storage_repairing == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has not finished repairing its log"
          description: See "A node repairs its storage" in docs/runbooks.md.

      - alert: RegistryStorageDamaged
        expr: registry_storage_repairs_total{kind!="torn_write"} > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} found damaged files when it started"
          description: Check its disk. See "A node repairs its storage" in docs/runbooks.md.

      - alert: RegistryCertificateExpires
        expr: registry_certificate_expires_seconds < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: The certificate or the CA of {{ $labels.instance }} expires within 14 days
          description: The log of the node names the certificate. See "Renew" in docs/security.md.

      - alert: RegistryConnectionsRunOut
        # Of three nodes, two must be able to take the clients of the third.
        expr: registry_port_connections / registry_port_capacity > 0.66
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Two thirds of the connections of {{ $labels.instance }} are taken
          description: See "Connections" in docs/sizing.md.

      - alert: RegistryStateDiverged
        expr: registry_agreement_diverged == 1
        labels: { severity: critical }
        annotations:
          summary: The state of {{ $labels.instance }} differs from that of the majority
          description: The node serves nobody. See "A node's state differs" in docs/runbooks.md before starting it again.

      - alert: RegistryStateNotCompared
        expr: changes(registry_agreement_agreed_index[10m]) == 0 and registry_raft_leader_known == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Nobody compares the state of {{ $labels.instance }} with that of the others
          description: Its peer port cannot be reached, or its agreement.interval-entries is another.

      - alert: RegistrySnapshotOld
        expr: registry_snapshot_age_seconds > 1800
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The newest snapshot of {{ $labels.instance }} is {{ $value | humanizeDuration }} old
          description: One is written every ten minutes at the latest. Without it the log grows, and starting takes longer.

      - alert: RegistryStormHold
        expr: max by (job) (registry_services_held) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} services lost more than half of their instances at once, and are held"
          description: They are still answered. Did the services go, or only the way between them and the registry?

      - alert: RegistryManyLapses
        expr: >-
          max by (job) (increase(registry_changes_total{reason="lapsed"}[5m])) > 5
          and max by (job) (increase(registry_changes_total{reason="lapsed"}[5m]))
          > 0.05 * max by (job) (registry_leases)
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanize }} leases lapsed within five minutes"
          description: More than one of twenty. The log of each node names them.

      - alert: RegistryWritesShed
        expr: sum by (job, instance, lane) (increase(registry_lane_shed_total[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} refused {{ $value | humanize }} writes of lane {{ $labels.lane }}"
          description: More is written than a majority of the disks takes, or nothing was committed for a while.

      - alert: RegistryRenewalsShed
        expr: >-
          sum by (job, instance) (increase(registry_renewals_shed_total[5m])) > 0
          or sum by (job, instance) (increase(registry_lane_shed_total{lane="renewal"}[5m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refused renewals"
          description: Their holders try other nodes. If all refuse, leases lapse whose holders are alive.

      - alert: RegistryReadsOld
        expr: registry_read_age_seconds > 10
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has confirmed nothing with a majority for {{ $value | humanizeDuration }}"
          description: It answers LOCAL reads alone, from what it had then.

      - alert: RegistryWatchesCut
        expr: sum by (job, instance) (increase(registry_watch_cut_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} ended {{ $value | humanize }} watches that took too little"
          description: They come back, and begin anew. Find the readers that cannot keep up.

      - alert: RegistryWatchLag
        expr: registry_watch_lag_revisions > 50000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A watch of {{ $labels.instance }} is {{ $value }} revisions behind
          description: It is cut when the history ends, which is 100,000 changes unless set otherwise.

      - alert: RegistryFailures
        expr: sum by (job, instance, door, operation) (increase(registry_requests_total{outcome=~"INTERNAL|500"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.operation }} failed on {{ $labels.instance }} in a way that nobody expected"
          description: The log of the node has the stack trace.

      - alert: RegistrySlowCalls
        expr: >-
          histogram_quantile(0.99, sum by (job, operation, le)
          (rate(registry_request_duration_seconds_bucket{door="grpc", operation=~"Discover|Register|Renew"}[5m]))) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: One of a hundred calls of {{ $labels.operation }} takes more than {{ $value | humanizeDuration }}
          description: Look at the disks of the nodes, their CPU, and the lanes.

      - alert: RegistryHeapFull
        expr: >-
          sum by (job, instance) (jvm_memory_used_bytes{job=~"registry.*", area="heap"})
          / sum by (job, instance) (jvm_memory_max_bytes{job=~"registry.*", area="heap"} > 0) > 0.95
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The heap of {{ $labels.instance }} is full
          description: Raise -Xmx before the node ends with exit code 3.

      - alert: RegistryBackupOverdue
        expr: registry_backup_age_seconds > 2 * registry_backup_interval_seconds
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no recent backup"
          description: Check that the node is ready and that backup.dir responds. The node logs each failed attempt.

      - alert: RegistryBackupFailed
        expr: increase(registry_backup_failures_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: A scheduled backup of {{ $labels.instance }} failed
          description: The log of the node has the reason. Check the permissions and the free space of backup.dir.

      - alert: RegistryVersionsDiffer
        expr: count by (job) (count by (job, version) (registry_node_version)) > 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The nodes run {{ $value }} versions
          description: Finish the upgrade.

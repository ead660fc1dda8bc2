# Alerts for registry nodes. Scrape each cluster as a separate job named "registry" or "registry-...".
# docs/reference/metrics.md describes the metrics. Severity "critical" needs attention now, and "warning" within the day.
groups:
  - name: registry
    rules:
      - alert: RegistryNoLeader
        # If no node of a cluster can be scraped, it has no role metrics, so also match on the current and former targets of each job.
        expr: >-
          sum by (job) (registry_raft_role{role="leader"}) == 0
          or 0 * count by (job) (up{job=~"registry.*"}) unless on (job) registry_raft_role{role="leader"}
          or 0 * count by (job) (last_over_time(registry_raft_voters[1d])) unless on (job) registry_raft_role{role="leader"}
          or absent(up{job=~"registry.*"}) unless on () registry_raft_role
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: The registry has no leader
          description: Writes fail and leases do not expire. Check that a majority of the nodes are up and can reach each other.

      - alert: RegistryNodeDown
        expr: up{job=~"registry.*"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: The process has exited or its HTTP port is unreachable. If it has exited, check its exit code.

      - alert: RegistryVoterMissing
        # Needs no target for the missing node: a Pending pod has none.
        expr: max by (job) (registry_raft_voters) - sum by (job) (registry_node_ready unless on (job, instance) registry_node_is_replica == 1) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} voting members are not ready or not scraped"
          description: Find them with "registryctl cluster status". On Kubernetes, look for Pending pods.

      - alert: RegistryMemberStalled
        # Members that are down or not ready are stalled too, but have their own alerts.
        expr: >-
          max by (job) (registry_raft_stalled_members)
          > clamp_min(max by (job) (registry_raft_voters) - sum by (job) (registry_node_ready unless on (job, instance) registry_node_is_replica == 1), 0)
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A member is ready but acknowledges no log entries, so it adds nothing to the quorum
          description: Find it with "registryctl status". See "A member acknowledges no entries" in docs/operations/runbooks.md.

      - alert: RegistryNoSpareNode
        # A single node is exempt.
        expr: >-
          sum by (job) (registry_node_ready unless on (job, instance) registry_node_is_replica == 1)
          <= floor((max by (job) (registry_raft_voters) > 1) / 2) + 1
          or max by (job) (registry_raft_voters) - max by (job) (registry_raft_stalled_members)
          <= floor((max by (job) (registry_raft_voters) > 1) / 2) + 1
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: Only {{ $value }} nodes are healthy, so the cluster cannot tolerate another failure
          description: Restore the nodes that are not ready or acknowledge no log entries.

      - alert: RegistryNodeNotReady
        expr: registry_node_ready == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is running but not ready"
          description: The node's /readyz endpoint reports the reason.

      - alert: RegistryReplicaNotReady
        # Uses the voters' metrics, so the replicas need not be scraped. Voters forget a killed replica after five minutes.
        expr: max by (job, replica_id) (registry_replica_ready) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.replica_id }} is not ready or has stopped reporting"
          description: See "A read replica fails or lags" in docs/operations/runbooks.md.

      - alert: RegistryReplicaLag
        # A voter keeps the last lag of a replica that has stopped reporting to it. Data is normally up to a second old.
        expr: >-
          count by (job, replica_id) (
            (registry_replica_lag_entries > 1000 or registry_replica_age_seconds > 3) and registry_replica_ready == 1)
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.replica_id }} is more than 1,000 log entries or 3 s behind the voters"
          description: See "A read replica fails or lags" in docs/operations/runbooks.md.

      - alert: RegistryTooFewReplicas
        # Only the leader's count suspends lease expiry.
        expr: >-
          min by (job) (
            (registry_replicas_ready < registry_replicas_min_ready) and on (job, instance) registry_raft_role{role="leader"} == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Only {{ $value }} read replicas are ready, which is fewer than replicas.min-ready
          description: Clients may be unable to renew their leases. See "A read replica fails or lags" in docs/operations/runbooks.md.

      - alert: RegistryElections
        expr: max by (job) (changes(registry_raft_term[10m]) unless on (job, instance) registry_node_is_replica == 1) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} leader elections in ten minutes"
          description: Check for a slow network, a slow disk, or a leader that is short of CPU.

      - alert: RegistryTimeStandsStill
        expr: max by (job) (delta(registry_state_time_seconds[2m]) unless on (job, instance) registry_node_is_replica == 1) < 60
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Registry time is barely advancing
          description: There is no stable leader, no entries are being committed, or a node is overloaded. Lease expiry is delayed meanwhile.

      - alert: RegistryApplyLag
        expr: registry_raft_apply_lag > 1000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} log entries committed but not yet applied"
          description: The node is short of CPU or spends too much time in garbage collection.

      - alert: RegistryNodeBehind
        expr: >-
          max by (job) (registry_raft_applied_index) - on (job) group_right () registry_raft_applied_index > 20000
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} log entries behind the most advanced node"
          description: The lag exceeds the log retained after a snapshot, so the node will need a full snapshot to catch up.

      - alert: RegistryDiskSlow
        expr: max_over_time(registry_disk_slow_seconds[1m]) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.instance }} is slow
          description: See "A disk is slow or fails" in docs/operations/runbooks.md.

      - alert: RegistryWrongDataDirectory
        expr: registry_cluster_rejected_nodes > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} rejects a node that runs on a superseded, copied or foreign data directory"
          description: See "A node runs on the wrong data directory" in docs/operations/runbooks.md.

      - alert: RegistryStorageRepairing
        expr: registry_storage_repairing == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has not finished repairing its log"
          description: See "A node repairs its storage" in docs/operations/runbooks.md.

      - alert: RegistryStorageDamaged
        expr: registry_storage_repairs_total{kind!="torn_write"} > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} found damaged files when it started"
          description: Check its disk. See "A node repairs its storage" in docs/operations/runbooks.md.

      - alert: RegistryCertificateExpires
        expr: registry_certificate_expires_seconds < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: The certificate or the CA of {{ $labels.instance }} expires within 14 days
          description: The log of the node names the certificate. See "Renew" in docs/operations/security.md.

      - alert: RegistryConnectionsRunOut
        # In a three-node cluster, two nodes must have capacity for the clients of the third.
        expr: registry_port_connections / registry_port_capacity > 0.66
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is using more than two thirds of its connection limit"
          description: See "Connections" in docs/operations/sizing.md.

      - alert: RegistryStateDiverged
        expr: registry_agreement_diverged == 1
        labels: { severity: critical }
        annotations:
          summary: The state of {{ $labels.instance }} has diverged from the majority
          description: The node has stopped serving clients. See "A node's state differs" in docs/operations/runbooks.md before restarting it.

      - alert: RegistryStateNotCompared
        expr: changes(registry_agreement_agreed_index[10m]) == 0 and registry_raft_leader_known == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The state of {{ $labels.instance }} has not passed a consistency check recently
          description: Its peer port is unreachable, or its agreement.interval-entries differs from that of the other nodes.

      - alert: RegistrySnapshotOld
        expr: registry_snapshot_age_seconds > 1800
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The latest snapshot of {{ $labels.instance }} is {{ $value | humanizeDuration }} old
          description: A snapshot is expected at least every ten minutes. Without one the log grows and restarts take longer.

      - alert: RegistryLastInstanceGone
        # Has no delay, because a deployment leaves no failed instance. A node that is not ready may be stale.
        expr: >-
          max by (job, service_namespace, service_name) (
            registry_service_instances{health="healthy"} == 0
            and ignoring (health, cause) (
              registry_service_instances{health="unhealthy"} or registry_service_unavailable{cause=~"crashed|removed"})
            and on (job, instance) registry_node_ready == 1)
          and on (job, service_namespace, service_name) max_over_time(registry_service_in_use[1h])
        labels: { severity: critical }
        annotations:
          summary: "The last instance of {{ $labels.service_namespace }}/{{ $labels.service_name }} has failed, and the service has consumers"
          description: "To see why, run: registryctl history {{ $labels.service_name }} --ns {{ $labels.service_namespace }}"

      - alert: RegistryServiceUnavailable
        # Covers what may be a restart. Drops the cause, so that the alert continues when the last instance is removed.
        # Ignores a service in maintenance, unless it has also lost an instance.
        expr: >-
          max by (job, service_namespace, service_name) (
            (registry_service_unavailable or registry_service_instances{health="healthy"} == 0 and ignoring (health) registry_service_in_use)
            and on (job, instance) registry_node_ready == 1
            unless ignoring (health, cause) (
              registry_service_unavailable{cause="maintenance"} unless ignoring (health, cause) registry_service_instances{health="lost"}))
          unless on (job, service_namespace, service_name) ALERTS{alertname="RegistryLastInstanceGone"}
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.service_namespace }}/{{ $labels.service_name }} has no healthy instance"
          description: "To see why, run: registryctl history {{ $labels.service_name }} --ns {{ $labels.service_namespace }}"

      - alert: RegistryFewerThanHalfLeft
        # Instances that start, drain or deregister do not count, so neither deployments nor scaling raise it.
        expr: >-
          min by (job, service_namespace, service_name) (
            (registry_service_instances{health="healthy"} > 0)
            / ignoring (health) sum without (health) (registry_service_instances{health=~"healthy|unhealthy|lost"})
            and on (job, instance) registry_node_ready == 1) < 0.5
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Only {{ $value | humanizePercentage }} of the instances of {{ $labels.service_namespace }}/{{ $labels.service_name }} are left"
          description: "To see why, run: registryctl history {{ $labels.service_name }} --ns {{ $labels.service_namespace }}"

      - alert: RegistryUnnamedServicesUnavailable
        expr: >-
          max by (job) (
            (sum by (job, instance) (registry_services_unavailable{cause!="maintenance"})
              - sum by (job, instance) (registry_service_unavailable{cause!="maintenance"} or 0 * registry_node_ready))
            and on (job, instance) registry_node_ready == 1) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} services that the metrics do not name have no healthy instance"
          description: Prometheus lacks the discover permission on them, or more than 2,000 services are unavailable.

      - alert: RegistryShareExceeded
        expr: >-
          max by (job, service_namespace, service_name) (
            registry_service_share_exceeded and on (job, instance) registry_node_ready == 1)
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: A canary of {{ $labels.service_namespace }}/{{ $labels.service_name }} gets far more calls than its share
          description: See "A canary gets too many calls" in docs/operations/runbooks.md.

      - alert: RegistryUnnamedSharesExceeded
        expr: >-
          max by (job) (
            (sum by (job, instance) (registry_services_share_exceeded)
              - sum by (job, instance) (registry_service_share_exceeded or 0 * registry_node_ready))
            and on (job, instance) registry_node_ready == 1) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: In {{ $value }} services that the metrics do not name, a canary gets far more calls than its share
          description: The Overview of the web UI names them. See "A canary gets too many calls" in docs/operations/runbooks.md.

      - alert: RegistryStormHold
        expr: max by (job) (registry_services_held) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} services are in self-preservation after more than half of their leases expired at once"
          description: Their expired instances get calls only if none is live. See "Many leases expire at once" in docs/operations/runbooks.md.

      - alert: RegistrySelfPreservationEnding
        expr: min by (job) (registry_self_preservation_remaining_seconds < 180)
        labels: { severity: warning }
        annotations:
          summary: Self-preservation of a service ends in less than three minutes
          description: Extend it if the instances are still running. See "Many leases expire at once" in docs/operations/runbooks.md.

      - alert: RegistryManyLapses
        expr: >-
          max by (job) (increase(registry_lease_expiries_total[5m])) > 5
          and max by (job) (increase(registry_lease_expiries_total[5m])) > 0.05 * max by (job) (registry_leases)
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanize }} leases expired in five minutes"
          description: More than 5% of all leases expired. See "Many leases expire at once" in docs/operations/runbooks.md.

      - alert: RegistryWritesShed
        expr: sum by (job, instance, lane) (increase(registry_lane_shed_total[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} rejected {{ $value | humanize }} writes because its {{ $labels.lane }} write queue was full"
          description: The write rate exceeds what a majority of the disks can sustain, or commits were stalled.

      - alert: RegistryRenewalsShed
        expr: >-
          sum by (job, instance) (increase(registry_renewals_shed_total[5m])) > 0
          or sum by (job, instance) (increase(registry_lane_shed_total{lane="renewal"}[5m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} rejected lease renewals because too many were pending"
          description: Clients retry on other nodes. If all nodes reject renewals, the leases of healthy instances expire.

      - alert: RegistryHealthChecksLate
        expr: rate(registry_check_probes_late_total[2m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} runs health checks late"
          description: Failures and recoveries are noticed late. See "Health checks run late" in docs/operations/runbooks.md.

      - alert: RegistryReadsOld
        expr: registry_read_age_seconds > 10
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not completed a read barrier for {{ $value | humanizeDuration }}"
          description: The node has not reached a majority in that time. It serves only LOCAL reads, which may be that stale.

      - alert: RegistryWatchesCut
        expr: sum by (job, instance) (increase(registry_watch_cut_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cancelled {{ $value | humanize }} watches because their clients read too slowly"
          description: The clients reconnect and resync. Find the clients that cannot keep up.

      - alert: RegistryWatchLag
        expr: registry_watch_lag_revisions > 50000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The slowest watch on {{ $labels.instance }} is {{ $value }} revisions behind
          description: The watch is cancelled if it falls behind the retained history, which is 100,000 changes by default.

      - alert: RegistryFailures
        expr: sum by (job, instance, door, operation) (increase(registry_requests_total{outcome=~"INTERNAL|500"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.operation }} failed with an internal error on {{ $labels.instance }}"
          description: The log of the node has the stack trace.

      - alert: RegistrySlowCalls
        expr: >-
          histogram_quantile(0.99, sum by (job, operation, le)
          (rate(registry_request_duration_seconds_bucket{door="grpc", operation=~"Discover|Register|Renew"}[5m]))) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The p99 latency of {{ $labels.operation }} is {{ $value | humanizeDuration }}
          description: Check the disk latency, CPU usage and write queues of the nodes.

      - alert: RegistryHeapFull
        expr: >-
          sum by (job, instance) (jvm_memory_used_bytes{job=~"registry.*", area="heap"})
          / sum by (job, instance) (jvm_memory_max_bytes{job=~"registry.*", area="heap"} > 0) > 0.95
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The heap of {{ $labels.instance }} is more than 95% full
          description: Raise -Xmx before the node runs out of memory and exits with code 3.

      - alert: RegistryDataNearlyFull
        expr: max by (job) (registry_data_size_bytes / (registry_data_max_size_bytes > 0)) > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The registry's data takes {{ $value | humanizePercentage }} of its limit
          description: At the limit, new instances are rejected. Find the largest users with `registryctl quota list`, or raise the heap of every node.

      - alert: RegistryNamespaceQuotaNearlyFull
        expr: max by (job, quota_namespace, resource) (registry_namespace_quota_used / registry_namespace_quota_limit) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Namespace {{ $labels.quota_namespace }} uses {{ $value | humanizePercentage }} of its quota of {{ $labels.resource }}
          description: At the quota, new instances of the namespace are rejected. Remove some, or raise it with `registryctl quota set`.

      - alert: RegistryKeyValueStoreNearlyFull
        expr: >-
          max by (job) (registry_kv_size_bytes / (registry_kv_max_size_bytes > 0)) > 0.9
          or max by (job) (registry_kv_keys / (registry_kv_max_keys > 0)) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The key-value store is {{ $value | humanizePercentage }} full
          description: Writes beyond a limit are rejected. Delete keys, or raise kv.max-size or kv.max-keys on every node.

      - alert: RegistryMirrorStale
        # One alert for each link, however many nodes and namespaces are affected.
        expr: count by (job, remote) (max by (job, remote, instance) (registry_mirror_stale) == 1)
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: A mirror of the cluster {{ $labels.remote }} is stale or not synchronized on {{ $value }} nodes
          description: Callers may get outdated instances of that cluster. "registryctl federation status" shows the cause.

      - alert: RegistryMirrorsNearlyFull
        expr: max by (job) (registry_federation_limit_usage) > 0.9 < 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The mirrors use {{ $value | humanizePercentage }} of an instance limit
          description: At the limit, a mirror stops following its remote. Raise the remote's limit or federation.max-instances.

      - alert: RegistryMirrorsFull
        expr: max by (job) (registry_federation_limit_usage) >= 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A mirror has reached a limit
          description: It cannot import more instances. "registryctl federation status" names the limit that stopped it.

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
          summary: The nodes run {{ $value }} different versions
          description: Complete the rolling upgrade.

      - alert: RegistryUpgradeNotFinalized
        # An upgrade finalizes by itself after a day, unless nodes restart, a replica is older, or the backup fails.
        expr: min by (job) (registry_feature_level_supported) > max by (job) (registry_feature_level)
        for: 2d
        labels: { severity: warning }
        annotations:
          summary: The nodes have supported feature level {{ $value }} for two days, but the cluster does not use it
          description: Its features are disabled. Run "registryctl upgrade finalize", which names any obstacle.

package io.serviceregistry.node.metrics;

/**
 * The name, type and help text of every metric of a node. {@code docs/reference/metrics.md} is generated from the constants. There, a
 * constant's comment continues its help text, and the part after "Labels:" fills a column.
 */
public enum MetricDefinition {
    /** The version includes the commit. Labels: {@code version}. */
    VERSION("registry_node_version", "Always 1; the label is the version of this node"),
    /** Matches {@code /readyz}. */
    READY("registry_node_ready", "1 if the node has recently completed a read barrier, 0 otherwise"),

    /** See docs/operations/upgrade.md#feature-levels. */
    FEATURE_LEVEL("registry_feature_level", "Feature level of the replicated state"),
    FEATURE_LEVEL_SUPPORTED("registry_feature_level_supported", "Highest feature level that the node supports"),

    /** Labels: {@code role} (leader, follower, candidate, not_serving). */
    RAFT_ROLE("registry_raft_role", "1 for the node's current Raft role, 0 for the others"),
    RAFT_TERM("registry_raft_term", "Current Raft term"),
    RAFT_LEADER_KNOWN("registry_raft_leader_known", "1 if the node has a leader, 0 otherwise"),
    RAFT_VOTERS("registry_raft_voters", "Voting members of the cluster, including those that are down"),
    RAFT_STALLED_MEMBERS(
            "registry_raft_stalled_members",
            "On the leader, the voters that have acknowledged no log entry for 5 s, including those that are down"),
    RAFT_STREAM_REPLACEMENTS(
            "registry_raft_stream_replacements_total",
            "Append streams that were replaced because the follower responded only to heartbeats"),
    RAFT_COMMIT_INDEX("registry_raft_commit_index", "Highest log index known to be committed"),
    RAFT_APPLIED_INDEX("registry_raft_applied_index", "Highest log index applied"),
    RAFT_APPLY_LAG("registry_raft_apply_lag", "Log entries committed but not yet applied"),

    REVISION("registry_state_revision", "Current revision of the catalog"),
    REGISTRY_TIME(
            "registry_state_time_seconds",
            "Replicated registry time; paused without a leader, and while expiry is suspended"),
    INSTANCES("registry_instances", "Registered instances in any status"),
    /** See docs/guides/web-ui.md#instance-counts. Labels: {@code health} (healthy, held, unhealthy). */
    INSTANCES_BY_HEALTH("registry_instances_by_health", "Registered instances by health"),
    /** Both instances and sessions have leases. */
    LEASES("registry_leases", "Leases, including expired ones not yet removed"),
    SESSIONS("registry_sessions", "Open sessions"),
    LOCK_CLAIMS("registry_lock_claims", "Holders and waiters of all locks"),
    DATA_BYTES("registry_data_size_bytes", "Estimated heap of all stored data"),
    DATA_BYTES_LIMIT("registry_data_max_size_bytes", "Limit on the stored data"),
    /** Labels: {@code quota_namespace}, {@code resource} (instances, bytes). */
    NAMESPACE_QUOTA_USED(
            "registry_namespace_quota_used", "Instances or bytes that count against the quota of a namespace"),
    /** Labels: {@code quota_namespace}, {@code resource} (instances, bytes). */
    NAMESPACE_QUOTA_LIMIT("registry_namespace_quota_limit", "Instances or bytes that the quota of a namespace allows"),
    KV_KEYS("registry_kv_keys", "Keys in the key-value store"),
    KV_KEYS_LIMIT("registry_kv_max_keys", "Maximum number of keys"),
    KV_BYTES("registry_kv_size_bytes", "Size of all keys and values"),
    KV_BYTES_LIMIT("registry_kv_max_size_bytes", "Maximum size of all keys and values"),
    LONG_POLLS("registry_long_polls", "Requests that wait on this node for a lock, session or key"),
    LONG_POLL_WAKEUPS(
            "registry_long_poll_wakeups_total", "Requests for a lock, session or key that a change has woken"),
    SERVICES("registry_services", "Services with at least one instance"),
    /**
     * See docs/operations/incidents.md#write-your-own-alert. Labels: {@code health} (healthy, starting, draining, unhealthy, lost),
     * {@code service_namespace}, {@code service_name}.
     */
    SERVICE_INSTANCES("registry_service_instances", "Instances of a service by health"),
    /** Prometheus does not count as a client. Labels: {@code service_namespace}, {@code service_name}. */
    SERVICE_IN_USE(
            "registry_service_in_use",
            "1 if a client of this node watches the service by name, or has looked it up in the last minute"),
    SERVICES_HELD("registry_services_held", "Services in self-preservation"),
    /** NaN if no service is in self-preservation. */
    SELF_PRESERVATION_REMAINING(
            "registry_self_preservation_remaining_seconds",
            "Shortest time that a service has left in self-preservation"),
    /** See docs/reference/lost-instances.md. */
    INSTANCES_LOST(
            "registry_instances_lost", "Instances lost in the last hour that have neither returned nor been replaced"),
    /**
     * See docs/operations/incidents.md#alert-on-a-service-without-a-healthy-instance. Labels: {@code cause} (crashed, unhealthy, removed,
     * drained, maintenance).
     */
    SERVICES_UNAVAILABLE("registry_services_unavailable", "Services without a healthy instance"),
    /** Labels: {@code cause}, {@code service_namespace}, {@code service_name}. */
    SERVICE_UNAVAILABLE("registry_service_unavailable", "1 for a service without a healthy instance"),
    /** See docs/operations/runbooks.md#a-canary-gets-too-many-calls. */
    SERVICES_SHARE_EXCEEDED(
            "registry_services_share_exceeded", "Services in which a group gets far more calls than its share"),
    /** Labels: {@code service_namespace}, {@code service_name}. */
    SERVICE_SHARE_EXCEEDED(
            "registry_service_share_exceeded", "1 for a service in which a group gets far more calls than its share"),

    AGREED_INDEX("registry_agreement_agreed_index", "Last log index at which the state passed the consistency check"),
    COMPARED_INDEX("registry_agreement_compared_index", "Last log index at which state digests were compared"),
    /** See docs/operations/runbooks.md#a-nodes-state-differs. */
    DIVERGED("registry_agreement_diverged", "1 if the node's state has diverged, 0 otherwise"),

    /** See docs/operations/security.md#renew. */
    CERTIFICATE_EXPIRES(
            "registry_certificate_expires_seconds",
            "Time until the node's certificate or its CA expires; NaN without TLS"),
    TLS_FAILURES("registry_tls_failures_total", "Failed TLS handshakes and rejected plaintext connections"),
    TLS_PLAINTEXT(
            "registry_tls_plaintext_connections_total",
            "Plaintext connections accepted while tls.mode allows both TLS and plaintext"),
    /** Labels: {@code port} (clients, peer, raft). */
    PORT_CONNECTIONS("registry_port_connections", "Open connections, by port"),
    /** Labels: {@code port}. */
    PORT_CAPACITY("registry_port_capacity", "Maximum number of connections, by port"),
    /** See docs/operations/sizing.md#ports. Labels: {@code port}, {@code limit}. */
    PORT_REFUSALS("registry_port_refusals_total", "Connections and requests rejected by a port limit"),
    PORT_HANDSHAKES_QUEUED("registry_port_handshakes_queued", "Client connections that wait for their handshake"),
    PORT_OVERLOADED("registry_port_overloaded", "1 if this node is behind with its client connections, 0 otherwise"),
    ACCESS_CLOSED("registry_access_closed", "1 if access control is enforced, 0 otherwise"),
    ANONYMOUS_CALLS("registry_anonymous_calls_total", "Requests without a token or client certificate"),
    LOG_DROPPED(
            "registry_log_dropped_lines_total", "Log lines dropped because the node's output was not read fast enough"),
    AUDIT_LOST("registry_audit_lost_lines_total", "Audit log lines that could not be written"),

    IS_REPLICA("registry_node_is_replica", "1 if this node is a read replica, 0 if it is a voter"),
    REPLICAS_READY("registry_replicas_ready", "Ready replicas that report to this voter"),
    REPLICAS_MIN_READY("registry_replicas_min_ready", "The setting replicas.min-ready"),
    /** Every voter reports the metrics {@code registry_replica_*} for each replica in its status. Labels: {@code replica_id}. */
    REPLICA_READY("registry_replica_ready", "1 if a replica is ready, 0 if it is not or has stopped reporting"),
    /** Labels: {@code replica_id}. */
    REPLICA_LAG("registry_replica_lag_entries", "Log entries by which a replica is behind this voter"),
    /** NaN if unknown. Labels: {@code replica_id}. */
    REPLICA_AGE("registry_replica_age_seconds", "Upper bound on the age of a replica's data"),
    /** Labels: {@code replica_id}. */
    REPLICA_CONNECTIONS("registry_replica_connections", "Client connections of a replica"),

    /** See docs/operations/runbooks.md#a-node-runs-on-the-wrong-data-directory. */
    REJECTED_NODES(
            "registry_cluster_rejected_nodes", "Running nodes that are rejected because of their data directory"),
    /** See docs/operations/runbooks.md#a-node-repairs-its-storage. */
    STORAGE_REPAIRING("registry_storage_repairing", "1 while the node restores a damaged log from the leader"),
    /** Labels: {@code kind} (torn_write, log, metadata). */
    STORAGE_REPAIRS("registry_storage_repairs_total", "Repairs of the data directory at startup"),
    /** See docs/operations/runbooks.md#a-disk-is-slow-or-fails. */
    DISK_SLOW("registry_disk_slow_seconds", "Time since the disk became slow; 0 if it is not slow"),
    SNAPSHOT_INDEX("registry_snapshot_index", "Log index of the latest durable snapshot; 0 if none"),
    SNAPSHOT_AGE(
            "registry_snapshot_age_seconds",
            "Registry time since the latest durable snapshot; the total registry time if none"),
    SNAPSHOT_DURATION("registry_snapshot_duration_seconds", "Time taken to write the last snapshot; 0 if none"),

    /** The backup metrics exist only if scheduled backups are enabled; see docs/operations/backup.md#scheduled-backups. */
    BACKUP_AGE("registry_backup_age_seconds", "Age of the last verified scheduled backup; +Inf if none"),
    BACKUP_INTERVAL("registry_backup_interval_seconds", "Configured time between scheduled backups"),
    BACKUP_FAILURES("registry_backup_failures_total", "Failures to write a scheduled backup or delete an old one"),
    /**
     * The queue {@code leave} holds deregistrations, draining and operator commands, and {@code read} the log entries that linearizable
     * reads need. Labels: {@code lane} (renewal, leave, read, registration, key_value).
     */
    LANE_DEPTH("registry_lane_depth", "Pending writes, by write queue"),
    /**
     * Includes key writes above their rate limit. Under overload, the node rejects {@code key_value} first and {@code renewal} last; see
     * docs/operations/sizing.md#limits. Labels: {@code lane}.
     */
    LANE_SHED("registry_lane_shed_total", "Writes rejected because their write queue was full"),
    /** Even an idle leader proposes at least one entry per second, to advance the registry time. */
    ENTRIES_PROPOSED("registry_entries_proposed_total", "Log entries that this node proposed as leader"),
    COMMANDS_PROPOSED("registry_commands_proposed_total", "Commands that this node proposed as leader"),
    /**
     * All nodes apply the same changes, so query one node. Changes that are replayed at startup are counted again. Labels: {@code reason}
     * (registered, replaced, updated, lapsed, recovered, deregistered, expired, overridden, held).
     */
    CHANGES("registry_changes_total", "Instance changes that this node applied, by reason"),
    /**
     * Unlike the change reason lapsed, this includes instances without a removal delay, such as those of Eureka. Query one node. Expiries
     * that are replayed at startup are counted again.
     */
    LEASE_EXPIRIES("registry_lease_expiries_total", "Expiries of instance leases that this node applied"),

    RENEWALS("registry_renewals_total", "Lease renewals that this node accepted"),
    /** See docs/concepts/guarantees.md#leases-never-expire-early. */
    EXPIRY_SUSPENDED(
            "registry_expiry_suspended_seconds_total",
            "Time for which this node, as the leader, suspended lease expiry"),
    RENEWAL_BATCHES("registry_renewal_batches_total", "Batches of lease renewals that this node submitted"),
    RENEWALS_SHED("registry_renewals_shed_total", "Lease renewals rejected because too many were pending"),

    /** Labels: {@code status}. */
    CHECKS("registry_checks", "Health checks of all instances, by status"),
    CHECKS_OWNED("registry_checks_owned", "Health checks that this node runs"),
    CHECK_PROBES("registry_check_probes_total", "Health check probes that this node started"),
    CHECK_PROBE_LIMIT("registry_check_probe_limit", "Maximum number of concurrent health check probes"),
    CHECK_PROBES_QUEUED("registry_check_probes_queued", "Health check probes that are waiting for a slot"),
    CHECK_PROBES_LATE("registry_check_probes_late_total", "Health check probes that started late or were skipped"),
    /** Labels: {@code outcome} (confirmed, overruled, unanswered). */
    CHECK_OPINIONS(
            "registry_check_opinions_total",
            "Critical check results sent to a second node for confirmation, by outcome"),

    /** The start of a watch counts as a read. Labels: {@code consistency} (linearizable, at_least, local). */
    READS("registry_reads_total", "Reads, by requested consistency"),
    /** A read barrier is the leader's confirmation with a quorum that precedes a linearizable read. */
    READS_WAITING("registry_reads_waiting", "Reads waiting for a read barrier or a revision"),
    /** Concurrent reads share a barrier. */
    READ_BARRIERS("registry_read_barriers_total", "Read barriers that a majority confirmed"),
    /** Rises quickly while there is no leader. */
    READ_BARRIER_DOUBTS("registry_read_barrier_doubts_total", "Read barrier attempts that had to be retried"),
    READ_AGE(
            "registry_read_age_seconds",
            "Maximum staleness of local reads: time since the last read barrier; NaN before the first"),

    /** See docs/operations/sizing.md#response-memory. */
    RESPONSE_MEMORY("registry_response_memory_bytes", "Memory used by responses that are being built or are unread"),
    RESPONSES_WAITING("registry_responses_waiting", "Calls that wait for response memory"),
    RESPONSE_DISCONNECTS("registry_response_disconnects_total", "Slow readers disconnected to free response memory"),
    WATCH_STREAMS("registry_watch_streams", "Open watch streams"),
    /** A watch of a mirror counts the remote's revisions. */
    WATCH_LAG("registry_watch_lag_revisions", "Revisions that the slowest watch is behind"),
    WATCH_RESPONSES("registry_watch_responses_total", "Responses sent to watches"),
    WATCH_CUT("registry_watch_cut_total", "Watches cancelled because the client read too slowly"),
    /** Labels: {@code reason} (history_gone, state_replaced, other_cluster, failover). */
    WATCH_RESYNCS("registry_watch_resyncs_total", "Watches that were resynced with a full snapshot, by reason"),

    /** They also count as watch streams. The xDS metrics exist only if {@code xds.enabled} is set. */
    XDS_STREAMS("registry_xds_streams", "Open xDS streams"),
    /** The limit is {@code xds.max-push-size-per-second}. */
    XDS_PENDING("registry_xds_pending_responses", "xDS responses that wait for the rate limit"),
    XDS_RESPONSES("registry_xds_responses_total", "Responses sent to xDS clients"),
    XDS_BYTES("registry_xds_sent_bytes_total", "Size of the responses sent to xDS clients"),
    /** The log has the client's reason. */
    XDS_NACKS("registry_xds_nacks_total", "Responses that an xDS client rejected"),
    /**
     * An instance is counted each time the endpoint list of its service is built. See docs/internals/xds.md#omissions. Labels:
     * {@code reason} (invalid_name, denied_name, not_mirrored, not_synchronized, too_many_services, no_endpoint, no_ip_address, needs_tls,
     * duplicate_address, too_many_instances).
     */
    XDS_OMISSIONS("registry_xds_omissions_total", "Names and instances omitted from xDS responses, by reason"),

    /**
     * NaN if unknown, as after a restart. The mirror metrics exist only while the mirror does. Labels: {@code remote}, {@code namespace}.
     */
    MIRROR_AGE("registry_mirror_age_seconds", "Upper bound on the age of a mirror, by remote and namespace"),
    /** A mirror is stale if its age is unknown or above {@code federation.stale-after}. Labels: {@code remote}, {@code namespace}. */
    MIRROR_STALE("registry_mirror_stale", "1 if a mirror is stale or has never been synchronized"),
    /** Labels: {@code remote}, {@code namespace}. */
    MIRROR_INSTANCES("registry_mirror_instances", "Instances in a mirror"),
    /** Labels: {@code remote}, {@code namespace}. */
    MIRROR_CONNECTED("registry_mirror_connected", "1 if a mirror follows a node of its remote"),
    /** A link that resumes needs none. Labels: {@code remote}, {@code namespace}. */
    MIRROR_SNAPSHOTS("registry_mirror_snapshots_total", "Complete snapshots that a mirror has received"),
    /** Covers {@code federation.max-instances} and each remote's limit. It is 1 while any limit, even one in bytes, stops a mirror. */
    FEDERATION_LIMIT_USAGE("registry_federation_limit_usage", "Highest used fraction of a limit on mirrored instances"),

    /**
     * The operation is the gRPC method, the HTTP method and route, or the DNS record type. The outcome is {@code OK}, {@code CANCELLED}, the
     * error reason or status of a gRPC call, the status code of an HTTP request, or the result of a DNS query.
     * Labels: {@code door} (grpc, http, dns), {@code operation}, {@code outcome}.
     */
    REQUESTS("registry_requests_total", "Completed requests, by protocol (door), operation and outcome"),
    /**
     * Excludes the long polls {@code AcquireLock}, {@code WatchLock} and {@code WatchKeys}. The series with the suffix {@code _max} is the
     * duration of the slowest request in the last few minutes. Labels: {@code door}, {@code operation}.
     */
    REQUEST_TIME(
            "registry_request_duration_seconds",
            Kind.TIMER,
            "Duration of non-streaming requests, by protocol (door) and operation");

    /** The type of a metric. */
    public enum Kind {
        /** A value that can go up and down. */
        GAUGE(""),
        /** A gauge whose unit is seconds. */
        SECONDS("_seconds"),
        /** A count since the start of the process, which only increases. */
        COUNTER("_total"),
        /** A histogram of durations. */
        TIMER("_seconds");

        private final String suffix;

        Kind(String suffix) {
            this.suffix = suffix;
        }
    }

    private final String meter;
    private final Kind kind;
    private final String description;

    /** Declares a counter or a gauge, depending on the suffix of its Prometheus name. */
    MetricDefinition(String name, String help) {
        this(
                name,
                name.endsWith("_total") ? Kind.COUNTER : name.endsWith("_seconds") ? Kind.SECONDS : Kind.GAUGE,
                help);
    }

    MetricDefinition(String name, Kind kind, String description) {
        this.meter = name.substring(0, name.length() - kind.suffix.length()).replace('_', '.');
        this.kind = kind;
        this.description = description;
    }

    /** Returns the Micrometer meter name. */
    String meter() {
        return meter;
    }

    Kind kind() {
        return kind;
    }

    String description() {
        return description;
    }

    /** Returns the Prometheus metric name. The series of a timer add suffixes such as {@code _count} and {@code _sum}. */
    public String exposedName() {
        return meter.replace('.', '_') + kind.suffix;
    }
}

package io.serviceregistry.node.metrics;

/** The name, type and help text of every metric of a node. {@code docs/reference/metrics.md} documents them. */
public enum MetricDefinition {
    VERSION("registry.node.version", Kind.GAUGE, "Always 1; the label is the version of this node"),
    READY("registry.node.ready", Kind.GAUGE, "1 if the node has caught up and has a leader, 0 otherwise"),

    FEATURE_LEVEL("registry.feature.level", Kind.GAUGE, "Feature level of the replicated state"),
    FEATURE_LEVEL_SUPPORTED(
            "registry.feature.level.supported", Kind.GAUGE, "Highest feature level that the node supports"),

    RAFT_ROLE("registry.raft.role", Kind.GAUGE, "1 for the node's current Raft role, 0 for the others"),
    RAFT_TERM("registry.raft.term", Kind.GAUGE, "Current Raft term"),
    RAFT_LEADER_KNOWN("registry.raft.leader.known", Kind.GAUGE, "1 if the node has a leader, 0 otherwise"),
    RAFT_COMMIT_INDEX("registry.raft.commit.index", Kind.GAUGE, "Highest log index known to be committed"),
    RAFT_APPLIED_INDEX("registry.raft.applied.index", Kind.GAUGE, "Highest log index applied"),
    RAFT_APPLY_LAG("registry.raft.apply.lag", Kind.GAUGE, "Log entries committed but not yet applied"),

    REVISION("registry.state.revision", Kind.GAUGE, "Current revision of the catalog"),
    REGISTRY_TIME("registry.state.time", Kind.SECONDS, "Replicated registry time; paused without a leader"),
    INSTANCES("registry.instances", Kind.GAUGE, "Registered instances in any status"),
    LEASES("registry.leases", Kind.GAUGE, "Leases, including expired ones not yet removed"),
    SESSIONS("registry.sessions", Kind.GAUGE, "Open sessions"),
    LOCK_CLAIMS("registry.lock.claims", Kind.GAUGE, "Holders and waiters of all locks"),
    KV_KEYS("registry.kv.keys", Kind.GAUGE, "Keys in the key-value store"),
    KV_KEYS_LIMIT("registry.kv.max.keys", Kind.GAUGE, "Maximum number of keys"),
    KV_BYTES("registry.kv.size.bytes", Kind.GAUGE, "Size of all keys and values"),
    KV_BYTES_LIMIT("registry.kv.max.size.bytes", Kind.GAUGE, "Maximum size of all keys and values"),
    LONG_POLLS("registry.long.polls", Kind.GAUGE, "Requests that wait on this node for a lock, session or key"),
    LONG_POLL_WAKEUPS(
            "registry.long.poll.wakeups", Kind.COUNTER, "Requests for a lock, session or key that a change has woken"),
    SERVICES("registry.services", Kind.GAUGE, "Services with at least one instance"),
    SERVICES_HELD("registry.services.held", Kind.GAUGE, "Services in self-preservation"),
    SERVICES_UNAVAILABLE("registry.services.unavailable", Kind.GAUGE, "Services without a healthy instance"),
    SERVICE_UNAVAILABLE("registry.service.unavailable", Kind.GAUGE, "1 for a service without a healthy instance"),

    AGREED_INDEX(
            "registry.agreement.agreed.index",
            Kind.GAUGE,
            "Last log index at which the state passed the consistency check"),
    COMPARED_INDEX(
            "registry.agreement.compared.index", Kind.GAUGE, "Last log index at which state digests were compared"),
    DIVERGED("registry.agreement.diverged", Kind.GAUGE, "1 if the node's state has diverged, 0 otherwise"),

    CERTIFICATE_EXPIRES(
            "registry.certificate.expires",
            Kind.SECONDS,
            "Time until the node's certificate or its CA expires; NaN without TLS"),
    TLS_FAILURES("registry.tls.failures", Kind.COUNTER, "Failed TLS handshakes and rejected plaintext connections"),
    TLS_PLAINTEXT(
            "registry.tls.plaintext.connections",
            Kind.COUNTER,
            "Plaintext connections accepted while tls.mode allows both TLS and plaintext"),
    PORT_CONNECTIONS("registry.port.connections", Kind.GAUGE, "Open connections, by port"),
    PORT_CAPACITY("registry.port.capacity", Kind.GAUGE, "Maximum number of connections, by port"),
    PORT_REFUSALS("registry.port.refusals", Kind.COUNTER, "Connections and requests rejected by a port limit"),
    ACCESS_CLOSED("registry.access.closed", Kind.GAUGE, "1 if access control is enforced, 0 otherwise"),
    ANONYMOUS_CALLS("registry.anonymous.calls", Kind.COUNTER, "Requests without a token or client certificate"),
    AUDIT_LOST("registry.audit.lost.lines", Kind.COUNTER, "Audit log lines that could not be written"),

    REJECTED_NODES(
            "registry.cluster.rejected.nodes",
            Kind.GAUGE,
            "Running nodes that are rejected because of their data directory"),
    STORAGE_REPAIRING(
            "registry.storage.repairing", Kind.GAUGE, "1 while the node restores a damaged log from the leader"),
    STORAGE_REPAIRS("registry.storage.repairs", Kind.COUNTER, "Repairs of the data directory at startup"),
    DISK_SLOW("registry.disk.slow", Kind.SECONDS, "Time since the disk became slow; 0 if it is not slow"),
    SNAPSHOT_INDEX("registry.snapshot.index", Kind.GAUGE, "Log index of the latest durable snapshot; 0 if none"),
    SNAPSHOT_AGE(
            "registry.snapshot.age",
            Kind.SECONDS,
            "Registry time since the latest durable snapshot; the total registry time if none"),
    SNAPSHOT_DURATION("registry.snapshot.duration", Kind.SECONDS, "Time taken to write the last snapshot; 0 if none"),

    BACKUP_AGE("registry.backup.age", Kind.SECONDS, "Age of the last verified scheduled backup; +Inf if none"),
    BACKUP_INTERVAL("registry.backup.interval", Kind.SECONDS, "Configured time between scheduled backups"),
    BACKUP_FAILURES(
            "registry.backup.failures", Kind.COUNTER, "Failures to write a scheduled backup or delete an old one"),
    LANE_DEPTH("registry.lane.depth", Kind.GAUGE, "Pending writes, by write queue"),
    LANE_SHED("registry.lane.shed", Kind.COUNTER, "Writes rejected because their write queue was full"),
    ENTRIES_PROPOSED("registry.entries.proposed", Kind.COUNTER, "Log entries that this node proposed as leader"),
    COMMANDS_PROPOSED("registry.commands.proposed", Kind.COUNTER, "Commands that this node proposed as leader"),
    CHANGES("registry.changes", Kind.COUNTER, "Instance changes that this node applied, by reason"),

    RENEWALS("registry.renewals", Kind.COUNTER, "Lease renewals that this node accepted"),
    RENEWAL_BATCHES("registry.renewal.batches", Kind.COUNTER, "Batches of lease renewals that this node submitted"),
    RENEWALS_SHED("registry.renewals.shed", Kind.COUNTER, "Lease renewals rejected because too many were pending"),

    CHECKS("registry.checks", Kind.GAUGE, "Health checks of all instances, by status"),
    CHECKS_OWNED("registry.checks.owned", Kind.GAUGE, "Health checks that this node runs"),
    CHECK_PROBES("registry.check.probes", Kind.COUNTER, "Health check probes that this node started"),
    CHECK_OPINIONS(
            "registry.check.opinions",
            Kind.COUNTER,
            "Critical check results sent to a second node for confirmation, by outcome"),

    READS("registry.reads", Kind.COUNTER, "Reads, by requested consistency"),
    READS_WAITING("registry.reads.waiting", Kind.GAUGE, "Reads waiting for a read barrier or a revision"),
    READ_BARRIERS("registry.read.barriers", Kind.COUNTER, "Read barriers that a majority confirmed"),
    READ_BARRIER_DOUBTS("registry.read.barrier.doubts", Kind.COUNTER, "Read barrier attempts that had to be retried"),
    READ_AGE(
            "registry.read.age",
            Kind.SECONDS,
            "Maximum staleness of local reads: time since the last read barrier; NaN before the first"),

    RESPONSE_MEMORY(
            "registry.response.memory.bytes",
            Kind.GAUGE,
            "Memory used by responses that are being built or are unread"),
    RESPONSES_WAITING("registry.responses.waiting", Kind.GAUGE, "Calls that wait for response memory"),
    RESPONSE_DISCONNECTS(
            "registry.response.disconnects", Kind.COUNTER, "Slow readers disconnected to free response memory"),
    WATCH_STREAMS("registry.watch.streams", Kind.GAUGE, "Open watch streams"),
    WATCH_LAG("registry.watch.lag.revisions", Kind.GAUGE, "Revisions that the slowest watch is behind"),
    WATCH_RESPONSES("registry.watch.responses", Kind.COUNTER, "Responses sent to watches"),
    WATCH_CUT("registry.watch.cut", Kind.COUNTER, "Watches cancelled because the client read too slowly"),
    WATCH_RESYNCS("registry.watch.resyncs", Kind.COUNTER, "Watches that were resynced with a full snapshot, by reason"),

    XDS_STREAMS("registry.xds.streams", Kind.GAUGE, "Open xDS streams"),
    XDS_PENDING("registry.xds.pending.responses", Kind.GAUGE, "xDS responses that wait for the rate limit"),
    XDS_RESPONSES("registry.xds.responses", Kind.COUNTER, "Responses sent to xDS clients"),
    XDS_BYTES("registry.xds.sent.bytes", Kind.COUNTER, "Size of the responses sent to xDS clients"),
    XDS_NACKS("registry.xds.nacks", Kind.COUNTER, "Responses that an xDS client rejected"),
    XDS_OMISSIONS("registry.xds.omissions", Kind.COUNTER, "Names and instances omitted from xDS responses, by reason"),

    MIRROR_AGE("registry.mirror.age", Kind.SECONDS, "Upper bound on the age of a mirror, by remote and namespace"),
    MIRROR_STALE("registry.mirror.stale", Kind.GAUGE, "1 if a mirror is stale or has never been synchronized"),
    MIRROR_INSTANCES("registry.mirror.instances", Kind.GAUGE, "Instances in a mirror"),
    MIRROR_CONNECTED("registry.mirror.connected", Kind.GAUGE, "1 if a mirror follows a node of its remote"),
    MIRROR_SNAPSHOTS("registry.mirror.snapshots", Kind.COUNTER, "Complete snapshots that a mirror has received"),
    FEDERATION_LIMIT_USAGE(
            "registry.federation.limit.usage", Kind.GAUGE, "Highest used fraction of a limit on mirrored instances"),

    REQUESTS("registry.requests", Kind.COUNTER, "Completed requests, by protocol (door), operation and outcome"),
    REQUEST_TIME(
            "registry.request.duration",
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

    MetricDefinition(String meter, Kind kind, String description) {
        this.meter = meter;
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

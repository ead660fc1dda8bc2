package io.serviceregistry.node.core.common;

/**
 * Feature levels, which version the commands and behavior of the state machine. The level is part of the replicated state and only
 * increases. The leader raises it with a command once all voters support it, so all nodes switch behavior at the same log entry, regardless
 * of their software version.
 */
public final class FeatureLevel {
    /** The initial level of every cluster: the behavior from before feature levels were introduced. */
    public static final int FIRST = 1;

    /** The feature level that adds status overrides on services and zones. */
    public static final int WIDE_OVERRIDES = 2;

    /**
     * The feature level from which a service enters self-preservation only if a whole zone, or the whole registry, stops renewing, and
     * leaves it once enough of its instances are live.
     */
    public static final int PARTITION_DETECTION = 3;

    /** The feature level from which commands carry their caller, are authorized against grants, and are recorded in the change history. */
    public static final int ACCESS_CONTROL = 4;

    /** The feature level that adds timestamps, probes and removal delays to health checks, and protocol-specific data to instances. */
    public static final int PROBES = 5;

    /** The feature level from which apply checks the expected revision of a registration. Lower levels log it, but ignore it. */
    public static final int CONDITIONAL_REGISTRATION = 6;

    /** The feature level from which a cluster has a bootstrap id, and allocates lease ids starting from it. */
    public static final int BOOTSTRAP_ID = 6;

    /** The feature level that adds sessions, locks and the permission to use them. */
    public static final int LOCKS = 7;

    /** The feature level that adds the key-value store and the permissions to use it. */
    public static final int KEY_VALUE = 8;

    /** The feature level that adds remote clusters and the homes of namespaces. */
    public static final int FEDERATION = 9;

    /** The feature level from which a native write neither frees nor takes over a key that a Consul client has locked. */
    public static final int PROTECTED_KEY_LOCKS = 10;

    /** The feature level that allows longer keys, more keys per session, and more operations per key transaction. */
    public static final int LARGER_KEY_LIMITS = 10;

    /** The feature level from which one command adds a limited number of records to the change history. */
    public static final int BOUNDED_HISTORY_WRITES = 10;

    /** The feature level from which the change history quotes the output of failing checks. */
    public static final int CHECK_OUTPUT_IN_HISTORY = 10;

    /** The feature level from which a restored cluster suspends locks, and takes its revision from its bootstrap id. */
    public static final int REPEATABLE_RECOVERY = 10;

    /** The feature level that adds weight overrides, and records when the warm-up of an instance starts. */
    public static final int WEIGHTS = 11;

    /** The feature level from which the change history records the zone and endpoint of an instance, and whether it was lost. */
    public static final int INSTANCE_TRACES = 11;

    /** The feature level from which elections postpone the removal of a critical instance only for a limited time. */
    public static final int BOUNDED_CRITICAL_GRACE = 11;

    /** The feature level from which an operator can extend self-preservation. */
    public static final int EXTENDED_PRESERVATION = 11;

    /** The feature level from which a health check keeps its result if only the timing of its probe changes. */
    public static final int RETIMED_CHECKS = 11;

    /** The feature level from which a lease that is not being renewed cannot hide a partition, however long its TTL is. */
    public static final int MIXED_TTL_PARTITIONS = 11;

    /**
     * The feature level that adds the limit on the size of all data and the quotas of namespaces, and from which overrides are limited for
     * each service or namespace instead of for the cluster.
     */
    public static final int QUOTAS = 12;

    /** The feature level from which a grant may contain the verb INSPECT. */
    public static final int INSPECT_VERB = 12;

    /** The feature level from which self-preservation does not prolong the time for which an expiry counts toward a mass expiry. */
    public static final int RECENT_EVIDENCE = 12;

    /** The feature level from which self-preservation does not retain an instance whose endpoint another service has newly registered. */
    public static final int REUSED_ENDPOINTS = 12;

    /** The feature level that adds shares of the calls, status overrides on any group of instances, and their exceptions and condition. */
    public static final int TRAFFIC_CONTROL = 12;

    /** The feature level from which an expired instance justifies no drain, blocks no fallback of a share, and is evicted at a limit. */
    public static final int LIVE_INSTANCES_FIRST = 13;

    /** The feature level from which the voters remember across restarts that read replicas are in use. */
    public static final int REMEMBERED_REPLICAS = 13;

    /** The feature level from which commands and the change history carry the user of a JWT, and overrides record who set them. */
    public static final int RECORDED_USERS = 13;

    /**
     * The lowest feature level at which a node serves requests. A leader raises a lower one before it does anything else, so only apply
     * and the codecs know the earlier levels. It must not exceed the level of the previous release, whose clusters upgrade node by node.
     */
    public static final int OLDEST_SERVED = 13;

    /** The feature level from which a probe can be confined to the addresses of its registrant. */
    public static final int CONFINED_PROBES = 14;

    /** The feature level from which a lock that is taken from its holder passes on only after the holder must have noticed. */
    public static final int REVOKED_SESSIONS = 14;

    /** The feature level from which a session records who opened it and when, and a lock when it was granted. */
    public static final int SESSION_ORIGINS = 14;

    /** The feature level from which closing a session and revoking a grant can depend on an entity tag. */
    public static final int CONDITIONAL_REMOVALS = 14;

    /** The feature level from which a registration can redefine an instance without renewing its lease. */
    public static final int KEPT_LEASES = 14;

    /** The feature level from which the lifetime of a host's override can count from when the last instance has left the host. */
    public static final int VACANT_HOSTS = 14;

    /** The feature level from which a deregistration can carry a reason, and report a crash. */
    public static final int DEREGISTRATION_REASONS = 14;

    /** The feature level from which the change history describes what a re-registration has changed. */
    public static final int DESCRIBED_REPLACEMENTS = 14;

    /** The feature level from which the outcome of a key transaction, or of the removal of a quota, shows that nothing changed. */
    public static final int UNCHANGED_OUTCOMES = 14;

    /** The feature level from which an instance can claim a tag that one instance of its service holds at a time. */
    public static final int EXCLUSIVE_TAGS = 14;

    /** The feature level from which a token can have several secrets, whose creation and last use are recorded. */
    public static final int TOKEN_ROTATION = 14;

    /** The feature level from which a grant may contain the verb BACKUP, and ADMIN on a namespace. */
    public static final int DELEGATED_ADMIN = 14;

    /** The feature level from which a namespace can be deleted. */
    public static final int NAMESPACE_DELETION = 14;

    /** The feature level from which a change of an override can be conditional on the stored one, and the end of self-preservation on a healthy instance. */
    public static final int CONDITIONAL_OVERRIDES = 14;

    /** The highest feature level that this version supports. The meaning of an existing level never changes. */
    public static final int NEWEST = 14;

    private FeatureLevel() {}
}

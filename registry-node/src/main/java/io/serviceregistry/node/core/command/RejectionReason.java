package io.serviceregistry.node.core.command;

/** The reason why a command was rejected. The numbers match the public {@code ErrorReason} and are stored in snapshots. */
public enum RejectionReason {
    /** The command keeps the token of a remote cluster that does not exist, or whose token would reach other servers than before. */
    INVALID_FIELD(1),
    INSTANCE_NOT_FOUND(2),
    /** The instance is already registered. The detail is its lease id. */
    INSTANCE_EXISTS(3),
    /** A newer registration replaced the lease. The detail is the instance's current lease id, or 0 if the instance no longer exists. */
    LEASE_REPLACED(4),
    LEASE_UNKNOWN(5),
    /** The instance does not have the expected revision. The detail is its current revision. */
    REVISION_MISMATCH(6),
    /** The service has reached its instance limit. The detail is the limit. */
    TOO_MANY_INSTANCES(7),
    /** The table of request outcomes kept for deduplication is full. The detail is the limit. */
    TOO_MANY_REQUESTS_REMEMBERED(8),
    REQUEST_TOO_OLD(9),
    /** The command reached apply after its deadline. The detail is the deadline, in registry time. */
    DEADLINE_PASSED(10),
    REQUEST_ID_REUSED(18),
    /** The registry has reached its limit of instances or of status overrides on single instances, or an {@link ExceededLimit}. The detail is the limit. */
    REGISTRY_FULL(20),
    OVERRIDE_NOT_FOUND(21),
    SERVICE_NOT_HELD(22),
    /** A limit of status overrides or weight overrides is reached. The detail is the limit. */
    TOO_MANY_OVERRIDES(30),
    /** The cluster's feature level is too low for the command. The detail is the required level. */
    FEATURE_LEVEL_TOO_LOW(31),
    /** The caller's token is invalid. The detail is 1 if the outcome of an earlier attempt of the request is stored, otherwise 0. */
    UNAUTHENTICATED(32),
    /** The caller lacks the required permission. The detail is the same as for {@link #UNAUTHENTICATED}. */
    PERMISSION_DENIED(33),
    /** Permissions changed after a node authorized a batch of renewals. The node then authorizes them again. */
    PERMISSION_CHANGED(34),
    GRANT_NOT_FOUND(35),
    TOKEN_EXISTS(36),
    /** The limit of grants is reached. The detail is the limit. */
    TOO_MANY_GRANTS(37),
    /** The health check does not exist, or its probe is no longer the one that was run. */
    CHECK_NOT_FOUND(38),
    /** A probe's endpoint does not exist, or a header has the redaction placeholder and there is no stored value to substitute. */
    PROBE_REFUSED(39),
    /** The session was closed, has expired, or belongs to another namespace. The detail is its id. */
    SESSION_NOT_FOUND(40),
    /** The cluster has reached its maximum number of sessions. The detail is the limit. */
    TOO_MANY_SESSIONS(41),
    /** The lock has reached its maximum number of waiters. The detail is the limit. */
    TOO_MANY_LOCK_WAITERS(42),
    /** The cluster has reached its maximum number of held and awaited locks. The detail is the limit. */
    TOO_MANY_LOCKS(43),
    /** The session has reached its maximum number of locks, or of keys. The detail is the limit. */
    SESSION_FULL(44),
    /** The session neither holds the lock nor waits for it. */
    LOCK_NOT_HELD(45),
    /** A condition of a key-value transaction does not hold. The detail is its zero-based index. */
    CONDITION_FAILED(46),
    /** The key-value store has reached its maximum size in bytes. The detail is the limit. */
    KV_STORE_FULL(47),
    /** The key-value store has reached its maximum number of keys. The detail is the limit. */
    TOO_MANY_KEYS(48),
    /** A value exceeds the maximum size in bytes. The detail is the limit. */
    VALUE_TOO_LARGE(49),
    /** No remote cluster has the name. */
    UNKNOWN_CLUSTER(51),
    /** The home of the command's namespace is a remote cluster. */
    WRONG_CLUSTER(53),
    /** The limit of remote clusters is reached. The detail is the limit. */
    TOO_MANY_REMOTES(55),
    /**
     * A namespace has another home, or data in this cluster. The detail is its zero-based index among the command's home namespaces. For a
     * key write, the namespace may have another home since the backup from which this cluster was restored.
     */
    NAMESPACE_IN_USE(56),
    /** A conditional override would take the last healthy instance of a service. The detail is the number of such services. */
    LAST_HEALTHY_INSTANCE(57);

    private final int number;

    RejectionReason(int number) {
        this.number = number;
    }

    /** Returns true if the caller failed authentication or authorization. */
    public boolean isAccessDenied() {
        return this == UNAUTHENTICATED || this == PERMISSION_DENIED;
    }

    /** Returns the reason's number in the protobuf schemas. */
    public int number() {
        return number;
    }
}

package io.serviceregistry.node.core.command;

import io.serviceregistry.internal.AccessSyntax;

/**
 * The reason why a command was rejected. The names and numbers match the public {@code ErrorReason}, and the numbers are stored in snapshots.
 *
 * <p>Each reason also has the metadata key under which a client receives the detail of the rejection, if it does, and the message for the
 * client, in which <code>{}</code> stands for the detail. Neither is part of the state.
 */
public enum RejectionReason {
    /** The command keeps the token of a remote cluster that does not exist, or whose token would reach other servers than before. */
    INVALID_FIELD(1, "the stored token of the remote cluster cannot be kept"),
    INSTANCE_NOT_FOUND(2, "no such instance"),
    /** The instance is already registered. The detail is its lease id. */
    INSTANCE_EXISTS(3, "lease_id", "the instance already exists, with lease {}"),
    /** A newer registration replaced the lease. The detail is the instance's current lease id, or 0 if the instance no longer exists. */
    LEASE_REPLACED(4, "lease_id", "a newer registration has replaced the instance: this lease is fenced"),
    LEASE_UNKNOWN(5, "the lease was removed or never granted"),
    /** The instance does not have the expected revision. The detail is its current revision. */
    REVISION_MISMATCH(6, "modified_revision", "the instance is at revision {}"),
    /** The service has reached its instance limit. The detail is the limit. */
    TOO_MANY_INSTANCES(7, "limit", "the service has reached its limit of {} instances"),
    /** The table of request outcomes kept for deduplication is full. The detail is the limit. */
    TOO_MANY_REQUESTS_REMEMBERED(
            8,
            "limit",
            "the deduplication table has reached its limit of {} request ids, which is the lower of"
                    + " requests.max-remembered and a share of the data size limit (limits.max-data-size, or the heap)"),
    REQUEST_TOO_OLD(9, "the request is too old to be deduplicated: it may have been applied"),
    /** The command reached apply after its deadline. The detail is the deadline, in registry time. */
    DEADLINE_PASSED(10, "not_after_millis", "the request reached the log after its deadline"),
    REQUEST_ID_REUSED(18, "the request id was already used for a different request"),
    /** The registry has reached its limit of instances or of status overrides on single instances, or an {@link ExceededLimit}. The detail is the limit. */
    REGISTRY_FULL(20, "limit", "the registry has reached its limit of {} instances"),
    OVERRIDE_NOT_FOUND(
            21, "there is no such override with exactly this scope and namespace: see the list of overrides"),
    SERVICE_NOT_HELD(22, "the service is not in self-preservation"),
    /** A limit of status overrides or weight overrides is reached. The detail is the limit. */
    TOO_MANY_OVERRIDES(30, "limit", "the limit of {} overrides of this kind is reached: clear some"),
    /** The cluster's feature level is too low for the command. The detail is the required level. */
    FEATURE_LEVEL_TOO_LOW(
            31,
            "required_level",
            "the request requires feature level {}, which the cluster has not reached: a member runs an older version"),
    /** The caller's token is invalid. The detail is 1 if the outcome of an earlier attempt of the request is stored, otherwise 0. */
    UNAUTHENTICATED(32, "the token is wrong, revoked or expired"),
    /** The caller lacks the required permission. The detail is the same as for {@link #UNAUTHENTICATED}. */
    PERMISSION_DENIED(33, "the caller lacks the required permission"),
    /** Permissions changed after a node authorized a batch of renewals. The node then authorizes them again. */
    PERMISSION_CHANGED(34, "permissions have changed"),
    GRANT_NOT_FOUND(35, "no such grant or token; operator tokens are defined in the auth.operators file of each node"),
    TOKEN_EXISTS(36, "a token with this name already exists: revoke it, or choose another name"),
    /** The limit of grants is reached. The detail is the limit. */
    TOO_MANY_GRANTS(37, "limit", "the registry has reached its limit of {} grants"),
    /** The health check does not exist, or its probe is no longer the one that was run. */
    CHECK_NOT_FOUND(38, "the instance has no such health check, or the check has a different probe"),
    /** A probe's endpoint does not exist, or a header has the redaction placeholder and there is no stored value to substitute. */
    PROBE_REFUSED(
            39,
            "a probe refers to an unknown endpoint, or is new or changed and has " + AccessSyntax.REDACTED
                    + " as a header value"),
    /** The session was closed, has expired, or belongs to another namespace. The detail is its id. */
    SESSION_NOT_FOUND(40, "session_id", "session {} was closed, has expired, or belongs to another namespace"),
    /** The cluster has reached its maximum number of sessions. The detail is the limit. */
    TOO_MANY_SESSIONS(41, "limit", "the cluster has reached its limit of {} sessions"),
    /** The lock has reached its maximum number of waiters. The detail is the limit. */
    TOO_MANY_LOCK_WAITERS(42, "limit", "the lock has reached its limit of {} waiters"),
    /** The cluster has reached its maximum number of held and awaited locks. The detail is the limit. */
    TOO_MANY_LOCKS(43, "limit", "the cluster has reached its limit of {} held and awaited locks"),
    /** The session has reached its maximum number of locks, or of keys. The detail is the limit. */
    SESSION_FULL(44, "limit", "the session has reached its limit of {} locks or keys"),
    /** The session neither holds the lock nor waits for it. */
    LOCK_NOT_HELD(45, "the session neither holds the lock nor waits for it"),
    /** A condition does not hold. The detail is its zero-based index in a key-value transaction, or {@link #STALE_ETAG}. */
    CONDITION_FAILED(
            46,
            "condition",
            "condition {} (counted from 0) does not hold: nothing was changed. If that operation attaches a key"
                    + " to a session, then either a Consul client has locked the key or locks are suspended"),
    /** The key-value store has reached its maximum size in bytes. The detail is the limit. */
    KV_STORE_FULL(
            47, "limit", "the key-value store would exceed its limit of {} bytes: delete keys, or raise kv.max-size"),
    /** The key-value store has reached its maximum number of keys. The detail is the limit. */
    TOO_MANY_KEYS(
            48, "limit", "the key-value store would exceed its limit of {} keys: delete keys, or raise kv.max-keys"),
    /** A value exceeds the maximum size in bytes. The detail is the limit. */
    VALUE_TOO_LARGE(49, "limit", "a value exceeds the limit of {} bytes (kv.max-value-size)"),
    /** No remote cluster has the name. */
    UNKNOWN_CLUSTER(51, "there is no such remote cluster"),
    /** The home of the command's namespace is a remote cluster. */
    WRONG_CLUSTER(53, "the home of the namespace changed during the request; send a new request"),
    /** The limit of remote clusters is reached. The detail is the limit. */
    TOO_MANY_REMOTES(55, "limit", "the cluster has reached its limit of {} remote clusters"),
    /**
     * A namespace has another home, or data in this cluster. The detail is its zero-based index among the command's home namespaces. For a
     * key write, the namespace may have another home since the backup from which this cluster was restored. The same holds for a
     * deletion, unless the detail is {@code DeleteNamespace.LIVE_CLIENTS}.
     */
    NAMESPACE_IN_USE(
            56,
            "key writes are suspended after a restore, because the namespace may have another home:"
                    + " see registryctl status"),
    /** A conditional override would take the last healthy instance of a service. The detail is the number of such services. */
    LAST_HEALTHY_INSTANCE(57, "the override would leave {} services without a healthy instance: see a dry run"),
    NAMESPACE_NOT_FOUND(58, "nothing is stored in this namespace, and no grant names it");

    /** The detail of {@link #CONDITION_FAILED} if the subject of a command no longer has the expected entity tag. */
    public static final long STALE_ETAG = -1;

    private final int number;
    private final String detailKey;
    private final String message;

    RejectionReason(int number, String message) {
        this(number, "", message);
    }

    RejectionReason(int number, String detailKey, String message) {
        this.number = number;
        this.detailKey = detailKey;
        this.message = message;
    }

    /** Returns true if the caller failed authentication or authorization. */
    public boolean isAccessDenied() {
        return this == UNAUTHENTICATED || this == PERMISSION_DENIED;
    }

    /** Returns the reason's number in the protobuf schemas. */
    public int number() {
        return number;
    }

    /** Returns the metadata key of the detail, or an empty string if clients do not receive the detail as metadata. */
    public String detailKey() {
        return detailKey;
    }

    /** Returns the message for a rejection with the given detail. */
    public String message(long detail) {
        return message.replace("{}", Long.toString(detail));
    }
}

package io.serviceregistry.client;

/** The stable error codes of the registry and of this client library. */
public enum ErrorReason {
    /** A field of the request is invalid. */
    INVALID_FIELD,
    /** The instance is not registered. */
    INSTANCE_NOT_FOUND,
    /** The registration required the instance to be absent, but it is already registered. */
    INSTANCE_EXISTS,
    /** A newer registration has replaced the caller's lease. The caller is permanently fenced. */
    LEASE_REPLACED,
    /** The lease is unknown: it was removed or never granted. */
    LEASE_UNKNOWN,
    /** The expected revision differs from the current revision of the instance. */
    REVISION_MISMATCH,
    /** The service has reached its maximum number of instances. */
    TOO_MANY_INSTANCES,
    /** The table of request ids that deduplicates retries is full. */
    TOO_MANY_REQUESTS_REMEMBERED,
    /** The request is older than the deduplication window, so it is unknown whether it was applied. */
    REQUEST_TOO_OLD,
    /** The deadline passed before the request was written to the log. The request was not applied. */
    DEADLINE_PASSED,
    /** The deadline passed after the request may have been written to the log. The request may still be applied. */
    INDETERMINATE,
    /** No leader could be reached before the deadline. */
    NO_LEADER,
    /** The node is overloaded, for example because a request queue is full. */
    OVERLOADED,
    /** The node has not caught up with the cluster since it started. */
    NOT_READY,
    /** No quorum confirmed the read before the deadline. */
    NO_QUORUM,
    /** The node has not reached the requested revision, or its state is staler than the read allows. */
    NOT_FRESH_ENOUGH,
    /** The node's state has diverged from that of the majority, so its responses could be wrong. */
    STATE_DIVERGED,
    /** The node is shutting down. */
    STOPPING,
    /** The request id was already used for a different request. */
    REQUEST_ID_REUSED,
    /** The page token was not issued by the registry, or belongs to a query with other filters. */
    INVALID_PAGE_TOKEN,
    /** The cluster has reached its maximum number of instances. */
    REGISTRY_FULL,
    /** The status override does not exist. */
    OVERRIDE_NOT_FOUND,
    /** The service is not in self-preservation. */
    SERVICE_NOT_HELD,
    /** The node is not a member of the cluster. */
    MEMBER_NOT_FOUND,
    /** The membership change was rejected. The error message gives the reason. */
    MEMBERSHIP_REFUSED,
    /** The maximum number of status overrides for services and zones has been reached. */
    TOO_MANY_OVERRIDES,
    /** The request needs a higher feature level than the cluster has, because a member runs an older version. */
    FEATURE_LEVEL_TOO_LOW,
    /** A watch tried to resume from a revision that the cluster has not reached. */
    REVISION_IN_FUTURE,
    /** The node has reached its maximum number of open watches. */
    TOO_MANY_WATCHES,
    /** The watcher has fallen behind by more changes than the node retains. */
    WATCH_TOO_SLOW,
    /** The node experienced an unexpected error. Its log has the details. */
    INTERNAL,
    /** No node responded: connections were refused, broke or timed out. */
    UNREACHABLE,
    /** The client was closed, or the caller stopped waiting for the response. */
    CANCELLED,
    /** The response has no error code that this client library recognizes. The cause of the exception has the details. */
    UNRECOGNIZED,
    /** The token is invalid, revoked or expired, or a required token is missing. */
    UNAUTHENTICATED,
    /** The caller lacks a required permission. */
    PERMISSION_DENIED,
    /** A watch stream was closed because the caller's permissions changed. The watch resumes automatically. */
    PERMISSION_CHANGED,
    /** The permission grant does not exist. */
    GRANT_NOT_FOUND,
    /** A different token with the same name already exists. */
    TOKEN_EXISTS,
    /** The maximum number of permission grants has been reached. */
    TOO_MANY_GRANTS,
    /** The instance has no health check with the given name. */
    CHECK_NOT_FOUND,
    /** A probe refers to an endpoint that the instance lacks, or a new or changed probe has a redacted header value. */
    PROBE_REFUSED,
    /** The session was closed, has expired, or belongs to another namespace. */
    SESSION_NOT_FOUND,
    /** The cluster has reached its maximum number of sessions. */
    TOO_MANY_SESSIONS,
    /** The lock has reached its maximum number of waiters. */
    TOO_MANY_LOCK_WAITERS,
    /** The cluster has reached its maximum number of held and awaited locks. */
    TOO_MANY_LOCKS,
    /** The session has reached its maximum number of locks, or of keys. */
    SESSION_FULL,
    /** The session neither holds the lock nor waits for it. */
    LOCK_NOT_HELD,
    /** A condition of a key-value transaction does not hold, or the subject of a write no longer has the expected entity tag. */
    CONDITION_FAILED,
    /** The key-value store has reached its maximum size. */
    KV_STORE_FULL,
    /** The key-value store has reached its maximum number of keys. */
    TOO_MANY_KEYS,
    /** A value exceeds the maximum size. */
    VALUE_TOO_LARGE,
    /** The key-value store is disabled on the node. */
    KV_DISABLED,
    /** No remote cluster has the given name. */
    UNKNOWN_CLUSTER,
    /** The namespace is not mirrored from the remote cluster. */
    NAMESPACE_NOT_MIRRORED,
    /** The home of the namespace is another cluster, and the client could not follow the redirect. The error message gives the reason. */
    WRONG_CLUSTER,
    /** The node could not read from the remote cluster with the given settings. The error message gives the cause. */
    REMOTE_CHECK_FAILED,
    /** The cluster has reached its maximum number of remote clusters. */
    TOO_MANY_REMOTES,
    /** A namespace cannot be given a home, because it has another one, or has instances, sessions or keys in this cluster. */
    NAMESPACE_IN_USE,
    /** A conditional override would leave a service without a healthy instance. */
    LAST_HEALTHY_INSTANCE,
    /** The namespace that should be deleted stores nothing. */
    NAMESPACE_NOT_FOUND
}

package io.serviceregistry.internal;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * The table of error reasons: for each one its status, its outcome, its retry class, and the delay before a retry in milliseconds. The node
 * builds its responses from it, the Java client its exceptions and retries, and registryctl its exit codes.
 *
 * <p>The names are those of {@code registry.v1.ErrorReason}, whose comments give each cause and remedy. The class uses neither Protobuf nor
 * gRPC, so that every package of the node can use it, and the shaded client need not rename it.
 */
public enum ErrorCode {
    INVALID_FIELD(Status.INVALID_ARGUMENT, Outcome.DEFINITIVE, Retry.NEVER),
    INSTANCE_NOT_FOUND(Status.NOT_FOUND, Outcome.DEFINITIVE, Retry.NEVER),
    INSTANCE_EXISTS(Status.ALREADY_EXISTS, Outcome.DEFINITIVE, Retry.NEVER),
    LEASE_REPLACED(Status.FAILED_PRECONDITION, Outcome.DEFINITIVE, Retry.NEVER),
    LEASE_UNKNOWN(Status.NOT_FOUND, Outcome.DEFINITIVE, Retry.NEVER),
    REVISION_MISMATCH(Status.ABORTED, Outcome.DEFINITIVE, Retry.NEVER),
    TOO_MANY_INSTANCES(Status.RESOURCE_EXHAUSTED, Outcome.DEFINITIVE, Retry.NEVER),
    // Deduplication entries are freed as clients acknowledge their responses.
    TOO_MANY_REQUESTS_REMEMBERED(Status.RESOURCE_EXHAUSTED, Outcome.NOT_APPLIED, Retry.LATER, 5_000),
    REQUEST_TOO_OLD(Status.FAILED_PRECONDITION, Outcome.INDETERMINATE, Retry.NEVER),
    DEADLINE_PASSED(Status.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED, Retry.ANY_NODE),
    INDETERMINATE(Status.DEADLINE_EXCEEDED, Outcome.INDETERMINATE, Retry.ANY_NODE),
    // The delay, like that of NO_QUORUM, is about half the duration of a leader election.
    NO_LEADER(Status.UNAVAILABLE, Outcome.NOT_APPLIED, Retry.AVOID_NODE, 500),
    // A full queue drains in about a second, and many clients will retry.
    OVERLOADED(Status.RESOURCE_EXHAUSTED, Outcome.NOT_APPLIED, Retry.LATER, 500),
    NOT_READY(Status.UNAVAILABLE, Outcome.NOT_APPLIED, Retry.AVOID_NODE, 1_000),
    NO_QUORUM(Status.UNAVAILABLE, Outcome.NOT_APPLIED, Retry.AVOID_NODE, 500),
    NOT_FRESH_ENOUGH(Status.UNAVAILABLE, Outcome.NOT_APPLIED, Retry.ANOTHER_NODE, 200),
    STOPPING(Status.UNAVAILABLE, Outcome.NOT_APPLIED, Retry.AVOID_NODE),
    REQUEST_ID_REUSED(Status.INVALID_ARGUMENT, Outcome.NOT_APPLIED, Retry.NEVER),
    INVALID_PAGE_TOKEN(Status.INVALID_ARGUMENT, Outcome.NOT_APPLIED, Retry.NEVER),
    REGISTRY_FULL(Status.RESOURCE_EXHAUSTED, Outcome.DEFINITIVE, Retry.NEVER),
    OVERRIDE_NOT_FOUND(Status.NOT_FOUND, Outcome.DEFINITIVE, Retry.NEVER),
    SERVICE_NOT_HELD(Status.FAILED_PRECONDITION, Outcome.DEFINITIVE, Retry.NEVER),
    INTERNAL(Status.INTERNAL, Outcome.INDETERMINATE, Retry.ANY_NODE),
    STATE_DIVERGED(Status.UNAVAILABLE, Outcome.NOT_APPLIED, Retry.AVOID_NODE),
    REVISION_IN_FUTURE(Status.OUT_OF_RANGE, Outcome.NOT_APPLIED, Retry.NEVER),
    TOO_MANY_WATCHES(Status.RESOURCE_EXHAUSTED, Outcome.NOT_APPLIED, Retry.ANOTHER_NODE, 500),
    WATCH_TOO_SLOW(Status.RESOURCE_EXHAUSTED, Outcome.NOT_APPLIED, Retry.ANY_NODE, 500),
    MEMBER_NOT_FOUND(Status.NOT_FOUND, Outcome.DEFINITIVE, Retry.NEVER),
    MEMBERSHIP_REFUSED(Status.FAILED_PRECONDITION, Outcome.DEFINITIVE, Retry.NEVER),
    TOO_MANY_OVERRIDES(Status.RESOURCE_EXHAUSTED, Outcome.DEFINITIVE, Retry.NEVER),
    FEATURE_LEVEL_TOO_LOW(Status.FAILED_PRECONDITION, Outcome.DEFINITIVE, Retry.NEVER),
    // Access errors are not definitive: authorization precedes deduplication, so an earlier attempt may have been
    // permitted.
    UNAUTHENTICATED(Status.UNAUTHENTICATED, Outcome.NOT_APPLIED, Retry.NEVER),
    PERMISSION_DENIED(Status.PERMISSION_DENIED, Outcome.NOT_APPLIED, Retry.NEVER),
    // Every client retries on UNAVAILABLE, even if it does not know this reason.
    PERMISSION_CHANGED(Status.UNAVAILABLE, Outcome.NOT_APPLIED, Retry.ANY_NODE, 500),
    GRANT_NOT_FOUND(Status.NOT_FOUND, Outcome.DEFINITIVE, Retry.NEVER),
    TOKEN_EXISTS(Status.ALREADY_EXISTS, Outcome.DEFINITIVE, Retry.NEVER),
    TOO_MANY_GRANTS(Status.RESOURCE_EXHAUSTED, Outcome.DEFINITIVE, Retry.NEVER),
    CHECK_NOT_FOUND(Status.NOT_FOUND, Outcome.DEFINITIVE, Retry.NEVER),
    PROBE_REFUSED(Status.FAILED_PRECONDITION, Outcome.DEFINITIVE, Retry.NEVER),
    SESSION_NOT_FOUND(Status.NOT_FOUND, Outcome.DEFINITIVE, Retry.NEVER),
    TOO_MANY_SESSIONS(Status.RESOURCE_EXHAUSTED, Outcome.DEFINITIVE, Retry.NEVER),
    TOO_MANY_LOCK_WAITERS(Status.RESOURCE_EXHAUSTED, Outcome.DEFINITIVE, Retry.NEVER),
    TOO_MANY_LOCKS(Status.RESOURCE_EXHAUSTED, Outcome.DEFINITIVE, Retry.NEVER),
    SESSION_FULL(Status.RESOURCE_EXHAUSTED, Outcome.DEFINITIVE, Retry.NEVER),
    LOCK_NOT_HELD(Status.FAILED_PRECONDITION, Outcome.DEFINITIVE, Retry.NEVER),
    CONDITION_FAILED(Status.ABORTED, Outcome.DEFINITIVE, Retry.NEVER),
    KV_STORE_FULL(Status.RESOURCE_EXHAUSTED, Outcome.DEFINITIVE, Retry.NEVER),
    TOO_MANY_KEYS(Status.RESOURCE_EXHAUSTED, Outcome.DEFINITIVE, Retry.NEVER),
    VALUE_TOO_LARGE(Status.INVALID_ARGUMENT, Outcome.DEFINITIVE, Retry.NEVER),
    KV_DISABLED(Status.FAILED_PRECONDITION, Outcome.NOT_APPLIED, Retry.NEVER),
    UNKNOWN_CLUSTER(Status.NOT_FOUND, Outcome.DEFINITIVE, Retry.NEVER),
    NAMESPACE_NOT_MIRRORED(Status.FAILED_PRECONDITION, Outcome.NOT_APPLIED, Retry.NEVER),
    WRONG_CLUSTER(Status.FAILED_PRECONDITION, Outcome.DEFINITIVE, Retry.NEVER),
    REMOTE_CHECK_FAILED(Status.FAILED_PRECONDITION, Outcome.NOT_APPLIED, Retry.NEVER),
    TOO_MANY_REMOTES(Status.RESOURCE_EXHAUSTED, Outcome.DEFINITIVE, Retry.NEVER),
    NAMESPACE_IN_USE(Status.FAILED_PRECONDITION, Outcome.DEFINITIVE, Retry.NEVER),
    LAST_HEALTHY_INSTANCE(Status.FAILED_PRECONDITION, Outcome.DEFINITIVE, Retry.NEVER),
    NAMESPACE_NOT_FOUND(Status.NOT_FOUND, Outcome.DEFINITIVE, Retry.NEVER);

    /** The domain of the {@code ErrorInfo} of a gRPC error. */
    public static final String DOMAIN = "registry";

    private static final Map<String, ErrorCode> BY_NAME =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(ErrorCode::name, code -> code));

    /** A gRPC status code, with the HTTP status that {@code google.rpc.Code} documents for it. */
    public enum Status {
        INVALID_ARGUMENT(400),
        FAILED_PRECONDITION(400),
        OUT_OF_RANGE(400),
        UNAUTHENTICATED(401),
        PERMISSION_DENIED(403),
        NOT_FOUND(404),
        ALREADY_EXISTS(409),
        ABORTED(409),
        RESOURCE_EXHAUSTED(429),
        INTERNAL(500),
        UNAVAILABLE(503),
        DEADLINE_EXCEEDED(504);

        private final int http;

        Status(int http) {
            this.http = http;
        }

        public int http() {
            return http;
        }
    }

    /** What an error shows about the effect of a write. */
    public enum Outcome {
        /** The error is the final result of the whole request: no attempt of it was or will be applied. */
        DEFINITIVE,
        /** This attempt was not applied, but another attempt of the same request may have been. */
        NOT_APPLIED,
        /** The write may have been applied, or may still be. */
        INDETERMINATE;

        /** The key of the outcome in the metadata of a failed write. */
        public static final String METADATA_KEY = "outcome";

        /** Returns the outcome as the metadata of a failed write reports it, which describes only that attempt. */
        public String metadataValue() {
            return this == INDETERMINATE ? "indeterminate" : "not_applied";
        }
    }

    /** Whether, and where, the same request may succeed if it is repeated. */
    public enum Retry {
        /** The request would fail again. */
        NEVER,
        /** A retry may succeed on any node. */
        ANY_NODE,
        /** A retry may succeed after the delay, once a limit that other requests have reached is free again. */
        LATER,
        /** The error describes only the responding node, so that another node may be tried immediately. */
        ANOTHER_NODE,
        /** Like {@link #ANOTHER_NODE}, and the node is unhealthy, so that other requests should avoid it too. */
        AVOID_NODE
    }

    private final Status status;
    private final Outcome outcome;
    private final Retry retry;
    private final int retryMillis;

    ErrorCode(Status status, Outcome outcome, Retry retry) {
        this(status, outcome, retry, 0);
    }

    ErrorCode(Status status, Outcome outcome, Retry retry, int retryMillis) {
        this.status = status;
        this.outcome = outcome;
        this.retry = retry;
        this.retryMillis = retryMillis;
    }

    /** Returns the row of a reason, or empty if no node of this release sends that reason. */
    public static Optional<ErrorCode> find(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    public Status status() {
        return status;
    }

    public Outcome outcome() {
        return outcome;
    }

    public Retry retry() {
        return retry;
    }

    /** Returns the delay that the node requests before a retry, or empty if it requests none. */
    public OptionalInt retryMillis() {
        return retryMillis == 0 ? OptionalInt.empty() : OptionalInt.of(retryMillis);
    }
}

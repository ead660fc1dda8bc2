package io.serviceregistry.node.protocol.common;

import com.google.rpc.Code;
import io.serviceregistry.internal.SizeSyntax;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.BackupRejectedException;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FeatureLevelRequiredException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.InvalidPageTokenException;
import io.serviceregistry.node.api.error.KeyValueDisabledException;
import io.serviceregistry.node.api.error.NoSuchMemberException;
import io.serviceregistry.node.api.error.NotFreshEnoughException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.error.RevisionInFutureException;
import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.NoSuchInstanceException;
import io.serviceregistry.node.auth.RateLimitExceededException;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.command.ExceededLimit;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.net.limits.RequestMemoryException;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.MembershipRejectedException;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.watch.TooManyWatchesException;
import io.serviceregistry.node.watch.WatchTooSlowException;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * Maps exceptions to the errors that clients receive, for all protocols.
 *
 * <p>Every error has a stable reason name, and a retry delay if a later retry may succeed. The error of a write also reports whether the
 * write was not applied or its outcome is unknown.
 */
public final class ApiErrors {
    public static final String DOMAIN = "registry";
    public static final String OUTCOME = "outcome";
    public static final String NOT_APPLIED = "not_applied";
    public static final String INDETERMINATE = "indeterminate";

    private static final String PREFIX = "ERROR_REASON_";
    public static final int NO_RETRY = -1;

    /** Whether a call only reads or may change the state. */
    public enum CallKind {
        READ,
        WRITE
    }

    /** The reason, message and metadata of an error, as sent to the client. */
    public record ErrorDetails(ErrorReason reason, String message, Map<String, String> metadata) {}

    /**
     * The gRPC status code of an error reason, whether it leaves the outcome of a write unknown, and the suggested retry delay or
     * {@link #NO_RETRY}.
     */
    public record StatusMapping(Code code, boolean indeterminate, int retryMillis) {}

    private ApiErrors() {}

    /** Returns the name of an error reason as clients see it, without the enum prefix. */
    public static String name(ErrorReason reason) {
        return reason.name().substring(PREFIX.length());
    }

    /** Returns the exception without any {@code CompletionException} or {@code ExecutionException} wrappers. */
    public static Throwable cause(Throwable thrown) {
        Throwable cause = thrown;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    public static ErrorDetails describe(Throwable thrown) {
        Throwable cause = cause(thrown);
        if (cause instanceof CommandRejectedException rejected) {
            return new ErrorDetails(reason(rejected.reason()), message(rejected), metadata(rejected));
        }
        if (cause instanceof NotProposedException notProposed) {
            return notProposed(notProposed.reason());
        }
        if (cause instanceof FieldValidationException invalid) {
            return details(
                    ErrorReason.ERROR_REASON_INVALID_FIELD,
                    cause,
                    Map.of("field", invalid.field(), "value", invalid.value(), "rule", invalid.rule()));
        }
        if (cause instanceof AuthorizationException denied) {
            return details(
                    ErrorReason.valueOf(PREFIX + denied.reason()),
                    cause,
                    Map.of("caller", denied.caller(), "missing", denied.missing()));
        }
        if (cause instanceof RateLimitExceededException over) {
            return overLimit(ErrorReason.ERROR_REASON_OVERLOADED, cause, over.limit());
        }
        if (cause instanceof TooManyWaitingReadsException tooMany) {
            return overLimit(ErrorReason.ERROR_REASON_OVERLOADED, cause, tooMany.limit());
        }
        if (cause instanceof ResponseMemoryException tooMany) {
            return overLimit(ErrorReason.ERROR_REASON_OVERLOADED, cause, tooMany.limit());
        }
        if (cause instanceof RequestMemoryException full) {
            return overLimit(ErrorReason.ERROR_REASON_OVERLOADED, cause, full.limit());
        }
        if (cause instanceof TooManyWatchesException tooMany) {
            return overLimit(ErrorReason.ERROR_REASON_TOO_MANY_WATCHES, cause, tooMany.limit());
        }
        if (cause instanceof WatchTooSlowException tooSlow) {
            return details(
                    ErrorReason.ERROR_REASON_WATCH_TOO_SLOW,
                    cause,
                    Map.of("resume_revision", Long.toString(tooSlow.resumeRevision())));
        }
        if (cause instanceof FeatureLevelRequiredException tooLow) {
            return details(
                    ErrorReason.ERROR_REASON_FEATURE_LEVEL_TOO_LOW,
                    cause,
                    Map.of(
                            "required_level", Integer.toString(tooLow.required()),
                            "feature_level", Integer.toString(tooLow.present())));
        }
        if (cause instanceof RevisionInFutureException future) {
            return overLimit(ErrorReason.ERROR_REASON_REVISION_IN_FUTURE, cause, future.latest());
        }
        if (cause instanceof NoSuchInstanceException absent) {
            return details(
                    ErrorReason.ERROR_REASON_INSTANCE_NOT_FOUND,
                    cause,
                    absent.from().map(ApiErrors::metadata).orElse(Map.of()));
        }
        Optional<ErrorDetails> federation = FederationErrors.describe(cause);
        if (federation.isPresent()) {
            return federation.get();
        }
        boolean staleOnly = cause instanceof NotServingException notServing
                && notServing.reason() == NotServingException.Reason.STALE_READS_ONLY;
        return details(plainReason(cause), cause, staleOnly ? Map.of("stale_reads", "true") : Map.of());
    }

    /** Returns error metadata that identifies the state that was read, like the header of a successful response. */
    private static Map<String, String> metadata(AuthorizedReadView from) {
        Map<String, String> metadata = new LinkedHashMap<>();
        metadata.put("revision", Long.toString(from.state().revision()));
        metadata.put("log_index", Long.toString(from.state().logIndex()));
        from.ageMillis().ifPresent(age -> metadata.put("age_millis", Long.toString(age)));
        return metadata;
    }

    private static ErrorReason plainReason(Throwable cause) {
        if (cause instanceof NotServingException notServing) {
            return switch (notServing.reason()) {
                case NOT_READY, STALE_READS_ONLY, CANNOT_TELL -> ErrorReason.ERROR_REASON_NOT_READY;
                case STATE_DIVERGED -> ErrorReason.ERROR_REASON_STATE_DIVERGED;
                case STOPPING -> ErrorReason.ERROR_REASON_STOPPING;
            };
        }
        if (cause instanceof BackupRejectedException) {
            return ErrorReason.ERROR_REASON_OVERLOADED;
        }
        if (cause instanceof IndeterminateOutcomeException) {
            return ErrorReason.ERROR_REASON_INDETERMINATE;
        }
        if (cause instanceof KeyValueDisabledException) {
            return ErrorReason.ERROR_REASON_KV_DISABLED;
        }
        if (cause instanceof NoQuorumException) {
            return ErrorReason.ERROR_REASON_NO_QUORUM;
        }
        if (cause instanceof NotFreshEnoughException) {
            return ErrorReason.ERROR_REASON_NOT_FRESH_ENOUGH;
        }
        if (cause instanceof NoSuchMemberException) {
            return ErrorReason.ERROR_REASON_MEMBER_NOT_FOUND;
        }
        if (cause instanceof MembershipRejectedException) {
            return ErrorReason.ERROR_REASON_MEMBERSHIP_REFUSED;
        }
        if (cause instanceof InvalidPageTokenException) {
            return ErrorReason.ERROR_REASON_INVALID_PAGE_TOKEN;
        }
        return ErrorReason.ERROR_REASON_INTERNAL;
    }

    /** Returns an error with the exception's message, unless the exception is unexpected. */
    private static ErrorDetails details(ErrorReason reason, Throwable cause, Map<String, String> metadata) {
        String message = reason == ErrorReason.ERROR_REASON_INTERNAL
                ? "internal error; see the node's log for details"
                : String.valueOf(cause.getMessage());
        return new ErrorDetails(reason, message, metadata);
    }

    private static ErrorDetails overLimit(ErrorReason reason, Throwable cause, long limit) {
        return details(reason, cause, Map.of("limit", Long.toString(limit)));
    }

    private static ErrorDetails notProposed(NotProposedException.Reason reason) {
        return switch (reason) {
            case NO_LEADER ->
                new ErrorDetails(ErrorReason.ERROR_REASON_NO_LEADER, "no leader could be reached in time", Map.of());
            case NOT_LEADER ->
                new ErrorDetails(
                        ErrorReason.ERROR_REASON_NO_LEADER,
                        "this node is not the leader: send the request to the leader shown in its status",
                        Map.of());
            case OVERLOADED ->
                new ErrorDetails(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "a request queue on this node is full; retry later",
                        Map.of());
            case DEADLINE_PASSED ->
                new ErrorDetails(
                        ErrorReason.ERROR_REASON_DEADLINE_PASSED,
                        "the deadline passed before the request was written to the log",
                        Map.of());
            case KEY_WRITE_RATE_LIMIT ->
                new ErrorDetails(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "key writes exceed kv.max-writes-per-second or kv.max-write-size-per-second; retry later",
                        Map.of());
            case STOPPING -> new ErrorDetails(ErrorReason.ERROR_REASON_STOPPING, "the node is stopping", Map.of());
        };
    }

    private static ErrorReason reason(RejectionReason rejection) {
        ErrorReason reason = ErrorReason.forNumber(rejection.number());
        if (reason == null) {
            throw new IllegalArgumentException(rejection + " (expected: one that the public schema has)");
        }
        return reason;
    }

    private static String message(CommandRejectedException rejected) {
        return switch (rejected.reason()) {
            case INSTANCE_NOT_FOUND -> "no such instance";
            case INSTANCE_EXISTS -> "the instance already exists, with lease " + rejected.detail();
            case LEASE_REPLACED -> "a newer registration has replaced the instance: this lease is fenced";
            case LEASE_UNKNOWN -> "the lease was removed or never granted";
            case REVISION_MISMATCH -> "the instance is at revision " + rejected.detail();
            case TOO_MANY_INSTANCES -> "the service has reached its limit of " + rejected.detail() + " instances";
            case TOO_MANY_REQUESTS_REMEMBERED ->
                "the deduplication table has reached its limit of " + rejected.detail()
                        + " request ids, which is the lower of requests.max-remembered and a share of the data size limit"
                        + " (limits.max-data-size, or the heap)";
            case REQUEST_TOO_OLD -> "the request is too old to be deduplicated: it may have been applied";
            case DEADLINE_PASSED -> "the request reached the log after its deadline";
            case REQUEST_ID_REUSED -> "the request id was already used for a different request";
            case REGISTRY_FULL -> registryFull(rejected) + rejected.largestUsers();
            case OVERRIDE_NOT_FOUND -> "there is no such override with exactly this scope: see the list of overrides";
            case UNAUTHENTICATED -> "the token is wrong, revoked or expired";
            case PERMISSION_DENIED -> "the caller lacks the required permission";
            case PERMISSION_CHANGED -> "permissions have changed";
            case GRANT_NOT_FOUND ->
                "no such grant or token; operator tokens are defined in the auth.operators file of each node";
            case TOKEN_EXISTS -> "a token with this name already exists: revoke it, or choose another name";
            case TOO_MANY_GRANTS -> "the registry has reached its limit of " + rejected.detail() + " grants";
            case CHECK_NOT_FOUND -> "the instance has no such health check, or the check has a different probe";
            case PROBE_REFUSED ->
                "a probe refers to an unknown endpoint, or is new or changed and has " + ProbeSpec.REDACTED
                        + " as a header value";
            case SESSION_NOT_FOUND ->
                "session " + rejected.detail() + " was closed, has expired, or belongs to another namespace";
            case TOO_MANY_SESSIONS -> "the cluster has reached its limit of " + rejected.detail() + " sessions";
            case TOO_MANY_LOCK_WAITERS -> "the lock has reached its limit of " + rejected.detail() + " waiters";
            case TOO_MANY_LOCKS ->
                "the cluster has reached its limit of " + rejected.detail() + " held and awaited locks";
            case SESSION_FULL -> "the session has reached its limit of " + rejected.detail() + " locks or keys";
            case LOCK_NOT_HELD -> "the session neither holds the lock nor waits for it";
            case CONDITION_FAILED ->
                "condition " + rejected.detail() + " (counted from 0) does not hold, or that operation attaches a key"
                        + " that a Consul client has locked, or while locks are suspended: nothing was changed";
            case KV_STORE_FULL ->
                "the key-value store would exceed its limit of " + rejected.detail()
                        + " bytes: delete keys, or raise kv.max-size";
            case TOO_MANY_KEYS ->
                "the key-value store would exceed its limit of " + rejected.detail()
                        + " keys: delete keys, or raise kv.max-keys";
            case VALUE_TOO_LARGE -> "a value exceeds the limit of " + rejected.detail() + " bytes (kv.max-value-size)";
            case INVALID_FIELD -> "the stored token of the remote cluster cannot be kept";
            case UNKNOWN_CLUSTER -> "there is no such remote cluster";
            case WRONG_CLUSTER -> "the home of the namespace changed during the request; send a new request";
            case TOO_MANY_REMOTES -> "the cluster has reached its limit of " + rejected.detail() + " remote clusters";
            case NAMESPACE_IN_USE ->
                "key writes are suspended after a restore, because the namespace may have another home:"
                        + " see registryctl status";
            case LAST_HEALTHY_INSTANCE ->
                "the override would leave " + (rejected.detail() == 1 ? "a service" : rejected.detail() + " services")
                        + " without a healthy instance: see a dry run";
            case SERVICE_NOT_HELD -> "the service is not in self-preservation";
            case TOO_MANY_OVERRIDES ->
                "the limit of " + rejected.detail() + " overrides of this kind is reached: clear some";
            case FEATURE_LEVEL_TOO_LOW ->
                "the request requires feature level " + rejected.detail()
                        + ", which the cluster has not reached: a member runs an older version";
        };
    }

    private static String registryFull(CommandRejectedException rejected) {
        long limit = rejected.detail();
        return switch (rejected.limit()) {
            case IMPLIED -> "the registry has reached its limit of " + limit + " instances";
            case DATA_SIZE ->
                "the registry has reached its limit of " + SizeSyntax.describe(limit)
                        + " of data: remove some, or raise the heap or limits.max-data-size of every node";
            case NAMESPACE_SIZE ->
                "the namespace has reached its quota of " + SizeSyntax.describe(limit)
                        + " of data: remove some, or raise the quota";
            case NAMESPACE_INSTANCES ->
                "the namespace has reached its quota of " + limit + " instances: remove some, or raise the quota";
            case QUOTAS -> "the registry has reached its limit of " + limit + " quotas: clear some";
        };
    }

    /**
     * Returns the error metadata of a rejected command: the details of its reason, and its log position, which lets a recorded history be
     * checked against the log.
     */
    private static Map<String, String> metadata(CommandRejectedException rejected) {
        Map<String, String> metadata = new LinkedHashMap<>();
        metadata.put("revision", Long.toString(rejected.position().revision()));
        metadata.put("log_index", Long.toString(rejected.position().logIndex()));
        metadata.put("command_index", Integer.toString(rejected.position().commandIndex()));
        String detail = switch (rejected.reason()) {
            case INSTANCE_EXISTS, LEASE_REPLACED -> "lease_id";
            case REVISION_MISMATCH -> "modified_revision";
            case TOO_MANY_INSTANCES,
                    TOO_MANY_REQUESTS_REMEMBERED,
                    REGISTRY_FULL,
                    TOO_MANY_OVERRIDES,
                    TOO_MANY_GRANTS,
                    TOO_MANY_SESSIONS,
                    TOO_MANY_LOCK_WAITERS,
                    TOO_MANY_LOCKS,
                    SESSION_FULL,
                    KV_STORE_FULL,
                    TOO_MANY_KEYS,
                    TOO_MANY_REMOTES,
                    VALUE_TOO_LARGE -> "limit";
            case SESSION_NOT_FOUND -> "session_id";
            case CONDITION_FAILED -> "condition";
            case FEATURE_LEVEL_TOO_LOW -> "required_level";
            case DEADLINE_PASSED -> "not_after_millis";
            case INSTANCE_NOT_FOUND,
                    LEASE_UNKNOWN,
                    REQUEST_TOO_OLD,
                    REQUEST_ID_REUSED,
                    OVERRIDE_NOT_FOUND,
                    SERVICE_NOT_HELD,
                    UNAUTHENTICATED,
                    PERMISSION_DENIED,
                    PERMISSION_CHANGED,
                    GRANT_NOT_FOUND,
                    CHECK_NOT_FOUND,
                    PROBE_REFUSED,
                    LOCK_NOT_HELD,
                    INVALID_FIELD,
                    UNKNOWN_CLUSTER,
                    WRONG_CLUSTER,
                    LAST_HEALTHY_INSTANCE,
                    NAMESPACE_IN_USE,
                    TOKEN_EXISTS -> "";
        };
        if (rejected.limit() != ExceededLimit.IMPLIED) {
            metadata.put("limit_name", rejected.limit().name());
        }
        if (!detail.isEmpty()) {
            metadata.put(detail, Long.toString(rejected.detail()));
        }
        return metadata;
    }

    /** Returns the status code and retry behavior of an error reason. */
    public static StatusMapping statusMapping(ErrorReason reason) {
        return switch (reason) {
            case ERROR_REASON_INVALID_FIELD,
                    ERROR_REASON_VALUE_TOO_LARGE,
                    ERROR_REASON_REQUEST_ID_REUSED,
                    ERROR_REASON_INVALID_PAGE_TOKEN -> new StatusMapping(Code.INVALID_ARGUMENT, false, NO_RETRY);
            case ERROR_REASON_INSTANCE_NOT_FOUND,
                    ERROR_REASON_SESSION_NOT_FOUND,
                    ERROR_REASON_LEASE_UNKNOWN,
                    ERROR_REASON_OVERRIDE_NOT_FOUND,
                    ERROR_REASON_GRANT_NOT_FOUND,
                    ERROR_REASON_CHECK_NOT_FOUND,
                    ERROR_REASON_UNKNOWN_CLUSTER,
                    ERROR_REASON_MEMBER_NOT_FOUND -> new StatusMapping(Code.NOT_FOUND, false, NO_RETRY);
            case ERROR_REASON_UNAUTHENTICATED -> new StatusMapping(Code.UNAUTHENTICATED, false, NO_RETRY);
            case ERROR_REASON_PERMISSION_DENIED -> new StatusMapping(Code.PERMISSION_DENIED, false, NO_RETRY);
            // Every client retries on UNAVAILABLE, even if it does not know this reason.
            case ERROR_REASON_PERMISSION_CHANGED -> new StatusMapping(Code.UNAVAILABLE, false, 500);
            case ERROR_REASON_INSTANCE_EXISTS, ERROR_REASON_TOKEN_EXISTS ->
                new StatusMapping(Code.ALREADY_EXISTS, false, NO_RETRY);
            case ERROR_REASON_LEASE_REPLACED,
                    ERROR_REASON_LOCK_NOT_HELD,
                    ERROR_REASON_KV_DISABLED,
                    ERROR_REASON_NAMESPACE_NOT_MIRRORED,
                    ERROR_REASON_WRONG_CLUSTER,
                    ERROR_REASON_REMOTE_CHECK_FAILED,
                    ERROR_REASON_NAMESPACE_IN_USE,
                    ERROR_REASON_LAST_HEALTHY_INSTANCE,
                    ERROR_REASON_SERVICE_NOT_HELD,
                    ERROR_REASON_PROBE_REFUSED,
                    ERROR_REASON_MEMBERSHIP_REFUSED,
                    ERROR_REASON_FEATURE_LEVEL_TOO_LOW -> new StatusMapping(Code.FAILED_PRECONDITION, false, NO_RETRY);
            case ERROR_REASON_REQUEST_TOO_OLD -> new StatusMapping(Code.FAILED_PRECONDITION, true, NO_RETRY);
            case ERROR_REASON_REVISION_MISMATCH, ERROR_REASON_CONDITION_FAILED ->
                new StatusMapping(Code.ABORTED, false, NO_RETRY);
            case ERROR_REASON_TOO_MANY_INSTANCES,
                    ERROR_REASON_TOO_MANY_SESSIONS,
                    ERROR_REASON_TOO_MANY_LOCK_WAITERS,
                    ERROR_REASON_TOO_MANY_LOCKS,
                    ERROR_REASON_SESSION_FULL,
                    ERROR_REASON_KV_STORE_FULL,
                    ERROR_REASON_TOO_MANY_KEYS,
                    ERROR_REASON_TOO_MANY_REMOTES,
                    ERROR_REASON_REGISTRY_FULL,
                    ERROR_REASON_TOO_MANY_OVERRIDES,
                    ERROR_REASON_TOO_MANY_GRANTS -> new StatusMapping(Code.RESOURCE_EXHAUSTED, false, NO_RETRY);
            // Deduplication entries are freed as clients acknowledge their responses.
            case ERROR_REASON_TOO_MANY_REQUESTS_REMEMBERED -> new StatusMapping(Code.RESOURCE_EXHAUSTED, false, 5_000);
            case ERROR_REASON_DEADLINE_PASSED -> new StatusMapping(Code.DEADLINE_EXCEEDED, false, NO_RETRY);
            case ERROR_REASON_INDETERMINATE -> new StatusMapping(Code.DEADLINE_EXCEEDED, true, NO_RETRY);
            // The retry delay is about half the duration of a leader election.
            case ERROR_REASON_NO_LEADER, ERROR_REASON_NO_QUORUM -> new StatusMapping(Code.UNAVAILABLE, false, 500);
            // A full queue drains in about a second, and many clients will retry.
            case ERROR_REASON_OVERLOADED -> new StatusMapping(Code.RESOURCE_EXHAUSTED, false, 500);
            case ERROR_REASON_NOT_READY -> new StatusMapping(Code.UNAVAILABLE, false, 1_000);
            case ERROR_REASON_NOT_FRESH_ENOUGH -> new StatusMapping(Code.UNAVAILABLE, false, 200);
            case ERROR_REASON_STOPPING, ERROR_REASON_STATE_DIVERGED ->
                new StatusMapping(Code.UNAVAILABLE, false, NO_RETRY);
            case ERROR_REASON_REVISION_IN_FUTURE -> new StatusMapping(Code.OUT_OF_RANGE, false, NO_RETRY);
            case ERROR_REASON_TOO_MANY_WATCHES, ERROR_REASON_WATCH_TOO_SLOW ->
                new StatusMapping(Code.RESOURCE_EXHAUSTED, false, 500);
            case ERROR_REASON_INTERNAL -> new StatusMapping(Code.INTERNAL, true, NO_RETRY);
            case ERROR_REASON_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalArgumentException(reason + " (expected: a reason that is sent)");
        };
    }
}

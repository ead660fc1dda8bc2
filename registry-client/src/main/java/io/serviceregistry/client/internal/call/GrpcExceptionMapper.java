package io.serviceregistry.client.internal.call;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.CheckNotFoundException;
import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.FeatureLevelTooLowException;
import io.serviceregistry.client.GrantNotFoundException;
import io.serviceregistry.client.IndeterminateException;
import io.serviceregistry.client.InstanceExistsException;
import io.serviceregistry.client.InstanceNotFoundException;
import io.serviceregistry.client.InvalidFieldException;
import io.serviceregistry.client.LeaseReplacedException;
import io.serviceregistry.client.LeaseUnknownException;
import io.serviceregistry.client.LimitExceededException;
import io.serviceregistry.client.MemberNotFoundException;
import io.serviceregistry.client.MembershipRefusedException;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.OverrideNotFoundException;
import io.serviceregistry.client.PermissionDeniedException;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.RevisionMismatchException;
import io.serviceregistry.client.ServiceNotHeldException;
import io.serviceregistry.client.TokenExistsException;
import io.serviceregistry.client.UnauthenticatedException;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.kv.ConditionFailedException;
import io.serviceregistry.client.lock.SessionNotFoundException;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.BackupImportServiceGrpc;
import io.serviceregistry.proto.v1.DiagnosticsServiceGrpc;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.QuotaServiceGrpc;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.TrafficServiceGrpc;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts gRPC errors to the client's public exceptions, and classifies them for retries. */
public final class GrpcExceptionMapper {

    /** Maximum response size. Large enough for a service with the maximum number of instances, and far above any limit for requests. */
    public static final int MAX_RESPONSE_BYTES = 128 << 20;

    private static final Pattern TOO_LARGE = Pattern.compile("gRPC message exceeds maximum size (\\d+)");
    private static final String DOMAIN = "registry";
    private static final String OUTCOME = "outcome";
    private static final String NOT_APPLIED = "not_applied";

    /** Errors after which a retry may succeed, on another node, under another leader or at a later time. */
    private static final Set<ErrorReason> TRANSIENT = EnumSet.of(
            ErrorReason.TOO_MANY_REQUESTS_REMEMBERED,
            ErrorReason.DEADLINE_PASSED,
            ErrorReason.INDETERMINATE,
            ErrorReason.NO_LEADER,
            ErrorReason.OVERLOADED,
            ErrorReason.NOT_READY,
            ErrorReason.NO_QUORUM,
            ErrorReason.NOT_FRESH_ENOUGH,
            ErrorReason.STATE_DIVERGED,
            ErrorReason.STOPPING,
            ErrorReason.TOO_MANY_WATCHES,
            ErrorReason.WATCH_TOO_SLOW,
            ErrorReason.PERMISSION_CHANGED,
            ErrorReason.INTERNAL,
            ErrorReason.UNREACHABLE);

    /**
     * Errors that are the final result of the whole request: no other attempt of it was or will be applied. Access errors are excluded,
     * because authorization precedes deduplication and an earlier attempt may still have been permitted.
     */
    private static final Set<ErrorReason> DEFINITIVE = EnumSet.of(
            ErrorReason.INVALID_FIELD,
            ErrorReason.INSTANCE_NOT_FOUND,
            ErrorReason.INSTANCE_EXISTS,
            ErrorReason.LEASE_REPLACED,
            ErrorReason.LEASE_UNKNOWN,
            ErrorReason.REVISION_MISMATCH,
            ErrorReason.TOO_MANY_INSTANCES,
            ErrorReason.REGISTRY_FULL,
            ErrorReason.OVERRIDE_NOT_FOUND,
            ErrorReason.SERVICE_NOT_HELD,
            ErrorReason.MEMBER_NOT_FOUND,
            ErrorReason.MEMBERSHIP_REFUSED,
            ErrorReason.TOO_MANY_OVERRIDES,
            ErrorReason.GRANT_NOT_FOUND,
            ErrorReason.TOKEN_EXISTS,
            ErrorReason.TOO_MANY_GRANTS,
            ErrorReason.CHECK_NOT_FOUND,
            ErrorReason.PROBE_REFUSED,
            ErrorReason.SESSION_NOT_FOUND,
            ErrorReason.LOCK_NOT_HELD,
            ErrorReason.CONDITION_FAILED,
            ErrorReason.TOO_MANY_SESSIONS,
            ErrorReason.TOO_MANY_LOCK_WAITERS,
            ErrorReason.TOO_MANY_LOCKS,
            ErrorReason.SESSION_FULL,
            ErrorReason.KV_STORE_FULL,
            ErrorReason.TOO_MANY_KEYS,
            ErrorReason.VALUE_TOO_LARGE,
            ErrorReason.UNKNOWN_CLUSTER,
            ErrorReason.WRONG_CLUSTER,
            ErrorReason.TOO_MANY_REMOTES,
            ErrorReason.NAMESPACE_IN_USE,
            ErrorReason.LAST_HEALTHY_INSTANCE,
            ErrorReason.FEATURE_LEVEL_TOO_LOW);

    /** Errors which indicate that the node is unhealthy, regardless of the request. */
    private static final Set<ErrorReason> NODE_UNHEALTHY = EnumSet.of(
            ErrorReason.UNREACHABLE,
            ErrorReason.NOT_READY,
            ErrorReason.STATE_DIVERGED,
            ErrorReason.STOPPING,
            ErrorReason.NO_LEADER,
            ErrorReason.NO_QUORUM);

    /** Errors that describe only the responding node, so that another node may be tried immediately. */
    private static final Set<ErrorReason> NODE_SPECIFIC = EnumSet.of(
            ErrorReason.NO_LEADER,
            ErrorReason.NOT_READY,
            ErrorReason.NO_QUORUM,
            ErrorReason.NOT_FRESH_ENOUGH,
            ErrorReason.STATE_DIVERGED,
            ErrorReason.TOO_MANY_WATCHES,
            ErrorReason.STOPPING);

    private GrpcExceptionMapper() {}

    /** Converts a failed attempt to a public exception, whose message starts with {@code context}. */
    public static RegistryException toException(AttemptFailure failure, CallRetrySafety kind, String context) {
        Optional<String> sizeLimit = findExceededRequestLimit(failure);
        if (sizeLimit.isPresent()) {
            return exception(
                    new ErrorDetails(
                            ErrorReason.VALUE_TOO_LARGE, Outcome.NOT_APPLIED, false, Map.of("limit", sizeLimit.get())),
                    context + ": the request exceeds the limit of " + sizeLimit.get()
                            + " bytes (limits.max-request-size)",
                    failure);
        }
        Optional<ErrorInfo> info = errorInfo(failure);
        ErrorReason reason = info.map(given -> reasonNamed(given.getReason())).orElseGet(() -> reasonOf(failure));
        Map<String, String> metadata = info.map(ErrorInfo::getMetadataMap).orElseGet(Map::of);
        Outcome outcome = outcomeOf(failure, kind, reason, info.isPresent(), metadata);
        boolean retrySafe = isTransient(reason, failure)
                && (outcome == Outcome.NOT_APPLIED || kind != CallRetrySafety.SINGLE_WRITE);
        ErrorDetails details = new ErrorDetails(reason, outcome, retrySafe, metadata);
        String text = info.isPresent() ? description(failure) : text(failure);
        return exception(details, context + ": " + text, failure);
    }

    static RegistryException exception(ErrorDetails details, String message, @Nullable Throwable cause) {
        return switch (details.reason()) {
            case INVALID_FIELD, REQUEST_ID_REUSED, INVALID_PAGE_TOKEN, REVISION_IN_FUTURE, PROBE_REFUSED ->
                new InvalidFieldException(message, details, cause);
            case INSTANCE_NOT_FOUND -> new InstanceNotFoundException(message, details, cause);
            case INSTANCE_EXISTS -> new InstanceExistsException(message, details, cause);
            case LEASE_REPLACED -> new LeaseReplacedException(message, details, cause);
            case LEASE_UNKNOWN -> new LeaseUnknownException(message, details, cause);
            case REVISION_MISMATCH -> new RevisionMismatchException(message, details, cause);
            case TOO_MANY_INSTANCES,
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
                    VALUE_TOO_LARGE -> new LimitExceededException(message, details, cause);
            case OVERRIDE_NOT_FOUND -> new OverrideNotFoundException(message, details, cause);
            case SERVICE_NOT_HELD -> new ServiceNotHeldException(message, details, cause);
            case MEMBER_NOT_FOUND -> new MemberNotFoundException(message, details, cause);
            case MEMBERSHIP_REFUSED -> new MembershipRefusedException(message, details, cause);
            case FEATURE_LEVEL_TOO_LOW -> new FeatureLevelTooLowException(message, details, cause);
            case UNAUTHENTICATED -> new UnauthenticatedException(message, details, cause);
            case PERMISSION_DENIED -> new PermissionDeniedException(message, details, cause);
            case GRANT_NOT_FOUND -> new GrantNotFoundException(message, details, cause);
            case CHECK_NOT_FOUND -> new CheckNotFoundException(message, details, cause);
            case TOKEN_EXISTS -> new TokenExistsException(message, details, cause);
            case SESSION_NOT_FOUND -> new SessionNotFoundException(message, details, cause);
            case CONDITION_FAILED -> new ConditionFailedException(message, details, cause);
            case LOCK_NOT_HELD,
                    KV_DISABLED,
                    UNKNOWN_CLUSTER,
                    NAMESPACE_NOT_MIRRORED,
                    WRONG_CLUSTER,
                    REMOTE_CHECK_FAILED,
                    LAST_HEALTHY_INSTANCE,
                    NAMESPACE_IN_USE -> new RegistryException(message, details, cause);
            case INDETERMINATE, REQUEST_TOO_OLD -> new IndeterminateException(message, details, cause);
            case TOO_MANY_REQUESTS_REMEMBERED,
                    DEADLINE_PASSED,
                    NO_LEADER,
                    OVERLOADED,
                    NOT_READY,
                    NO_QUORUM,
                    NOT_FRESH_ENOUGH,
                    STATE_DIVERGED,
                    STOPPING,
                    TOO_MANY_WATCHES,
                    WATCH_TOO_SLOW,
                    PERMISSION_CHANGED,
                    INTERNAL,
                    UNREACHABLE,
                    CANCELLED ->
                details.outcome() == Outcome.INDETERMINATE
                        ? new IndeterminateException(message, details, cause)
                        : new UnavailableException(message, details, cause);
            case UNRECOGNIZED ->
                details.outcome() == Outcome.INDETERMINATE
                        ? new IndeterminateException(message, details, cause)
                        : new RegistryException(message, details, cause);
        };
    }

    /** Creates the exception for a renewal that access control denied. Responses on the renewal stream carry only the reason. */
    public static AccessRefusedException renewalDenied(String node, ErrorReason reason) {
        ErrorDetails details = new ErrorDetails(reason, Outcome.NOT_APPLIED, false, Map.of());
        String context = "KeepAlive at " + node;
        return reason == ErrorReason.UNAUTHENTICATED
                ? new UnauthenticatedException(context + ": the caller has no valid token", details, null)
                : new PermissionDeniedException(context + ": the caller lacks REGISTER on the service", details, null);
    }

    /** Wraps an unexpected exception from this library itself. The outcome of the call is indeterminate. */
    static RegistryException clientBug(Throwable cause) {
        ErrorDetails details = new ErrorDetails(ErrorReason.UNRECOGNIZED, Outcome.INDETERMINATE, false, Map.of());
        return exception(details, "the client failed: " + cause, cause);
    }

    /** Returns the failure of a future as a public exception. Any other exception is a {@linkplain #clientBug bug}. */
    public static RegistryException asRegistryException(Throwable thrown) {
        Throwable cause = unwrap(thrown);
        return cause instanceof RegistryException known ? known : clientBug(cause);
    }

    static Throwable unwrap(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }

    /** Returns the retry delay that the node requested, or zero if it requested none. */
    public static Duration retryDelay(AttemptFailure failure) {
        return detail(failure, RetryInfo.class)
                .map(RetryInfo::getRetryDelay)
                .map(delay -> Duration.ofSeconds(delay.getSeconds(), delay.getNanos()))
                .filter(delay -> !delay.isNegative())
                .orElse(Duration.ZERO);
    }

    /** Returns true if the error is the final result of the whole request, not only of one attempt. */
    public static boolean isDefinitive(RegistryException error) {
        // Each node has its own limit for the size of a request, so another one may have accepted an earlier attempt.
        return DEFINITIVE.contains(error.reason())
                && !(error.getCause() instanceof AttemptFailure failure
                        && findExceededRequestLimit(failure).isPresent());
    }

    /**
     * Returns the node's limit if gRPC rejected the request for its size, which it does before parsing it. The text is the same for a
     * response that exceeds the limit of this client, apart from the number.
     */
    private static Optional<String> findExceededRequestLimit(AttemptFailure failure) {
        Matcher text = TOO_LARGE.matcher(description(failure));
        return failure.status().getCode() == Status.Code.RESOURCE_EXHAUSTED
                        && text.lookingAt()
                        && !text.group(1).equals(Integer.toString(MAX_RESPONSE_BYTES))
                ? Optional.of(text.group(1))
                : Optional.empty();
    }

    /** Returns true if the request was rejected for its own content, so that repeating it later cannot help. */
    public static boolean isInvalidRequest(RegistryException error) {
        return error instanceof InvalidFieldException || error.reason() == ErrorReason.VALUE_TOO_LARGE;
    }

    /** Returns true if other calls should avoid the node for a while. */
    public static boolean isNodeUnhealthy(RegistryException error) {
        return NODE_UNHEALTHY.contains(error.reason());
    }

    /** Returns true if the error describes only the responding node. Its retry delay then applies only if no other node is left. */
    public static boolean isNodeSpecific(RegistryException error) {
        return NODE_SPECIFIC.contains(error.reason());
    }

    /**
     * Returns true if the responding server is not a node's gRPC API but, for example, its HTTP or peer port. UNIMPLEMENTED indicates this
     * too, except for the RPCs added after the first release.
     */
    public static boolean isNotARegistryNode(AttemptFailure failure) {
        if (errorInfo(failure).isPresent()) {
            return false;
        }
        return switch (failure.status().getCode()) {
            case UNIMPLEMENTED -> findMissingFeature(failure).isEmpty();
            case UNAVAILABLE -> false; // sent by a proxy whose node is unreachable
            default -> isPlainHttpResponse(failure) || isNotHttp2(failure);
        };
    }

    /** Describes the feature that an older node lacks, if that caused the failure. gRPC puts the RPC's name in the description. */
    private static Optional<String> findMissingFeature(AttemptFailure failure) {
        String text = failure.status().getCode() == Status.Code.UNIMPLEMENTED ? description(failure) : "";
        if (text.contains(AccessServiceGrpc.SERVICE_NAME + "/DescribeSignOn")) {
            return Optional.of("cannot describe its single sign-on");
        }
        if (text.contains(AccessServiceGrpc.SERVICE_NAME)) {
            return Optional.of("supports neither access control nor history");
        }
        if (text.contains(KeyValueServiceGrpc.SERVICE_NAME + "/DescribeKeyStore")) {
            return Optional.of("cannot describe its key-value store");
        }
        if (text.contains(LockServiceGrpc.SERVICE_NAME) || text.contains(KeyValueServiceGrpc.SERVICE_NAME)) {
            return Optional.of("supports neither locks nor keys");
        }
        if (text.contains(DiagnosticsServiceGrpc.SERVICE_NAME)) {
            return Optional.of(text.contains("ListConsumers") ? "records no consumers" : "collects no diagnostics");
        }
        if (text.contains(IncidentServiceGrpc.SERVICE_NAME + "/ExplainTraffic")) {
            return Optional.of("cannot explain why instances get no calls");
        }
        if (text.contains(IncidentServiceGrpc.SERVICE_NAME)) {
            return Optional.of("cannot search the history, list losses, or list and extend self-preservation");
        }
        if (text.contains(TrafficServiceGrpc.SERVICE_NAME)) {
            return Optional.of("does not support shares, previews, or drains by selector or host");
        }
        if (text.contains(QuotaServiceGrpc.SERVICE_NAME)) {
            return Optional.of("does not support quotas");
        }
        if (text.contains(FederationServiceGrpc.SERVICE_NAME)) {
            return Optional.of("does not support federation");
        }
        if (text.contains(BackupImportServiceGrpc.SERVICE_NAME)) {
            return Optional.of("cannot import Consul or Eureka instances: upgrade the nodes first");
        }
        if (text.contains(RegistrationServiceGrpc.SERVICE_NAME + "/ReportCheck")) {
            return Optional.of("accepts check results only in updates");
        }
        if (text.contains(AdminServiceGrpc.SERVICE_NAME) && text.contains("WeightOverride")) {
            return Optional.of("does not support weight overrides");
        }
        if (text.contains(AdminServiceGrpc.SERVICE_NAME + "/FinalizeUpgrade")) {
            return Optional.of("cannot finalize an upgrade: upgrade every node first");
        }
        return text.contains(AdminServiceGrpc.SERVICE_NAME + "/ReplaceMember")
                ? Optional.of("cannot replace a member: remove the member, then add it")
                : Optional.empty();
    }

    /** Detects an HTTP response without a gRPC status, by the text of gRPC's error. */
    private static boolean isPlainHttpResponse(AttemptFailure failure) {
        return description(failure).startsWith("HTTP status code ");
    }

    /** Detects an HTTP/1 or TLS server, by the text of Netty's error for its first bytes. */
    private static boolean isNotHttp2(AttemptFailure failure) {
        Throwable cause = failure.status().getCause();
        return cause != null && String.valueOf(cause.getMessage()).startsWith("First received frame was not SETTINGS");
    }

    private static String description(AttemptFailure failure) {
        String text = failure.status().getDescription();
        return text == null ? failure.status().getCode().toString() : text;
    }

    private static String text(AttemptFailure failure) {
        Optional<String> missing = findMissingFeature(failure);
        if (missing.isPresent()) {
            return "the node runs an older version, which " + missing.get();
        }
        return isNotARegistryNode(failure)
                ? "the server is not a registry node ("
                        + description(failure).lines().findFirst().orElse("")
                        + "); expected: the gRPC address of a node"
                : TransportErrorFormatter.of(failure.status());
    }

    /** Returns true if a node sent the error, and false if the transport or a proxy caused it. */
    public static boolean isReportedByNode(AttemptFailure failure) {
        return errorInfo(failure).isPresent();
    }

    /** Returns true if the attempt timed out without a response. */
    public static boolean isTimeout(AttemptFailure failure) {
        return failure.status().getCode() == Status.Code.DEADLINE_EXCEEDED
                && errorInfo(failure).isEmpty();
    }

    private static boolean isTransient(ErrorReason reason, AttemptFailure failure) {
        if (reason != ErrorReason.UNRECOGNIZED) {
            return TRANSIENT.contains(reason);
        }
        // The reason is newer than this library, so classify the error by its gRPC code.
        return switch (failure.status().getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED -> true;
            default -> false;
        };
    }

    private static Outcome outcomeOf(
            AttemptFailure failure,
            CallRetrySafety kind,
            ErrorReason reason,
            boolean hasErrorInfo,
            Map<String, String> metadata) {
        if (kind == CallRetrySafety.READ || !failure.sent()) {
            return Outcome.NOT_APPLIED;
        }
        if (hasErrorInfo) {
            boolean notApplied = NOT_APPLIED.equals(metadata.get(OUTCOME));
            return notApplied || DEFINITIVE.contains(reason) ? Outcome.NOT_APPLIED : Outcome.INDETERMINATE;
        }
        // Without the registry's error details, only rejections that precede any work are certainly not applied.
        return switch (failure.status().getCode()) {
            case INVALID_ARGUMENT, UNIMPLEMENTED, UNAUTHENTICATED, PERMISSION_DENIED -> Outcome.NOT_APPLIED;
            default -> Outcome.INDETERMINATE;
        };
    }

    private static ErrorReason reasonNamed(String name) {
        for (ErrorReason reason : ErrorReason.values()) {
            if (reason.name().equals(name)) {
                return reason;
            }
        }
        return ErrorReason.UNRECOGNIZED;
    }

    private static ErrorReason reasonOf(AttemptFailure failure) {
        if (isNotARegistryNode(failure)) {
            return ErrorReason.UNREACHABLE;
        }
        return switch (failure.status().getCode()) {
            // gRPC reports broken streams and nodes that fail during a call as INTERNAL or UNKNOWN.
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, ABORTED, INTERNAL, UNKNOWN -> ErrorReason.UNREACHABLE;
            case RESOURCE_EXHAUSTED -> ErrorReason.OVERLOADED;
            case UNAUTHENTICATED -> ErrorReason.UNAUTHENTICATED;
            case PERMISSION_DENIED -> ErrorReason.PERMISSION_DENIED;
            case UNIMPLEMENTED -> ErrorReason.FEATURE_LEVEL_TOO_LOW; // an older node

            default -> ErrorReason.UNRECOGNIZED;
        };
    }

    private static Optional<ErrorInfo> errorInfo(AttemptFailure failure) {
        return detail(failure, ErrorInfo.class).filter(info -> DOMAIN.equals(info.getDomain()));
    }

    private static <M extends com.google.protobuf.Message> Optional<M> detail(AttemptFailure failure, Class<M> type) {
        if (failure.trailers() == null || failure.status().getCode() == Status.Code.OK) {
            return Optional.empty();
        }
        com.google.rpc.Status status = StatusProto.fromStatusAndTrailers(failure.status(), failure.trailers());
        for (Any any : status.getDetailsList()) {
            if (any.is(type)) {
                try {
                    return Optional.of(any.unpack(type));
                } catch (InvalidProtocolBufferException e) {
                    return Optional.empty(); // treat an unparsable detail as absent
                }
            }
        }
        return Optional.empty();
    }
}

package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.WeightValidator;
import io.serviceregistry.node.auth.RateLimitExceededException;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.ExtendHold;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.proto.v1.ClearOverrideRequest;
import io.serviceregistry.proto.v1.ClearOverrideResponse;
import io.serviceregistry.proto.v1.ClearWeightOverrideRequest;
import io.serviceregistry.proto.v1.ClearWeightOverrideResponse;
import io.serviceregistry.proto.v1.ExtendHoldRequest;
import io.serviceregistry.proto.v1.ExtendHoldResponse;
import io.serviceregistry.proto.v1.ReleaseHoldRequest;
import io.serviceregistry.proto.v1.ReleaseHoldResponse;
import io.serviceregistry.proto.v1.SetOverrideRequest;
import io.serviceregistry.proto.v1.SetOverrideResponse;
import io.serviceregistry.proto.v1.SetWeightOverrideRequest;
import io.serviceregistry.proto.v1.SetWeightOverrideResponse;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * API operations that overrule the status, the weight or the self-preservation of instances, without a preview. They fail like those of
 * {@link RegistrationOperations}. Thread-safe and non-blocking.
 */
public final class OverrideOperations {
    static final int MAX_REASON_BYTES = 255;
    static final int MAX_OWNER_BYTES = 128;
    static final long MAX_OVERRIDE_MILLIS = 2_592_000_000L;

    /** The largest value of {@code storm.max-hold}. A forgotten extension must not retain dead instances forever. */
    static final long MAX_EXTENSION_MILLIS = 86_400_000;

    /** Maximum time by which counting the affected instances may delay the response to setting a status override. */
    private static final Duration COUNT_TIMEOUT = Duration.ofMillis(500);

    private static final String SCOPE_RULE = "one of key, service and zone";

    private final AuthorizedCatalogReader reads;
    private final ApiCommandSubmitter submissions;
    private final ResponseHeaderMapper headers;
    private final Executor scans;

    /** @param scans counts the instances of a service or a zone, which would delay other calls on a shared thread */
    public OverrideOperations(
            AuthorizedCatalogReader reads,
            ApiCommandSubmitter submissions,
            ResponseHeaderMapper headers,
            Executor scans) {
        this.reads = reads;
        this.submissions = submissions;
        this.headers = headers;
        this.scans = scans;
    }

    /** Sets or replaces a status override, even if no instance is registered in its scope. An expiry of 0 means never. */
    public CompletableFuture<CommandPosition> setStatus(
            ApiCaller caller,
            @Nullable RequestId request,
            OverrideScope scope,
            DeclaredInstanceStatus status,
            String reason,
            String owner,
            long expiresAfterMillis) {
        if (status != DeclaredInstanceStatus.DRAINING
                && status != DeclaredInstanceStatus.OUT_OF_SERVICE
                && status != DeclaredInstanceStatus.DOWN) {
            throw new FieldValidationException("status", status.name(), RequestFields.OVERRIDE_RULE);
        }
        SetOverride command = new SetOverride(
                InstanceValidator.scope(scope),
                status,
                FieldValidator.text("reason", reason, MAX_REASON_BYTES),
                FieldValidator.text("owner", owner, MAX_OWNER_BYTES),
                FieldValidator.number("expires_after_millis", expiresAfterMillis, 0, MAX_OVERRIDE_MILLIS));
        return submit(caller, request, command);
    }

    /** Removes the status override of a scope. */
    public CompletableFuture<CommandPosition> clearStatus(
            ApiCaller caller, @Nullable RequestId request, OverrideScope scope) {
        return submit(caller, request, new ClearOverride(InstanceValidator.scope(scope)));
    }

    /** Calls {@link #setStatus}, and counts the instances in the scope. */
    public CompletableFuture<SetOverrideResponse> setOverride(ApiCaller caller, SetOverrideRequest request) {
        var id = RequestFields.requestId(request.hasRequestId(), request.getRequestId());
        OverrideScope scope = scope(request);
        DeclaredInstanceStatus status = RequestFields.overrideStatus(request.getStatus(), request.getStatusValue());
        return setStatus(
                        caller,
                        id,
                        scope,
                        status,
                        request.getReason(),
                        request.getOwner(),
                        request.getExpiresAfterMillis())
                .thenCompose(position -> countInstances(caller, scope, position.revision())
                        .thenApply(registered -> {
                            var response = SetOverrideResponse.newBuilder().setHeader(headers.of(position));
                            registered.ifPresent(response::setRegistered);
                            return response.build();
                        }));
    }

    /** Calls {@link #clearStatus}. */
    public CompletableFuture<ClearOverrideResponse> clearOverride(ApiCaller caller, ClearOverrideRequest request) {
        var id = RequestFields.requestId(request.hasRequestId(), request.getRequestId());
        return clearStatus(caller, id, scope(request))
                .thenApply(position -> ClearOverrideResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    /** Sets or replaces a weight override, even if no instance is registered in its scope. */
    public CompletableFuture<SetWeightOverrideResponse> setWeightOverride(
            ApiCaller caller, SetWeightOverrideRequest request) {
        SetWeightOverride command = new SetWeightOverride(
                WeightValidator.scope(new WeightScope(
                        new ServiceKey(request.getNamespace(), request.getService()),
                        request.getInstanceId(),
                        request.getSelector())),
                WeightValidator.weight(request.getWeight()),
                FieldValidator.text("reason", request.getReason(), MAX_REASON_BYTES),
                FieldValidator.text("owner", request.getOwner(), MAX_OWNER_BYTES),
                FieldValidator.number("expires_after_millis", request.getExpiresAfterMillis(), 0, MAX_OVERRIDE_MILLIS));
        return submit(caller, RequestFields.requestId(request.hasRequestId(), request.getRequestId()), command)
                .thenApply(position -> SetWeightOverrideResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    /** Removes the weight override with exactly this scope. */
    public CompletableFuture<ClearWeightOverrideResponse> clearWeightOverride(
            ApiCaller caller, ClearWeightOverrideRequest request) {
        SetWeightOverride command = SetWeightOverride.clear(WeightValidator.scope(new WeightScope(
                        new ServiceKey(request.getNamespace(), request.getService()),
                        request.getInstanceId(),
                        request.getSelector())))
                .withIfEtag(request.getIfEtag());
        return submit(caller, RequestFields.requestId(request.hasRequestId(), request.getRequestId()), command)
                .thenApply(position -> ClearWeightOverrideResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    /** Raises the time limit of a service's self-preservation. */
    public CompletableFuture<ExtendHoldResponse> extendHold(ApiCaller caller, ExtendHoldRequest request) {
        ExtendHold command = new ExtendHold(
                InstanceValidator.service("", new ServiceKey(request.getNamespace(), request.getService())),
                FieldValidator.number(
                        "min_remaining_millis", request.getMinRemainingMillis(), 1_000, MAX_EXTENSION_MILLIS));
        return submit(caller, RequestFields.requestId(request.hasRequestId(), request.getRequestId()), command)
                .thenApply(position -> ExtendHoldResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    /** Ends self-preservation for a service. */
    public CompletableFuture<ReleaseHoldResponse> releaseHold(ApiCaller caller, ReleaseHoldRequest request) {
        ReleaseHold command = new ReleaseHold(
                InstanceValidator.service("", new ServiceKey(request.getNamespace(), request.getService())),
                request.getIfAvailable());
        return submit(caller, RequestFields.requestId(request.hasRequestId(), request.getRequestId()), command)
                .thenApply(position -> ReleaseHoldResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    private CompletableFuture<CommandPosition> submit(ApiCaller caller, @Nullable RequestId request, Command command) {
        return submissions
                .submit(caller, ApiRequestKind.OVERRULE, WritePriority.LEAVE, request, command)
                .thenApply(CommandResult::position);
    }

    /**
     * Returns the number of instances in the scope of a status override that was just set at {@code revision}, or empty if this node does
     * not reach that revision in time or rejects the read.
     */
    private CompletableFuture<OptionalInt> countInstances(ApiCaller caller, OverrideScope scope, long revision) {
        OverrideScope checked = InstanceValidator.scope(scope);
        ApiCaller shortTimeout = caller.withTimeout(caller.timeoutAtMost(COUNT_TIMEOUT));
        try {
            return reads.view(
                            shortTimeout,
                            checked.requiredPermission(),
                            new ReadConsistencyParameters(Level.AT_LEAST, revision, 0))
                    .handleAsync(
                            (from, failure) -> failure == null
                                    ? OptionalInt.of(from.view().countInstances(checked))
                                    : OptionalInt.empty(),
                            checked.isWide() ? scans : Runnable::run);
        } catch (NotServingException | RateLimitExceededException e) {
            return CompletableFuture.completedFuture(OptionalInt.empty()); // the status override is set regardless
        }
    }

    private static OverrideScope scope(SetOverrideRequest request) {
        return switch (request.getScopeCase()) {
            case KEY -> OverrideScope.of(RequestFields.key("key", true, request.getKey()));
            case SERVICE -> OverrideScope.of(service(request.getService()));
            case ZONE -> OverrideScope.of(zone(request.getZone()));
            case SCOPE_NOT_SET -> throw FieldValidationException.describing("scope", "absent", SCOPE_RULE);
        };
    }

    private static OverrideScope scope(ClearOverrideRequest request) {
        return switch (request.getScopeCase()) {
            case KEY -> OverrideScope.of(RequestFields.key("key", true, request.getKey()));
            case SERVICE -> OverrideScope.of(service(request.getService()));
            case ZONE -> OverrideScope.of(zone(request.getZone()));
            case SCOPE_NOT_SET -> throw FieldValidationException.describing("scope", "absent", SCOPE_RULE);
        };
    }

    private static ServiceKey service(io.serviceregistry.proto.v1.ServiceKey key) {
        return new ServiceKey(key.getNamespace(), key.getService());
    }

    private static ZoneKey zone(io.serviceregistry.proto.v1.ZoneKey key) {
        return new ZoneKey(key.getNamespace(), key.getZone());
    }
}

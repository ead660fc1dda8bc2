package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.FeatureLevelRequiredException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.message.TrafficPreviewMapper;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceGroupValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.WeightValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.OverrideEtag;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.traffic.ClearPreview;
import io.serviceregistry.node.traffic.DrainPreview;
import io.serviceregistry.node.traffic.ShiftPreview;
import io.serviceregistry.proto.v1.DrainRequest;
import io.serviceregistry.proto.v1.DrainResponse;
import io.serviceregistry.proto.v1.InstanceGroup;
import io.serviceregistry.proto.v1.PreviewClearRequest;
import io.serviceregistry.proto.v1.PreviewClearResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.ShiftTrafficRequest;
import io.serviceregistry.proto.v1.ShiftTrafficResponse;
import io.serviceregistry.proto.v1.UndrainRequest;
import io.serviceregistry.proto.v1.UndrainResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** API operations that preview an override, and then set or clear it. Thread-safe and non-blocking. They fail like a read or like a write. */
public final class TrafficOperations {
    /** How long a host's override stays without instances. It outlasts a maintenance, but must not pass to a later machine with the same address. */
    private static final Duration HOST_LIFETIME = Duration.ofHours(4);

    private final AuthorizedCatalogReader reads;
    private final ApiCommandSubmitter submissions;
    private final ResponseHeaderMapper headers;
    private final Executor scans;

    /** @param scans computes the previews, which would delay other calls on a shared thread */
    public TrafficOperations(
            AuthorizedCatalogReader reads,
            ApiCommandSubmitter submissions,
            ResponseHeaderMapper headers,
            Executor scans) {
        this.reads = reads;
        this.submissions = submissions;
        this.headers = headers;
        this.scans = scans;
    }

    /** Sets a status override, unless the request is a dry run. */
    public CompletableFuture<DrainResponse> drain(ApiCaller caller, DrainRequest request) {
        SetOverride requested = command(request);
        var id = RequestFields.requestId(request.hasRequestId(), request.getRequestId());
        check(id, requested.reason(), requested.owner(), requested.expiresAfterMillis());
        return read(caller, requested.forLevel(FeatureLevel.OLDEST_SERVED))
                .thenComposeAsync(
                        from -> {
                            from.requireWaitingCaller();
                            SetOverride command = requested.forLevel(from.view().featureLevel());
                            DrainPreview preview = DrainPreview.of(
                                    from.view(),
                                    command.toOverride(from.view().image().timeMillis()),
                                    from.permissions()::canSeeIncidents,
                                    from.permissions()::canDiscover);
                            StatusOverride stored =
                                    from.view().image().overrides().get(command.scope());
                            var response = TrafficPreviewMapper.drain(preview)
                                    .setExpiresAfterMillis(command.expiresAfterMillis())
                                    .setEtag(
                                            request.getDryRun()
                                                    ? issued(OverrideEtag.of(stored), from)
                                                    : OverrideEtag.ANY);
                            if (stored != null) {
                                response.setPrevious(InstanceProtoMapper.listedOverride(stored));
                            }
                            return write(caller, id, request.getDryRun() ? null : command, from)
                                    .thenApply(
                                            header -> response.setHeader(header).build());
                        },
                        scans);
    }

    /** Removes the status override of a group. */
    public CompletableFuture<UndrainResponse> undrain(ApiCaller caller, UndrainRequest request) {
        var id = RequestFields.requestId(request.hasRequestId(), request.getRequestId());
        return submit(
                        caller,
                        id,
                        new ClearOverride(InstanceValidator.scope(scope(request.getGroup())), request.getIfEtag()))
                .thenApply(
                        header -> UndrainResponse.newBuilder().setHeader(header).build());
    }

    /** Sets a weight override, unless the request is a dry run. Derives the weight of a share. */
    public CompletableFuture<ShiftTrafficResponse> shiftTraffic(ApiCaller caller, ShiftTrafficRequest request) {
        ShiftTraffic command = command(request);
        var id = RequestFields.requestId(request.hasRequestId(), request.getRequestId());
        check(id, command.reason(), command.owner(), command.expiresAfterMillis());
        WeightScope scope = command.scope();
        if (command.share() != null && scope.instanceId().isEmpty() && !scope.hasSelector()) {
            throw new FieldValidationException("selector", "", "a selector or an instance for a share");
        }
        return read(caller, command)
                .thenComposeAsync(
                        from -> {
                            from.requireWaitingCaller();
                            var image = from.view().image();
                            WeightOverride stored = image.weightOverrides().get(scope);
                            ShiftPreview preview = ShiftPreview.of(
                                    from.view(), command.appliedTo(stored, image.timeMillis()), from.permissions());
                            var response = TrafficPreviewMapper.shift(preview)
                                    .setEtag(
                                            request.getDryRun()
                                                    ? issued(OverrideEtag.of(stored), from)
                                                    : OverrideEtag.ANY);
                            if (stored != null) {
                                response.setPrevious(InstanceProtoMapper.weightOverride(stored));
                            }
                            ShiftTraffic derived =
                                    request.getDryRun() ? null : command.withWeightOf(preview.override());
                            return write(caller, id, derived, from)
                                    .thenApply(
                                            header -> response.setHeader(header).build());
                        },
                        scans);
    }

    /** Previews the removal of a status override or a weight override. */
    public CompletableFuture<Supplier<PreviewClearResponse>> previewClear(
            ApiCaller caller, PreviewClearRequest request) {
        RequiredPermission permission;
        Function<AuthorizedReadView, PreviewClearResponse.Builder> preview;
        if (request.getWeight()) {
            WeightScope scope = weightScope(request.getGroup());
            permission = scope.enclosing().requiredPermission();
            preview = from -> previewClear(scope, from);
        } else {
            OverrideScope scope = InstanceValidator.scope(scope(request.getGroup()));
            permission = scope.requiredPermission();
            preview = from -> previewClear(scope, from);
        }
        return reads.view(caller, permission, RequestFields.read(request.getRead()))
                .thenApplyAsync(
                        from -> {
                            from.requireWaitingCaller();
                            return preview.apply(from).setHeader(headers.of(from))::build;
                        },
                        scans);
    }

    private static PreviewClearResponse.Builder previewClear(OverrideScope scope, AuthorizedReadView from) {
        StatusOverride stored = from.view().image().overrides().get(scope);
        var response = TrafficPreviewMapper.clear(ClearPreview.of(from.view(), scope, from.permissions()::canDiscover))
                .setEtag(issued(OverrideEtag.of(stored), from));
        return stored == null ? response : response.setStatusOverride(InstanceProtoMapper.listedOverride(stored));
    }

    private static PreviewClearResponse.Builder previewClear(WeightScope scope, AuthorizedReadView from) {
        WeightOverride stored = from.view().image().weightOverrides().get(scope);
        var response = TrafficPreviewMapper.clear(ClearPreview.of(from.view(), scope, from.permissions()::canDiscover))
                .setEtag(issued(OverrideEtag.of(stored), from));
        return stored == null ? response : response.setWeightOverride(InstanceProtoMapper.weightOverride(stored));
    }

    /** Withholds a tag while a node of an earlier release may be running, because its gRPC API would ignore the condition. */
    private static long issued(long etag, AuthorizedReadView from) {
        return from.view().featureLevel() >= FeatureLevel.CONDITIONAL_OVERRIDES ? etag : OverrideEtag.ANY;
    }

    private static SetOverride command(DrainRequest request) {
        OverrideScope scope = scope(request.getGroup());
        List<ServiceKey> exceptions = request.getExceptServicesList().stream()
                .map(key -> new ServiceKey(key.getNamespace(), key.getService()))
                .toList();
        return new SetOverride(
                scope,
                request.getStatusValue() == 0
                        ? DeclaredInstanceStatus.DRAINING
                        : RequestFields.overrideStatus(request.getStatus(), request.getStatusValue()),
                request.getReason(),
                request.getOwner(),
                request.getExpiresAfterMillis(),
                InstanceGroupValidator.exceptions(scope, exceptions),
                request.getIfAvailable() && !request.getDryRun(),
                !request.hasExpiresAfterMillis() && scope.findHost().isPresent() ? HOST_LIFETIME.toMillis() : 0,
                request.getDryRun() ? OverrideEtag.ANY : request.getIfEtag());
    }

    private static ShiftTraffic command(ShiftTrafficRequest request) {
        if (!request.hasWeight() && !request.hasSharePercent()) {
            throw new FieldValidationException("share_percent", "", "share_percent or weight");
        }
        return new ShiftTraffic(
                WeightValidator.scope(new WeightScope(
                        new ServiceKey(request.getNamespace(), request.getService()),
                        request.getInstanceId(),
                        request.getSelector())),
                request.hasWeight() ? WeightValidator.weight(request.getWeight()) : 0,
                request.hasWeight() ? null : WeightValidator.share(request.getSharePercent()),
                request.hasReason() ? request.getReason() : null,
                request.getOwner(),
                request.hasExpiresAfterMillis() ? request.getExpiresAfterMillis() : null,
                request.getIfAvailable(),
                request.getDryRun() ? OverrideEtag.ANY : request.getIfEtag());
    }

    private static WeightScope weightScope(InstanceGroup group) {
        if (group.getAllNamespaces() || !(group.getZone() + group.getHost()).isEmpty()) {
            throw FieldValidationException.describing(
                    "group", "a zone, a host or all namespaces", "one service for a weight");
        }
        return WeightValidator.scope(new WeightScope(
                new ServiceKey(group.getNamespace(), group.getService()), group.getInstanceId(), group.getSelector()));
    }

    private static OverrideScope scope(InstanceGroup group) {
        return InstanceGroupValidator.scope(new InstanceGroupValidator.Draft(
                group.getNamespace(),
                group.getAllNamespaces(),
                group.getService(),
                group.getInstanceId(),
                group.getZone(),
                group.getHost(),
                group.getSelector()));
    }

    private static void check(
            @Nullable RequestId request, @Nullable String reason, String owner, @Nullable Long lifetimeMillis) {
        if (request != null) {
            InstanceValidator.request("request_id", request);
        }
        FieldValidator.text("reason", reason == null ? "" : reason, OverrideOperations.MAX_REASON_BYTES);
        FieldValidator.text("owner", owner, OverrideOperations.MAX_OWNER_BYTES);
        FieldValidator.number(
                "expires_after_millis",
                lifetimeMillis == null ? 0 : lifetimeMillis,
                0,
                OverrideOperations.MAX_OVERRIDE_MILLIS);
    }

    /** A dry run fails too if the feature level is too low for the write. Its denial is audited, because a client stops there. */
    private CompletableFuture<AuthorizedReadView> read(ApiCaller caller, Command command) {
        AdmittedRequest ticket = reads.admission()
                .admit(caller, ApiRequestKind.READ, Objects.requireNonNull(command.requiredPermission()));
        return reads.admission()
                .audit(ticket, () -> AuditRecorder.describe(command))
                .trackDenial(reads.view(ticket, ReadConsistencyParameters.LINEARIZABLE))
                .thenApply(from -> {
                    if (command.requiredLevel() > from.view().featureLevel()) {
                        throw new FeatureLevelRequiredException(
                                command.requiredLevel(), from.view().featureLevel());
                    }
                    return from;
                });
    }

    /** Returns the header of the write, or that of the previewed view if a dry run has no command. */
    private CompletableFuture<ResponseHeader> write(
            ApiCaller caller, @Nullable RequestId id, @Nullable Command command, AuthorizedReadView from) {
        return command == null ? CompletableFuture.completedFuture(headers.of(from)) : submit(caller, id, command);
    }

    private CompletableFuture<ResponseHeader> submit(ApiCaller caller, @Nullable RequestId id, Command command) {
        return submissions
                .submit(caller, ApiRequestKind.OVERRULE, WritePriority.LEAVE, id, command)
                .thenApply(result -> headers.of(result.position()));
    }
}

package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.AdminOperations;
import io.serviceregistry.node.api.operation.TrafficOperations;
import io.serviceregistry.node.api.validation.InstanceGroupValidator;
import io.serviceregistry.node.api.validation.WeightValidator;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.mapper.ResponseHeaderMapper;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.node.traffic.DrainPreview;
import io.serviceregistry.node.traffic.HealthyChange;
import io.serviceregistry.node.traffic.ShiftPreview;
import io.serviceregistry.node.traffic.SplitChange;
import io.serviceregistry.proto.v1.AffectedService;
import io.serviceregistry.proto.v1.DrainRequest;
import io.serviceregistry.proto.v1.DrainResponse;
import io.serviceregistry.proto.v1.GroupShare;
import io.serviceregistry.proto.v1.InstanceGroup;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.ShiftTrafficRequest;
import io.serviceregistry.proto.v1.ShiftTrafficResponse;
import io.serviceregistry.proto.v1.TrafficServiceGrpc;
import io.serviceregistry.proto.v1.TrafficSplit;
import io.serviceregistry.proto.v1.UndrainRequest;
import io.serviceregistry.proto.v1.UndrainResponse;
import java.util.List;

/** Serves the gRPC {@code TrafficService} by calling {@link TrafficOperations}. */
final class TrafficGrpcService extends TrafficServiceGrpc.TrafficServiceImplBase {
    /** Bounds each list of a response, like a page. */
    private static final int MAX_LISTED = 1_000;

    /** A split has up to 26 groups with a selector each, so that fewer of them fit into a response. */
    private static final int MAX_SPLITS = 100;

    private final TrafficOperations traffic;
    private final AdminOperations administration;
    private final ResponseHeaderMapper headers;

    TrafficGrpcService(TrafficOperations traffic, AdminOperations administration, ResponseHeaderMapper headers) {
        this.traffic = traffic;
        this.administration = administration;
        this.headers = headers;
    }

    @Override
    public void drain(DrainRequest request, StreamObserver<DrainResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> {
                    SetOverride command = command(request);
                    return traffic.drain(
                                    caller,
                                    GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                                    command,
                                    request.getDryRun())
                            .thenApply(result -> response(command, result));
                },
                response -> response);
    }

    @Override
    public void undrain(UndrainRequest request, StreamObserver<UndrainResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> administration.clearOverride(
                        caller,
                        GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                        scope(request.getGroup())),
                position -> UndrainResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void shiftTraffic(ShiftTrafficRequest request, StreamObserver<ShiftTrafficResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> traffic.shift(
                        caller,
                        GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                        command(request),
                        request.getDryRun()),
                this::response);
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
                        : GrpcRequestMapper.overrideStatus(request.getStatus(), request.getStatusValue()),
                request.getReason(),
                request.getOwner(),
                request.hasExpiresAfterMillis()
                        ? request.getExpiresAfterMillis()
                        : TrafficOperations.defaultLifetimeMillis(scope),
                InstanceGroupValidator.exceptions(scope, exceptions),
                request.getIfAvailable() && !request.getDryRun());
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
                request.getIfAvailable());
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

    private DrainResponse response(SetOverride command, TrafficOperations.Result<DrainPreview> result) {
        DrainPreview preview = result.preview();
        DrainResponse.Builder response = DrainResponse.newBuilder()
                .setHeader(header(result))
                .setRegistered(preview.registered())
                .setEmptiedServices((int) preview.services().stream()
                        .filter(HealthyChange::empties)
                        .count())
                .setExpiresAfterMillis(command.expiresAfterMillis());
        preview.services().stream()
                .limit(MAX_LISTED)
                .map(TrafficGrpcService::affected)
                .forEach(response::addServices);
        preview.uncovered().entrySet().stream()
                .limit(MAX_LISTED)
                .forEach(each -> response.addUncoveredNamespacesBuilder()
                        .setNamespace(each.getKey())
                        .setInstances(each.getValue()));
        preview.splits().stream()
                .limit(MAX_SPLITS)
                .map(TrafficGrpcService::split)
                .forEach(response::addTrafficSplits);
        return response.setOmittedTrafficSplits(preview.splits().size() - response.getTrafficSplitsCount())
                .build();
    }

    private ShiftTrafficResponse response(TrafficOperations.Result<ShiftPreview> result) {
        ShiftPreview preview = result.preview();
        ShiftTrafficResponse.Builder response = ShiftTrafficResponse.newBuilder()
                .setHeader(header(result))
                .setOverride(InstanceProtoMapper.weightOverride(preview.override()))
                .setRegistered(preview.registered())
                .setResultingSharePercent(preview.percent())
                .setService(affected(preview.healthy()))
                .addAllWarnings(preview.warnings());
        if (preview.split() != null) {
            response.setTrafficSplit(split(preview.split()));
        }
        return response.build();
    }

    private ResponseHeader header(TrafficOperations.Result<?> result) {
        return result.position() == null ? headers.of(result.from()) : headers.of(result.position());
    }

    private static AffectedService affected(HealthyChange change) {
        return AffectedService.newBuilder()
                .setNamespace(change.service().namespace())
                .setService(change.service().service())
                .setHealthyBefore(change.before())
                .setHealthyAfter(change.after())
                .build();
    }

    private static TrafficSplit split(SplitChange change) {
        TrafficSplit.Builder split = TrafficSplit.newBuilder()
                .setNamespace(change.service().namespace())
                .setService(change.service().service());
        for (SplitChange.Group group : change.groups()) {
            GroupShare.Builder share = split.addGroupsBuilder()
                    .setInstanceId(group.instanceId())
                    .setSelector(group.selector())
                    .setBeforePercent(group.beforePercent())
                    .setAfterPercent(group.afterPercent())
                    .setExceedsTarget(group.exceedsTarget());
            if (group.targetPercent() != null) {
                share.setTargetPercent(group.targetPercent());
            }
        }
        return split.build();
    }
}

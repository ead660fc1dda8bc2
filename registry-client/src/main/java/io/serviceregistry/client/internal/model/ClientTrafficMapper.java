package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.Drain;
import io.serviceregistry.client.DrainEffect;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.ServiceImpact;
import io.serviceregistry.client.ShiftEffect;
import io.serviceregistry.client.TrafficPreview;
import io.serviceregistry.client.TrafficShift;
import io.serviceregistry.client.TrafficShiftPage;
import io.serviceregistry.client.TrafficSplit;
import io.serviceregistry.client.WeightScope;
import io.serviceregistry.proto.v1.AffectedService;
import io.serviceregistry.proto.v1.DrainRequest;
import io.serviceregistry.proto.v1.DrainResponse;
import io.serviceregistry.proto.v1.InstanceGroup;
import io.serviceregistry.proto.v1.ListWeightOverridesResponse;
import io.serviceregistry.proto.v1.ShiftTrafficRequest;
import io.serviceregistry.proto.v1.ShiftTrafficResponse;
import io.serviceregistry.proto.v1.UncoveredNamespace;
import io.serviceregistry.proto.v1.UndrainRequest;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.Collectors;

/** Converts the requests and responses of drains and traffic shifts. The sender sets the request id. */
public final class ClientTrafficMapper {
    private ClientTrafficMapper() {}

    /** Builds a Drain request for a namespace, which is empty if the selection covers all. */
    public static DrainRequest.Builder drain(Drain drain, String namespace) {
        DrainRequest.Builder request = DrainRequest.newBuilder()
                .setGroup(group(drain.selection(), namespace))
                .setStatus(EnumMappings.EFFECTIVE_STATUS.toWire(drain.status()))
                .setReason(drain.reason())
                .setOwner(drain.owner())
                .setIfAvailable(drain.ifAvailable());
        for (String name : drain.exceptServices()) {
            int slash = name.indexOf('/');
            request.addExceptServicesBuilder()
                    .setNamespace(name.substring(0, Math.max(0, slash)))
                    .setService(name.substring(slash + 1));
        }
        return drain.expiresAfter() == null
                ? request
                : request.setExpiresAfterMillis(drain.expiresAfter().toMillis());
    }

    public static UndrainRequest.Builder undrain(InstanceSelection selection, String namespace) {
        return UndrainRequest.newBuilder().setGroup(group(selection, namespace));
    }

    public static ShiftTrafficRequest.Builder shift(TrafficShift shift) {
        WeightScope scope = shift.scope();
        ShiftTrafficRequest.Builder request = ShiftTrafficRequest.newBuilder()
                .setNamespace(scope.namespace())
                .setService(scope.service())
                .setInstanceId(scope.instanceId())
                .setSelector(scope.selector())
                .setOwner(shift.owner())
                .setIfAvailable(shift.ifAvailable());
        shift.sharePercent().ifPresentOrElse(request::setSharePercent, () -> request.setWeight(shift.weight()));
        if (shift.reason() != null) {
            request.setReason(shift.reason());
        }
        return shift.expiresAfter() == null
                ? request
                : request.setExpiresAfterMillis(shift.expiresAfter().toMillis());
    }

    public static DrainEffect drainEffect(DrainResponse response) {
        return new DrainEffect(
                ClientResponseMapper.header(response.getHeader()),
                response.getRegistered(),
                response.getServicesList().stream()
                        .map(ClientTrafficMapper::impact)
                        .toList(),
                response.getUncoveredNamespacesList().stream()
                        .collect(Collectors.toMap(UncoveredNamespace::getNamespace, UncoveredNamespace::getInstances)),
                Duration.ofMillis(response.getExpiresAfterMillis()));
    }

    public static ShiftEffect shiftEffect(ShiftTrafficResponse response) {
        return new ShiftEffect(
                ClientResponseMapper.header(response.getHeader()),
                ClientWeightMapper.override(response.getOverride()),
                response.getRegistered(),
                response.getResultingSharePercent(),
                impact(response.getService()),
                response.getWarningsList());
    }

    public static TrafficPreview<DrainEffect> drainPreview(DrainResponse response) {
        return new TrafficPreview<>(
                drainEffect(response),
                response.getTrafficSplitsList().stream()
                        .map(ClientTrafficMapper::split)
                        .toList(),
                response.getOmittedTrafficSplits());
    }

    public static TrafficPreview<ShiftEffect> shiftPreview(ShiftTrafficResponse response) {
        return new TrafficPreview<>(
                shiftEffect(response),
                response.hasTrafficSplit() ? List.of(split(response.getTrafficSplit())) : List.of(),
                0);
    }

    public static TrafficShiftPage shifts(ListWeightOverridesResponse response) {
        List<TrafficShiftPage.Entry> entries = response.getOverridesList().stream()
                .map(wire -> new TrafficShiftPage.Entry(
                        ClientWeightMapper.override(wire),
                        wire.hasSharePercent() ? OptionalDouble.of(wire.getSharePercent()) : OptionalDouble.empty()))
                .toList();
        return new TrafficShiftPage(
                ClientResponseMapper.header(response.getHeader()), entries, response.getNextPageToken());
    }

    private static InstanceGroup group(InstanceSelection selection, String namespace) {
        return InstanceGroup.newBuilder()
                .setNamespace(namespace)
                .setAllNamespaces(selection.namespace().equals(InstanceSelection.ALL_NAMESPACES))
                .setService(selection.service())
                .setInstanceId(selection.instanceId())
                .setZone(selection.zone())
                .setHost(selection.host())
                .setSelector(selection.selector())
                .build();
    }

    private static ServiceImpact impact(AffectedService wire) {
        return new ServiceImpact(
                wire.getNamespace(), wire.getService(), wire.getHealthyBefore(), wire.getHealthyAfter());
    }

    private static TrafficSplit split(io.serviceregistry.proto.v1.TrafficSplit wire) {
        List<TrafficSplit.Group> groups = wire.getGroupsList().stream()
                .map(group -> new TrafficSplit.Group(
                        group.getInstanceId(),
                        group.getSelector(),
                        group.getBeforePercent(),
                        group.getAfterPercent(),
                        group.hasTargetPercent() ? OptionalDouble.of(group.getTargetPercent()) : OptionalDouble.empty(),
                        group.getExceedsTarget()))
                .toList();
        return new TrafficSplit(wire.getNamespace(), wire.getService(), groups);
    }
}

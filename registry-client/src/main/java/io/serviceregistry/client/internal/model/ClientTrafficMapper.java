package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.Drain;
import io.serviceregistry.client.DrainEffect;
import io.serviceregistry.client.DrainPage;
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
import io.serviceregistry.proto.v1.ListOverridesResponse;
import io.serviceregistry.proto.v1.ListWeightOverridesResponse;
import io.serviceregistry.proto.v1.ShiftTrafficRequest;
import io.serviceregistry.proto.v1.ShiftTrafficResponse;
import io.serviceregistry.proto.v1.UncoveredNamespace;
import io.serviceregistry.proto.v1.UndrainRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Collectors;

/** Converts the requests and responses of drains and traffic shifts. The sender sets the request id. */
public final class ClientTrafficMapper {
    private ClientTrafficMapper() {}

    public static DrainRequest.Builder drain(Drain drain) {
        DrainRequest.Builder request = DrainRequest.newBuilder()
                .setGroup(group(drain.selection()))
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

    public static UndrainRequest.Builder undrain(InstanceSelection selection) {
        return UndrainRequest.newBuilder().setGroup(group(selection));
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

    /** Omits the overrides with a scope that this library does not recognize. */
    public static DrainPage drains(ListOverridesResponse response) {
        List<DrainPage.Entry> entries = response.getOverridesList().stream()
                .flatMap(wire -> findSelection(wire).map(selection -> entry(selection, wire)).stream())
                .toList();
        return new DrainPage(ClientResponseMapper.header(response.getHeader()), entries, response.getNextPageToken());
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

    /** Returns the namespace of a selection, or an empty string if it covers all. */
    public static String namespace(InstanceSelection selection) {
        return selection.namespace().equals(InstanceSelection.ALL_NAMESPACES) ? "" : selection.namespace();
    }

    private static DrainPage.Entry entry(InstanceSelection selection, io.serviceregistry.proto.v1.Override wire) {
        return new DrainPage.Entry(
                        selection,
                        EnumMappings.EFFECTIVE_STATUS.toPublic(wire.getStatus()),
                        wire.getReason(),
                        wire.getOwner(),
                        wire.getExpiresAtMillis(),
                        wire.getExceptServicesList().stream()
                                .map(key -> key.getNamespace() + '/' + key.getService())
                                .toList())
                .withSetBy(wire.getSetBy());
    }

    private static Optional<InstanceSelection> findSelection(io.serviceregistry.proto.v1.Override wire) {
        if (!wire.hasGroup()) {
            return ClientInstanceMapper.scope(wire).map(InstanceSelection::of);
        }
        InstanceGroup group = wire.getGroup();
        return Optional.of(new InstanceSelection(
                group.getAllNamespaces() ? InstanceSelection.ALL_NAMESPACES : group.getNamespace(),
                group.getService(),
                group.getInstanceId(),
                group.getZone(),
                group.getHost(),
                group.getSelector()));
    }

    private static InstanceGroup group(InstanceSelection selection) {
        return InstanceGroup.newBuilder()
                .setNamespace(namespace(selection))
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

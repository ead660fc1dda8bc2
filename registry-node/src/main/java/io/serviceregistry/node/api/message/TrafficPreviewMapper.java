package io.serviceregistry.node.api.message;

import io.serviceregistry.node.traffic.ClearPreview;
import io.serviceregistry.node.traffic.DrainPreview;
import io.serviceregistry.node.traffic.HealthyChange;
import io.serviceregistry.node.traffic.ShiftPreview;
import io.serviceregistry.node.traffic.SplitChange;
import io.serviceregistry.proto.v1.AffectedService;
import io.serviceregistry.proto.v1.DrainResponse;
import io.serviceregistry.proto.v1.GroupShare;
import io.serviceregistry.proto.v1.PreviewClearResponse;
import io.serviceregistry.proto.v1.ShiftTrafficResponse;
import io.serviceregistry.proto.v1.TrafficSplit;
import java.util.List;

/** Converts the previews of overrides to the responses of the public API, which then lack only the fields that describe the write and the stored override. */
public final class TrafficPreviewMapper {
    /** Bounds each list of a response, like a page. */
    private static final int MAX_LISTED = 1_000;

    /** A split has up to 26 groups with a selector each, so that fewer of them fit into a response. */
    private static final int MAX_SPLITS = 100;

    private TrafficPreviewMapper() {}

    public static DrainResponse.Builder drain(DrainPreview preview) {
        DrainResponse.Builder response = DrainResponse.newBuilder()
                .setRegistered(preview.registered())
                .setEmptiedServices((int) preview.services().stream()
                        .filter(HealthyChange::empties)
                        .count());
        response.addAllServices(affected(preview.services()));
        preview.uncovered().entrySet().stream()
                .limit(MAX_LISTED)
                .forEach(each -> response.addUncoveredNamespacesBuilder()
                        .setNamespace(each.getKey())
                        .setInstances(each.getValue()));
        preview.stillUnavailable().stream()
                .limit(MAX_LISTED)
                .forEach(key -> response.addStillUnavailableServicesBuilder()
                        .setNamespace(key.namespace())
                        .setService(key.service()));
        return response.addAllTrafficSplits(splits(preview.splits()))
                .setOmittedTrafficSplits(omitted(preview.splits()));
    }

    public static PreviewClearResponse.Builder clear(ClearPreview preview) {
        return PreviewClearResponse.newBuilder()
                .setRegistered(preview.registered())
                .setResumed(preview.resumed())
                .addAllServices(affected(preview.services()))
                .addAllTrafficSplits(splits(preview.splits()))
                .setOmittedTrafficSplits(omitted(preview.splits()));
    }

    public static ShiftTrafficResponse.Builder shift(ShiftPreview preview) {
        ShiftTrafficResponse.Builder response = ShiftTrafficResponse.newBuilder()
                .setOverride(InstanceProtoMapper.weightOverride(preview.override()))
                .setRegistered(preview.registered())
                .setResultingSharePercent(preview.percent())
                .setService(affected(preview.healthy()))
                .setWeightFactor(preview.factor())
                .setPreviousWeight(preview.previousWeight())
                .addAllWarnings(preview.warnings());
        if (preview.split() != null) {
            response.setTrafficSplit(split(preview.split()));
        }
        return response;
    }

    private static List<AffectedService> affected(List<HealthyChange> changes) {
        return changes.stream()
                .limit(MAX_LISTED)
                .map(TrafficPreviewMapper::affected)
                .toList();
    }

    private static AffectedService affected(HealthyChange change) {
        return AffectedService.newBuilder()
                .setNamespace(change.service().namespace())
                .setService(change.service().service())
                .setHealthyBefore(change.before())
                .setHealthyAfter(change.after())
                .build();
    }

    private static List<TrafficSplit> splits(List<SplitChange> changes) {
        return changes.stream()
                .limit(MAX_SPLITS)
                .map(TrafficPreviewMapper::split)
                .toList();
    }

    private static int omitted(List<SplitChange> changes) {
        return Math.max(0, changes.size() - MAX_SPLITS);
    }

    private static TrafficSplit split(SplitChange change) {
        TrafficSplit.Builder split = TrafficSplit.newBuilder()
                .setNamespace(change.service().namespace())
                .setService(change.service().service())
                .setWarmupEndsAtMillis(change.warmupEndsAtMillis());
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

package io.serviceregistry.node.traffic;

import io.serviceregistry.internal.WarmupSyntax;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How the calls of a service are divided among its groups before and after an override.
 *
 * @param warmupEndsAtMillis the registry time from which no warm-up lowers a share, or 0 if none does
 */
public record SplitChange(ServiceKey service, List<Group> groups, long warmupEndsAtMillis) {
    /**
     * The share of one group. Without an id and a selector, it has the instances of no other group.
     *
     * @param targetPercent the share that is set for the group after the override, or null if there is none
     */
    public record Group(
            String instanceId,
            String selector,
            double beforePercent,
            double afterPercent,
            @Nullable Double targetPercent) {
        public boolean exceedsTarget() {
            return targetPercent != null && ExceededShare.isFarAbove(afterPercent, targetPercent);
        }
    }

    /**
     * Compares the calls of the current instances with those after an override.
     *
     * @param discoverable false if the caller may not read the instances. Their metadata and zones then name no group
     */
    static SplitChange of(
            ServiceKey service,
            List<PreviewGroup> named,
            List<InstanceView> current,
            CallDistribution after,
            boolean discoverable,
            long nowMillis) {
        List<InstanceSpec> specs =
                current.stream().map(each -> each.instance().spec()).toList();
        List<PreviewGroup> groups = new ArrayList<>(named);
        if (discoverable) {
            groups.addAll(PreviewGroup.siblingsOf(named, specs));
        }
        PreviewGroup rest = PreviewGroup.outside(groups);
        if (specs.stream().anyMatch(rest.members())) {
            groups.add(rest);
        }
        CallDistribution before = CallDistribution.current(current);
        return new SplitChange(
                service,
                groups.stream()
                        .map(group -> new Group(
                                group.instanceId(),
                                group.selector(),
                                before.percentOf(group.members()),
                                after.percentOf(group.members()),
                                group.targetPercent()))
                        .toList(),
                warmupEnd(current, after, nowMillis));
    }

    /** An instance that is not ready now starts its warm-up with the override. */
    private static long warmupEnd(List<InstanceView> current, CallDistribution after, long nowMillis) {
        Set<InstanceKey> called = after.keys();
        return current.stream()
                .filter(each -> called.contains(each.instance().key()))
                .mapToLong(each -> each.isReady()
                        ? each.instance().weighting().warmupStartedAtMillis()
                                + each.instance().weighting().warmupMillis()
                        : nowMillis + WarmupSyntax.millis(each.instance().spec().metadata()))
                .filter(end -> end > nowMillis)
                .max()
                .orElse(0);
    }

    public boolean exceedsTarget() {
        return groups.stream().anyMatch(Group::exceedsTarget);
    }
}

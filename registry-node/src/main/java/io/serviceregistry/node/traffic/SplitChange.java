package io.serviceregistry.node.traffic;

import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How the calls of a service are divided among its groups before and after an override. */
public record SplitChange(ServiceKey service, List<Group> groups) {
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
            boolean discoverable) {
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
                        .toList());
    }

    public boolean exceedsTarget() {
        return groups.stream().anyMatch(Group::exceedsTarget);
    }
}

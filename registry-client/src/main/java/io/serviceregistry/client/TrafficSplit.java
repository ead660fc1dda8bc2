package io.serviceregistry.client;

import java.util.List;
import java.util.OptionalDouble;

/**
 * How the calls of a service are divided before and after an override. Ignores warm-ups and the zone preferences of callers.
 *
 * @param namespace the namespace of the service
 * @param service the name of the service
 * @param groups the groups that overrides select, followed by the remaining instances. An instance counts in each group that it matches
 */
public record TrafficSplit(String namespace, String service, List<Group> groups) {
    /**
     * The share of the calls that a group of instances gets.
     *
     * @param instanceId the id of the group's only instance, or empty
     * @param selector the selector of the group. If the id is empty too, the group has the instances that are in no other group
     * @param beforePercent the share before the override
     * @param afterPercent the share after the override
     * @param targetPercent the share that is set for the group after the override, or empty if there is none
     * @param exceedsTarget true if the group would get far more calls than its target
     */
    public record Group(
            String instanceId,
            String selector,
            double beforePercent,
            double afterPercent,
            OptionalDouble targetPercent,
            boolean exceedsTarget) {}

    public TrafficSplit {
        groups = List.copyOf(groups);
    }

    /** Returns true if a group, such as a canary, would get far more calls than its target. */
    public boolean exceedsTarget() {
        return groups.stream().anyMatch(Group::exceedsTarget);
    }
}

package io.serviceregistry.client.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.balance.ZonePreference;
import java.util.List;
import java.util.Map;

/**
 * The input of {@link RegistryLoadBalancer}, which the resolver attaches to its result. Unlike the addresses of that result, it covers all
 * zones, so that calls can leave a zone whose instances fail.
 *
 * @param retainable the instances whose working connections may stay in use while none of {@code groups} has connected. An instance that
 *     was changed or deregistered since it was last in {@code groups} equals none of them.
 */
record BalancedTargets(Map<Instance, EquivalentAddressGroup> groups, ZonePreference zone, List<Instance> retainable) {
    static final Attributes.Key<BalancedTargets> KEY = Attributes.Key.create("io.serviceregistry.targets");

    static final BalancedTargets NONE = new BalancedTargets(Map.of(), ZonePreference.of(""), List.of());

    /** Omits the instances, because gRPC logs the attributes of a result. */
    @Override
    public String toString() {
        return groups.size() + " instances";
    }
}

package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.internal.consul.ConsulMapping;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.protocol.common.WeightUnit;

/**
 * The load-balancing weights of an instance in the Consul API. Consul's default weight is 1 and the registry's is 100, and a service may
 * mix both. So Consul weights are stored multiplied by 100, and are returned as registered unless that would distort the ratios within the
 * service.
 */
public record ConsulWeights(int passing, int warning) {
    private static final int UNIT = InstanceSpec.DEFAULT_WEIGHT;
    private static final int MAX_CONSUL_WEIGHT = 65_535;

    /** Returns the Consul weights of an instance, given the {@link WeightUnit} of its service. */
    public static ConsulWeights of(ConsulInstance listing, int unit) {
        ConsulInstanceData.Service given = listing.document().service();
        int weight = listing.spec().weight();
        if (unit == UNIT && weight == ConsulMapping.weight(given.passing())) {
            return new ConsulWeights(given.passing(), given.warning());
        }
        int passing = Math.min(MAX_CONSUL_WEIGHT, WeightUnit.convert(weight, unit));
        // A weight of 0 would take the instance out of rotation.
        long warning = given.warning() == 0 ? 0 : Math.max(1, (long) passing * given.warning() / given.passing());
        return new ConsulWeights(passing, (int) Math.min(MAX_CONSUL_WEIGHT, warning));
    }
}

package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.node.api.validation.InstanceSanitizer;
import io.serviceregistry.node.core.catalog.InstanceSpec;

/**
 * The load-balancing weights of an instance in the Consul API. Consul's default weight is 1 and the registry's is 100, and a service may
 * mix both. So Consul weights are stored multiplied by 100, and are returned as registered unless that would distort the ratios within the
 * service.
 */
public record ConsulWeights(int passing, int warning) {
    private static final int UNIT = InstanceSpec.DEFAULT_WEIGHT;
    private static final int MAX_CONSUL_WEIGHT = 65_535;

    static int toRegistry(long passing) {
        return InstanceSanitizer.weight(passing * UNIT);
    }

    /** Returns true if a registry weight is not a multiple of 100, and so has no exact Consul equivalent. */
    public static boolean isFractional(int weight) {
        return weight % UNIT != 0;
    }

    /** Returns the Consul weights of an instance. {@code fractional} is true if any weight in its service is not a multiple of 100. */
    public static ConsulWeights of(ConsulInstance listing, boolean fractional) {
        ConsulInstanceData.Service given = listing.document().service();
        int weight = listing.spec().weight();
        if (!fractional && weight == toRegistry(given.passing())) {
            return new ConsulWeights(given.passing(), given.warning());
        }
        int passing = Math.min(MAX_CONSUL_WEIGHT, fractional ? weight : weight / UNIT);
        return new ConsulWeights(
                passing, (int) Math.min(MAX_CONSUL_WEIGHT, (long) passing * given.warning() / given.passing()));
    }
}

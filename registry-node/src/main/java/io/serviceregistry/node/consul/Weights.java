package io.serviceregistry.node.consul;

import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.service.Fitting;

/**
 * Consul's usual weight is 1 and the registry's is 100, and one service may have instances of both. So Consul's count a hundredfold, and
 * are shown as they were given unless that would spoil the ratios within the service.
 */
public record Weights(int passing, int warning) {
    private static final int UNIT = InstanceSpec.DEFAULT_WEIGHT;
    private static final int MAX_OF_CONSUL = 65_535;

    /** The weight of an instance in the registry's units; while a check warns, in the ratio that it gave Consul, and so perhaps 0. */
    public static int inForce(InstanceSpec spec) {
        if (!spec.origin().door().equals(Document.DOOR)
                || spec.checks().stream().noneMatch(check -> check.status() == CheckStatus.WARNING)) {
            return spec.weight();
        }
        Document.Service given = Document.of(spec).service();
        return given.warning() == 0
                ? 0
                : (int) Fitting.weight((long) spec.weight() * given.warning() / given.passing());
    }

    static long inTheRegistry(long passing) {
        return Fitting.weight(passing * UNIT);
    }

    /** True when it lies between two of Consul's. */
    static boolean isFine(int weight) {
        return weight % UNIT != 0;
    }

    /** {@code fine} is whether any weight of the service is. */
    static Weights of(Listing listing, boolean fine) {
        Document.Service given = listing.document().service();
        int weight = listing.spec().weight();
        if (!fine && weight == inTheRegistry(given.passing())) {
            return new Weights(given.passing(), given.warning());
        }
        int passing = Math.min(MAX_OF_CONSUL, fine ? weight : weight / UNIT);
        return new Weights(passing, (int) Math.min(MAX_OF_CONSUL, (long) passing * given.warning() / given.passing()));
    }
}

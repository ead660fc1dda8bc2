package io.serviceregistry.node.consul;

import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.service.Fitting;

/**
 * The load-balancing weights of an instance in the Consul API. Consul's default weight is 1 and the registry's is 100, and a service may
 * mix both. So Consul weights are stored multiplied by 100, and are returned as registered unless that would distort the ratios within the
 * service.
 */
public record Weights(int passing, int warning) {
    private static final int UNIT = InstanceSpec.DEFAULT_WEIGHT;
    private static final int MAX_OF_CONSUL = 65_535;

    /**
     * Returns the weight of an instance in registry units. While a check is in the warning state, the weight is scaled by the registered
     * ratio of Consul's {@code Warning} to {@code Passing} weight, and may be 0.
     */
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

    /** Returns true if a registry weight is not a multiple of 100, and so has no exact Consul equivalent. */
    static boolean isFine(int weight) {
        return weight % UNIT != 0;
    }

    /** Returns the Consul weights of an instance. {@code fine} is true if any weight in its service is not a multiple of 100. */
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

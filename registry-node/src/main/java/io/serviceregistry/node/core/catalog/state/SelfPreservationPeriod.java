package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.ServiceKey;

/**
 * A service that is in self-preservation, until the registry time {@code untilMillis} at the latest.
 *
 * @param minLive the number of live instances at which self-preservation ends, or {@link #ALL} if it started below
 *     {@link FeatureLevel#PARTITION_DETECTION}
 */
public record SelfPreservationPeriod(ServiceKey service, long untilMillis, long minLive, DetectedPartition partition)
        implements Fingerprint.Part {
    /** Threshold meaning that self-preservation ends only when none of the retained instances is expired any more. */
    public static final long ALL = 0;

    /** Creates a period without a known partition. */
    public SelfPreservationPeriod(ServiceKey service, long untilMillis, long minLive) {
        this(service, untilMillis, minLive, DetectedPartition.NONE);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(service).add(untilMillis);
        if (minLive != ALL) {
            fingerprint.add(minLive);
        }
        if (partition.isKnown()) {
            fingerprint.add(partition.zone()).add(partition.atMillis());
        }
    }
}

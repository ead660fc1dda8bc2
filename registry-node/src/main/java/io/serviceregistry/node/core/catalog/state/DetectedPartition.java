package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.common.FeatureLevel;

/**
 * The mass expiry because of which a service is in self-preservation.
 *
 * @param zone the failure domain: a zone, or the empty string for the whole registry
 * @param atMillis the registry time at which the domain was unresponsive by its recent expiries alone
 */
public record DetectedPartition(String zone, long atMillis) {
    /** The value for self-preservation that started below {@link FeatureLevel#RECENT_EVIDENCE}. */
    public static final DetectedPartition NONE = new DetectedPartition("", 0);

    public boolean isKnown() {
        return atMillis != 0;
    }
}

package io.serviceregistry.internal;

import java.time.Duration;

/**
 * The time for which a view, template or mirror retains an instance that is missing after its cluster lost data or was recovered. An
 * instance with a TTL is retained for that TTL, within which a running client finds its lease unknown and registers again.
 */
public final class DataLossRetention {
    /** The retention of an instance without a TTL, which gives a bridge or an operator time to register it again. */
    public static final Duration WITHOUT_TTL = Duration.ofMinutes(5);

    private DataLossRetention() {}
}

package io.serviceregistry.client;

import java.util.List;
import java.util.OptionalDouble;

/**
 * One page of the weight overrides, with their shares. Different pages may reflect different revisions.
 *
 * @param header the responding node and the revision of the response
 * @param overrides the overrides, sorted by scope
 * @param nextPageToken the token that requests the next page, or empty on the last page
 */
public record TrafficShiftPage(AnswerHeader header, List<Entry> overrides, String nextPageToken) {
    /**
     * A stored weight override.
     *
     * @param override the override with its current weight, which is 0 for the shares 0 and 100
     * @param sharePercent the share that the registry maintains, or empty if the weight is fixed
     */
    public record Entry(WeightOverride override, OptionalDouble sharePercent) {}

    public TrafficShiftPage {
        overrides = List.copyOf(overrides);
    }
}

package io.serviceregistry.client;

import java.util.List;

/**
 * One page of weight overrides. Different pages may reflect different revisions.
 *
 * @param header the responding node and the revision of the response
 * @param overrides the overrides, sorted by service, instance id and selector
 * @param nextPageToken the token that requests the next page, or empty on the last page
 */
public record WeightOverridePage(AnswerHeader header, List<WeightOverride> overrides, String nextPageToken) {
    public WeightOverridePage {
        overrides = List.copyOf(overrides);
    }

    /** Returns true if another page follows this one. */
    public boolean hasNext() {
        return !nextPageToken.isEmpty();
    }
}

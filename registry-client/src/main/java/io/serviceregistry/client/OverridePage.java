package io.serviceregistry.client;

import java.util.List;

/**
 * One page of status overrides. Different pages may reflect different revisions.
 *
 * @param header the responding node and the revision of the response
 * @param overrides the overrides of instances, then of services, then of zones, each group sorted by name
 * @param nextPageToken the token that requests the next page, or empty on the last page
 */
public record OverridePage(AnswerHeader header, List<StatusOverride> overrides, String nextPageToken) {

    public OverridePage {
        overrides = List.copyOf(overrides);
    }

    /** Returns true if another page follows this one. */
    public boolean hasNext() {
        return !nextPageToken.isEmpty();
    }
}

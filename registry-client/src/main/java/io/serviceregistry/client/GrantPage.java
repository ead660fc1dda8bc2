package io.serviceregistry.client;

import java.util.List;

/**
 * One page of permission grants. Different pages may reflect different revisions.
 *
 * @param header the responding node and the revision of the response
 * @param grants the grants, sorted by principal
 * @param nextPageToken the token that requests the next page, or empty on the last page
 */
public record GrantPage(AnswerHeader header, List<Grant> grants, String nextPageToken) {
    public GrantPage {
        grants = List.copyOf(grants);
    }

    /** Returns true if another page follows this one. */
    public boolean hasNext() {
        return !nextPageToken.isEmpty();
    }
}

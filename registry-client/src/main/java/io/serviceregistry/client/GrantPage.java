package io.serviceregistry.client;

import java.util.List;

/**
 * A page of grants. Each page is of its own revision.
 *
 * @param header where and when
 * @param grants in the order of their names
 * @param nextPageToken asks for the next page; empty when this is the last
 */
public record GrantPage(AnswerHeader header, List<Grant> grants, String nextPageToken) {
    public GrantPage {
        grants = List.copyOf(grants);
    }

    /** Whether there is a next page. */
    public boolean hasNext() {
        return !nextPageToken.isEmpty();
    }
}

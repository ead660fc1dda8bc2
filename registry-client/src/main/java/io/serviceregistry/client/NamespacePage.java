package io.serviceregistry.client;

import java.util.List;

/**
 * One page of namespaces. Different pages may reflect different revisions.
 *
 * @param header the responding node and the revision of the response
 * @param namespaces the namespaces, sorted by name
 * @param nextPageToken the token that requests the next page, or empty on the last page
 */
public record NamespacePage(AnswerHeader header, List<NamespaceSummary> namespaces, String nextPageToken) {

    public NamespacePage {
        namespaces = List.copyOf(namespaces);
    }

    /** Returns true if another page follows this one. */
    public boolean hasNext() {
        return !nextPageToken.isEmpty();
    }
}

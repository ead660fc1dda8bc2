package io.serviceregistry.client;

import java.util.List;

/**
 * One page of the change history of a service.
 *
 * @param header the responding node and the revision of the response
 * @param entries the changes, newest first
 * @param nextPageToken the token that requests the next page, or empty on the last page
 */
public record HistoryPage(AnswerHeader header, List<HistoryEntry> entries, String nextPageToken) {
    public HistoryPage {
        entries = List.copyOf(entries);
    }

    /** Returns true if another page follows this one. */
    public boolean hasNext() {
        return !nextPageToken.isEmpty();
    }
}

package io.serviceregistry.client;

import java.util.List;

/**
 * A page of the history of a service.
 *
 * @param header where and when
 * @param entries the newest first
 * @param nextPageToken asks for the next page; empty when this is the last
 */
public record HistoryPage(AnswerHeader header, List<HistoryEntry> entries, String nextPageToken) {
    public HistoryPage {
        entries = List.copyOf(entries);
    }

    /** Whether there is a next page. */
    public boolean hasNext() {
        return !nextPageToken.isEmpty();
    }
}

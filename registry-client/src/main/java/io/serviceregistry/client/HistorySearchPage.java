package io.serviceregistry.client;

import java.util.List;

/**
 * One page of the results of a search in the change history.
 *
 * @param header the responding node and the revision of the response
 * @param matches the changes, newest first
 * @param nextPageToken the token that requests the next page, or empty on the last page
 */
public record HistorySearchPage(AnswerHeader header, List<Match> matches, String nextPageToken) {
    public HistorySearchPage {
        matches = List.copyOf(matches);
    }

    /**
     * A change and the instance that it affected. Zone and endpoint are empty for changes from below feature level 11.
     *
     * @param key the instance
     * @param zone its zone, or empty
     * @param endpoint the scheme, host and port of its first endpoint, or empty
     * @param change the change
     */
    public record Match(InstanceKey key, String zone, String endpoint, HistoryEntry change) {}
}

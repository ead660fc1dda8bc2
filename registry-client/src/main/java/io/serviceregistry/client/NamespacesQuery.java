package io.serviceregistry.client;

import java.util.Objects;

/**
 * A query for one page of namespaces.
 *
 * @param pageSize the maximum number of namespaces to return, 1 to 1,000
 * @param pageToken the token from the previous page, or empty for the first page
 * @param read the consistency of the read
 */
public record NamespacesQuery(int pageSize, String pageToken, ReadOptions read) {

    /** The default number of namespaces per page. */
    public static final int DEFAULT_PAGE_SIZE = 100;

    public NamespacesQuery {
        if (pageSize <= 0) {
            throw new IllegalArgumentException("pageSize: " + pageSize + " (expected: > 0)");
        }
        Objects.requireNonNull(pageToken, "pageToken");
        Objects.requireNonNull(read, "read");
    }

    /** Returns a linearizable query for the first page of namespaces. */
    public static NamespacesQuery all() {
        return new NamespacesQuery(DEFAULT_PAGE_SIZE, "", ReadOptions.linearizable());
    }

    /** Returns a copy of this query with the given page size, 1 to 1,000. */
    public NamespacesQuery withPageSize(int pageSize) {
        return new NamespacesQuery(pageSize, pageToken, read);
    }

    /** Returns a copy of this query that requests the page with the given token. */
    public NamespacesQuery withPageToken(String pageToken) {
        return new NamespacesQuery(pageSize, pageToken, read);
    }

    /** Returns a copy of this query with the given read consistency. */
    public NamespacesQuery withRead(ReadOptions read) {
        return new NamespacesQuery(pageSize, pageToken, read);
    }
}

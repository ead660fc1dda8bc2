package io.serviceregistry.client;

import java.util.Objects;

/**
 * A query for one page of the active weight overrides.
 *
 * @param namespace the namespace to restrict the result to, or empty for all namespaces
 * @param pageSize the maximum number of overrides to return, 1 to 1,000
 * @param pageToken the token from the previous page, or empty for the first page
 * @param read the consistency of the read
 */
public record OverridesQuery(String namespace, int pageSize, String pageToken, ReadOptions read) {

    /** The default number of overrides per page. */
    public static final int DEFAULT_PAGE_SIZE = 100;

    public OverridesQuery {
        Objects.requireNonNull(namespace, "namespace");
        if (pageSize <= 0) {
            throw new IllegalArgumentException("pageSize: " + pageSize + " (expected: > 0)");
        }
        Objects.requireNonNull(pageToken, "pageToken");
        Objects.requireNonNull(read, "read");
    }

    /** Returns a linearizable query for the first page of the overrides in all namespaces. */
    public static OverridesQuery all() {
        return new OverridesQuery("", DEFAULT_PAGE_SIZE, "", ReadOptions.linearizable());
    }

    /** Returns a copy of this query that is restricted to one namespace. */
    public OverridesQuery withNamespace(String namespace) {
        return new OverridesQuery(namespace, pageSize, pageToken, read);
    }

    /** Returns a copy of this query with the given page size, 1 to 1,000. */
    public OverridesQuery withPageSize(int pageSize) {
        return new OverridesQuery(namespace, pageSize, pageToken, read);
    }

    /** Returns a copy of this query that requests the page with the given token. */
    public OverridesQuery withPageToken(String pageToken) {
        return new OverridesQuery(namespace, pageSize, pageToken, read);
    }

    /** Returns a copy of this query with the given read consistency. */
    public OverridesQuery withRead(ReadOptions read) {
        return new OverridesQuery(namespace, pageSize, pageToken, read);
    }
}

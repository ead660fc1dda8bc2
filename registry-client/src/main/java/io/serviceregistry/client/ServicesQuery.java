package io.serviceregistry.client;

import java.util.Objects;

/**
 * A query for one page of the services in a namespace.
 *
 * @param namespace the namespace to list, {@code *} for all, or empty for that of the client
 * @param pageSize the maximum number of services to return, 1 to 1,000
 * @param pageToken the token from the previous page, or empty for the first page
 * @param read the consistency of the read
 */
public record ServicesQuery(String namespace, int pageSize, String pageToken, ReadOptions read) {

    /** The default number of services per page. */
    public static final int DEFAULT_PAGE_SIZE = 100;

    public ServicesQuery {
        Objects.requireNonNull(namespace, "namespace");
        if (pageSize <= 0) {
            throw new IllegalArgumentException("pageSize: " + pageSize + " (expected: > 0)");
        }
        Objects.requireNonNull(pageToken, "pageToken");
        Objects.requireNonNull(read, "read");
    }

    /** Returns a linearizable query for the first page of the services in a namespace. */
    public static ServicesQuery of(String namespace) {
        return new ServicesQuery(namespace, DEFAULT_PAGE_SIZE, "", ReadOptions.linearizable());
    }

    /** Returns a copy of this query with the given page size, 1 to 1,000. */
    public ServicesQuery withPageSize(int pageSize) {
        return new ServicesQuery(namespace, pageSize, pageToken, read);
    }

    /** Returns a copy of this query that requests the page with the given token. */
    public ServicesQuery withPageToken(String pageToken) {
        return new ServicesQuery(namespace, pageSize, pageToken, read);
    }

    /** Returns a copy of this query with the given read consistency. */
    public ServicesQuery withRead(ReadOptions read) {
        return new ServicesQuery(namespace, pageSize, pageToken, read);
    }
}

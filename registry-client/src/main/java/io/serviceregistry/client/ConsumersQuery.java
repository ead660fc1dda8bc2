package io.serviceregistry.client;

import io.serviceregistry.internal.ServiceName;

/**
 * A query for one page of the consumers of a service.
 *
 * @param namespace the namespace of the service, or empty for that of the client
 * @param service the name of the service
 * @param pageSize the maximum number of consumers to return, 1 to 1,000
 * @param pageToken the token from the previous page, or empty for the first page
 */
public record ConsumersQuery(String namespace, String service, int pageSize, String pageToken) {
    public ConsumersQuery {
        if (pageSize <= 0) {
            throw new IllegalArgumentException("pageSize: " + pageSize + " (expected: > 0)");
        }
    }

    /** Returns a query for the first 100 consumers of {@code NAMESPACE/SERVICE}, or of a service in the client's namespace. */
    public static ConsumersQuery of(String service) {
        ServiceName name = ServiceName.parse(service);
        return new ConsumersQuery(name.namespace(), name.service(), 100, "");
    }

    /** Returns a copy of this query for the given namespace. */
    public ConsumersQuery withNamespace(String namespace) {
        return new ConsumersQuery(namespace, service, pageSize, pageToken);
    }

    /** Returns a copy of this query with the given page size, 1 to 1,000. */
    public ConsumersQuery withPageSize(int pageSize) {
        return new ConsumersQuery(namespace, service, pageSize, pageToken);
    }

    /** Returns a copy of this query that requests the page with the given token. */
    public ConsumersQuery withPageToken(String pageToken) {
        return new ConsumersQuery(namespace, service, pageSize, pageToken);
    }
}

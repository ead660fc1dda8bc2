package io.serviceregistry.client;

/**
 * A query for one page of the change history of a service.
 *
 * @param namespace the namespace of the service
 * @param service the name of the service
 * @param instanceId the instance to restrict the history to, or empty for all instances
 * @param pageSize the maximum number of changes to return, 1 to 1,000
 * @param pageToken the token from the previous page, or empty for the first page
 * @param read the consistency of the read
 */
public record HistoryQuery(
        String namespace, String service, String instanceId, int pageSize, String pageToken, ReadOptions read) {
    public HistoryQuery {
        if (pageSize <= 0) {
            throw new IllegalArgumentException("pageSize: " + pageSize + " (expected: > 0)");
        }
    }

    /** Returns a linearizable query for the last 100 changes of a service in the default namespace. */
    public static HistoryQuery of(String service) {
        return new HistoryQuery(InstanceKey.DEFAULT_NAMESPACE, service, "", 100, "", ReadOptions.linearizable());
    }

    /** Returns a copy of this query for the given namespace. */
    public HistoryQuery withNamespace(String namespace) {
        return new HistoryQuery(namespace, service, instanceId, pageSize, pageToken, read);
    }

    /** Returns a copy of this query that is restricted to one instance. */
    public HistoryQuery withInstanceId(String instanceId) {
        return new HistoryQuery(namespace, service, instanceId, pageSize, pageToken, read);
    }

    /** Returns a copy of this query with the given page size, 1 to 1,000. */
    public HistoryQuery withPageSize(int pageSize) {
        return new HistoryQuery(namespace, service, instanceId, pageSize, pageToken, read);
    }

    /** Returns a copy of this query that requests the page with the given token. */
    public HistoryQuery withPageToken(String pageToken) {
        return new HistoryQuery(namespace, service, instanceId, pageSize, pageToken, read);
    }

    /** Returns a copy of this query with the given read consistency. */
    public HistoryQuery withRead(ReadOptions read) {
        return new HistoryQuery(namespace, service, instanceId, pageSize, pageToken, read);
    }
}

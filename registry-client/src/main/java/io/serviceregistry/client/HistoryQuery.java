package io.serviceregistry.client;

/**
 * Asks for a page of the history of a service.
 *
 * @param namespace the namespace
 * @param service the service
 * @param instanceId only of this instance; empty for all
 * @param pageSize the most changes to answer with, 1 to 1,000
 * @param pageToken from the page before; empty for the first page
 * @param read how fresh the answer must be
 */
public record HistoryQuery(
        String namespace, String service, String instanceId, int pageSize, String pageToken, ReadOptions read) {
    public HistoryQuery {
        if (pageSize <= 0) {
            throw new IllegalArgumentException("pageSize: " + pageSize + " (expected: > 0)");
        }
    }

    /** The last hundred changes of a service of the default namespace, linearizably. */
    public static HistoryQuery of(String service) {
        return new HistoryQuery(InstanceKey.DEFAULT_NAMESPACE, service, "", 100, "", ReadOptions.linearizable());
    }

    /** In this namespace instead. */
    public HistoryQuery withNamespace(String namespace) {
        return new HistoryQuery(namespace, service, instanceId, pageSize, pageToken, read);
    }

    /** Of this instance only. */
    public HistoryQuery withInstanceId(String instanceId) {
        return new HistoryQuery(namespace, service, instanceId, pageSize, pageToken, read);
    }

    /** With this page size instead. */
    public HistoryQuery withPageSize(int pageSize) {
        return new HistoryQuery(namespace, service, instanceId, pageSize, pageToken, read);
    }

    /** The page that this token asks for. */
    public HistoryQuery withPageToken(String pageToken) {
        return new HistoryQuery(namespace, service, instanceId, pageSize, pageToken, read);
    }

    /** As fresh as this instead. */
    public HistoryQuery withRead(ReadOptions read) {
        return new HistoryQuery(namespace, service, instanceId, pageSize, pageToken, read);
    }
}

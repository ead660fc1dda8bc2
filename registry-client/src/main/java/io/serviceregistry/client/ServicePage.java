package io.serviceregistry.client;

import java.util.List;

/**
 * One page of services. Different pages may reflect different revisions.
 *
 * @param header the responding node and the revision of the response
 * @param services the services, sorted by name
 * @param nextPageToken the token that requests the next page, or empty on the last page
 */
public record ServicePage(AnswerHeader header, List<ServiceSummary> services, String nextPageToken) {

    public ServicePage {
        services = List.copyOf(services);
    }

    /** Returns true if another page follows this one. */
    public boolean hasNext() {
        return !nextPageToken.isEmpty();
    }
}

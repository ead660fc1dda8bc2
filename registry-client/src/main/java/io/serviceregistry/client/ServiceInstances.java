package io.serviceregistry.client;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The response to a service lookup: the matching instances at one revision, or one page of them.
 *
 * @param header the responding node and the revision of the response
 * @param service the name of the requested service
 * @param instances the instances on this page, sorted by id
 * @param emptyReason the reason why no instance matches, or null if any does, even on an earlier page
 * @param held true while the service is in self-preservation, during which expired instances are returned as healthy
 * @param total the number of instances of the service before filtering
 * @param matching the number of matching instances on all pages
 * @param spilledOver true if the preferred zone has too few healthy instances, so that the result covers all zones
 * @param nextPageToken the token that requests the next page, or empty on the last page
 * @param otherNamespaces if the service does not exist, up to 10 namespaces in which the caller may discover a service of that name
 */
public record ServiceInstances(
        AnswerHeader header,
        String service,
        List<Instance> instances,
        @Nullable EmptyReason emptyReason,
        boolean held,
        int total,
        int matching,
        boolean spilledOver,
        String nextPageToken,
        List<String> otherNamespaces) {

    public ServiceInstances {
        Objects.requireNonNull(header, "header");
        Objects.requireNonNull(service, "service");
        instances = List.copyOf(instances);
        Objects.requireNonNull(nextPageToken, "nextPageToken");
        otherNamespaces = List.copyOf(otherNamespaces);
    }

    /** Returns the reason why no instance matches the query, or empty if any does. */
    public Optional<EmptyReason> whyEmpty() {
        return Optional.ofNullable(emptyReason);
    }

    /** Returns true if another page follows this one. */
    public boolean hasNext() {
        return !nextPageToken.isEmpty();
    }
}

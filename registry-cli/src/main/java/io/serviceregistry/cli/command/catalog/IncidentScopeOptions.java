package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.client.HoldPage;
import io.serviceregistry.client.IncidentQuery;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --namespace} and {@code --zone} options of the commands that cover all namespaces by default, as an outage does. */
final class IncidentScopeOptions {
    @Option(
            names = {"-n", "--namespace", "--ns"},
            paramLabel = "NAMESPACE",
            description = "Namespace to use. Default: 'default' with SERVICE, otherwise all namespaces.")
    private @Nullable String namespace;

    @Option(names = "--zone", paramLabel = "ZONE", description = "Select by the zone of the instances.")
    private @Nullable String zone;

    /** Returns the namespace, or an empty string for all. An empty argument, as from an unset variable, does not select all. */
    String namespaceFor(String service) {
        int slash = service.indexOf('/');
        if (slash >= 0) {
            String prefix = service.substring(0, slash);
            if (prefix.isEmpty() || nameOf(service).isEmpty() || (namespace != null && !namespace.equals(prefix))) {
                throw new IllegalArgumentException(
                        "SERVICE: " + service + " (expected: NAME, or NAMESPACE/NAME without another --namespace)");
            }
            return prefix;
        }
        if (namespace == null) {
            return service.isEmpty() ? "" : InstanceKey.DEFAULT_NAMESPACE;
        }
        return namespace.isEmpty() ? InstanceKey.DEFAULT_NAMESPACE : namespace;
    }

    /** Returns the name of a service, which may be given as {@code namespace/name}, as these commands print it. */
    static String nameOf(String service) {
        return service.substring(service.indexOf('/') + 1);
    }

    /** Returns the zone, or an empty string for all. */
    String zone() {
        if (zone != null && zone.isEmpty()) {
            throw new IllegalArgumentException("--zone: empty (expected: the name of a zone)");
        }
        return zone == null ? "" : zone;
    }

    IncidentQuery query(String service, int limit, String pageToken, ReadOptions read) {
        return new IncidentQuery(
                namespaceFor(service),
                nameOf(service),
                zone(),
                Math.min(limit, PagedListing.PAGE_SIZE),
                pageToken,
                read);
    }

    PagedListing<HoldPage.Hold> holds(RegistryClient client, ReadOptions read) {
        return PagedListing.fetchAll(
                token -> client.listHolds(query("", PagedListing.PAGE_SIZE, token, read)),
                HoldPage::holds,
                HoldPage::nextPageToken,
                HoldPage::header);
    }
}

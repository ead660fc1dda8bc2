package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.internal.ServiceName;
import io.serviceregistry.proto.v1.Hold;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.ListHoldsRequest;
import io.serviceregistry.proto.v1.ListHoldsResponse;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code --namespace} and {@code --zone} options of the commands that cover all namespaces by default, as an outage does. */
final class IncidentScopeOptions {
    @Spec
    private @Nullable CommandSpec options;

    @Option(
            names = {"-n", "--namespace", "--ns"},
            paramLabel = "NAMESPACE",
            description =
                    "Namespace to use. Default: REGISTRY_NAMESPACE, then 'default' with SERVICE, and otherwise all namespaces.")
    private @Nullable String namespace;

    @Option(names = "--zone", paramLabel = "ZONE", description = "Select by the zone of the instances.")
    private @Nullable String zone;

    /** Returns the namespace, or an empty string for all. */
    String namespaceFor(String service) {
        ServiceName name = ServiceName.parse(service);
        String selected = Objects.requireNonNullElse(namespace, service.isEmpty() ? "" : InstanceKey.DEFAULT_NAMESPACE);
        if (service.isEmpty()) {
            return ServiceName.emptyIfAll(selected);
        }
        return isNamespaceGiven() ? name.requireIn(selected) : name.namespaceOr(selected);
    }

    /** Returns false if the namespace is absent, or comes from the environment. */
    private boolean isNamespaceGiven() {
        return !Objects.requireNonNull(options)
                .findOption("--namespace")
                .originalStringValues()
                .isEmpty();
    }

    /** Returns the name of a service, which may be given as {@code namespace/name}, as these commands print it. */
    static String nameOf(String service) {
        return ServiceName.parse(service).service();
    }

    /** Returns the zone, or an empty string for all. */
    String zone() {
        if (zone != null && zone.isEmpty()) {
            throw new IllegalArgumentException("--zone: empty (expected: the name of a zone)");
        }
        return zone == null ? "" : zone;
    }

    /** Returns the selected services in self-preservation, or only the given one unless its name is empty. */
    PagedListing<Hold> holds(AdminCalls admin, String service, ReadOptions read) {
        var request = ListHoldsRequest.newBuilder()
                .setNamespace(namespaceFor(service))
                .setService(nameOf(service))
                .setZone(zone())
                .setPageSize(PagedListing.PAGE_SIZE)
                .setRead(AdminCalls.readOptions(read));
        return PagedListing.fetchAll(
                token -> admin.inHomeOf(request.getNamespace())
                        .call(
                                IncidentServiceGrpc.getListHoldsMethod(),
                                request.setPageToken(token).build()),
                ListHoldsResponse::getHoldsList,
                ListHoldsResponse::getNextPageToken,
                page -> AdminCalls.header(page.getHeader()));
    }
}

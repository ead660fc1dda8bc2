package io.serviceregistry.cli.kubernetes.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.kubernetes.model.KubeEndpointSliceReader;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubeObject;
import io.serviceregistry.cli.kubernetes.model.KubeServiceEntry;
import io.serviceregistry.cli.kubernetes.model.KubeServiceReader;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The kinds of objects that the bridge reads and writes. */
public enum KubeResource {
    SERVICES("Service", "/api/v1", "services"),
    ENDPOINT_SLICES("EndpointSlice", "/apis/discovery.k8s.io/v1", "endpointslices"),
    SERVICE_ENTRIES("ServiceEntry", "/apis/networking.istio.io/v1", "serviceentries");

    /** Stands for all namespaces where a namespace is expected. */
    public static final String ALL_NAMESPACES = "";

    private final String kind;
    private final String group;
    private final String plural;

    KubeResource(String kind, String group, String plural) {
        this.kind = kind;
        this.group = group;
        this.plural = plural;
    }

    /** Returns true if the set contains this namespace or {@link #ALL_NAMESPACES}. */
    public static boolean includes(Set<String> namespaces, String namespace) {
        return namespaces.contains(ALL_NAMESPACES) || namespaces.contains(namespace);
    }

    /** Describes a failed list or watch. */
    public String describeReadFailure(String namespace, IOException failure) {
        boolean istio = this == SERVICE_ENTRIES;
        boolean undefined = istio
                && failure instanceof KubeStatusException status
                && status.code() == KubeStatusException.NOT_FOUND;
        return "cannot read " + (istio ? "ServiceEntries" : kind + 's')
                + (namespace.isEmpty() ? "" : " in " + namespace) + ": " + failure.getMessage()
                + (undefined ? "; install Istio, or remove --istio-domain" : "");
    }

    String kind() {
        return kind;
    }

    String path(String namespace) {
        return group + (namespace.isEmpty() ? "" : "/namespaces/" + namespace) + '/' + plural;
    }

    String path(KubeName name) {
        return path(name.namespace()) + '/' + name.name();
    }

    /** Returns the object, or empty if it has no valid name, which is reported to {@code skipped}. */
    Optional<KubeObject> read(JsonNode json, Consumer<String> skipped) {
        try {
            return Optional.of(
                    switch (this) {
                        case SERVICES -> KubeServiceReader.read(json);
                        case ENDPOINT_SLICES -> KubeEndpointSliceReader.read(json);
                        case SERVICE_ENTRIES -> KubeServiceEntry.read(json);
                    });
        } catch (IllegalArgumentException e) {
            skipped.accept("an object of kind " + kind + ": " + e.getMessage());
            return Optional.empty();
        }
    }
}

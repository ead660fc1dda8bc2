package io.serviceregistry.node.api.validation;

import io.serviceregistry.internal.EndpointMetadata;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import java.util.function.BiConsumer;

/** Presents an instance's further endpoints as {@link EndpointMetadata}, for the APIs that have only one address per instance. */
public final class DerivedMetadata {

    private DerivedMetadata() {}

    public static void forEach(InstanceSpec spec, BiConsumer<String, String> entries) {
        for (Endpoint endpoint : spec.endpoints()) {
            if (EndpointMetadata.appliesTo(endpoint.name())) {
                ParsedEndpoint address = ParsedEndpoint.of(endpoint.uri());
                EndpointMetadata.derive(
                        endpoint.name(), endpoint.uri(), address.scheme(), address.host(), address.port(), entries);
            }
        }
    }
}

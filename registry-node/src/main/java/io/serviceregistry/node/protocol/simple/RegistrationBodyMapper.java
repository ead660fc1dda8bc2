package io.serviceregistry.node.protocol.simple;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Maps the body of a registration in the simple HTTP API to the input of the register operation. */
final class RegistrationBodyMapper {
    static final String ROLES = "authorizedRoles";

    private RegistrationBodyMapper() {}

    static InstanceSpec.Builder draft(SimpleApiInstanceRef target, LenientJsonObject body) {
        requireNoRoles(body);
        InstanceSpec.Builder spec = InstanceSpec.builder(target.key())
                .endpoints(endpoints(target, body))
                .metadata(new TreeMap<>(body.stringMap("metadata")))
                .tags(body.findStrings("tags").orElse(List.of()))
                .removeAfterMillis(InstanceValidator.DEFAULT_REMOVE_AFTER_MILLIS);
        body.findNumber("weight", 1, InstanceValidator.MAX_WEIGHT).ifPresent(weight -> spec.weight((int) weight));
        // An expired instance is removed after one more TTL. Until then, a heartbeat revives it.
        target.format()
                .ttlSeconds(body)
                .ifPresent(seconds -> spec.ttlMillis(seconds * 1_000).removeAfterMillis(seconds * 1_000));
        return spec;
    }

    /** Returns the endpoints, starting with the instance's address as the primary endpoint. */
    private static List<Endpoint> endpoints(SimpleApiInstanceRef target, LenientJsonObject body) {
        List<Endpoint> endpoints = new ArrayList<>();
        endpoints.add(new Endpoint("", target.uri()));
        body.objects("endpoints").forEach(each -> endpoints.add(new Endpoint(each.text("type"), each.text("url"))));
        return endpoints;
    }

    /** Rejects the field with which other registries restrict access. If it were ignored, a client would assume a protection that it lacks. */
    private static void requireNoRoles(LenientJsonObject body) {
        if (!body.findStrings(ROLES).orElse(List.of()).isEmpty()) {
            throw FieldValidationException.describing(
                    ROLES,
                    "not empty",
                    "none, because roles restrict nothing here; grant discover only to the service's callers,"
                            + " or put the roles into metadata if another program enforces them");
        }
    }
}

package io.serviceregistry.node.protocol.simple;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.validation.UnvalidatedInstance;
import io.serviceregistry.node.core.catalog.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Maps the body of a registration in the simple HTTP API to the input of the register operation. */
final class RegistrationBodyMapper {
    static final String ROLES = "authorizedRoles";
    private static final long MAX_WEIGHT = 1_000_000;

    private RegistrationBodyMapper() {}

    static UnvalidatedInstance draft(InstanceReference target, LenientJsonObject body) {
        return new UnvalidatedInstance(
                target.key(),
                endpoints(target, body),
                metadata(body),
                body.findStrings("tags").orElse(List.of()),
                "",
                body.findNumber("weight", 1, MAX_WEIGHT).orElse(0),
                null,
                List.of(),
                target.format().lease(body));
    }

    /** Returns the endpoints, starting with the instance's address as the primary endpoint. */
    private static List<Endpoint> endpoints(InstanceReference target, LenientJsonObject body) {
        List<Endpoint> endpoints = new ArrayList<>();
        endpoints.add(new Endpoint("", target.uri()));
        body.objects("endpoints").forEach(each -> endpoints.add(new Endpoint(each.text("type"), each.text("url"))));
        return endpoints;
    }

    /** Returns the metadata, including {@code authorizedRoles} as a comma-separated entry. The registry does not enforce these roles. */
    private static Map<String, String> metadata(LenientJsonObject body) {
        Map<String, String> metadata = body.stringMap("metadata");
        body.findStrings(ROLES).ifPresent(roles -> {
            roles.forEach(RegistrationBodyMapper::checkRole);
            if (metadata.put(ROLES, String.join(",", roles)) != null) {
                throw FieldValidationException.describing(
                        "metadata." + ROLES, "given", "absent when " + ROLES + " is given");
            }
        });
        return metadata;
    }

    private static void checkRole(String role) {
        if (role.isEmpty() || role.indexOf(',') >= 0) {
            throw new FieldValidationException(ROLES, role, "texts that are not empty and have no comma");
        }
    }
}

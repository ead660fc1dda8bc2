package io.serviceregistry.node.http.small;

import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.service.InstanceDraft;
import io.serviceregistry.node.service.InvalidFieldException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Maps the body of a registration in the simple HTTP API to the input of the register operation. */
final class RegistrationBody {
    private static final String ROLES = "authorizedRoles";
    private static final long MAX_WEIGHT = 1_000_000;

    private RegistrationBody() {}

    static InstanceDraft draft(Target target, JsonBody body) {
        return new InstanceDraft(
                target.key(),
                endpoints(target, body),
                metadata(body),
                body.findTexts("tags").orElse(List.of()),
                "",
                body.findNumber("weight", 1, MAX_WEIGHT).orElse(0),
                null,
                List.of(),
                target.shape().lease(body));
    }

    /** Returns the endpoints, starting with the instance's address as the primary endpoint. */
    private static List<Endpoint> endpoints(Target target, JsonBody body) {
        List<Endpoint> endpoints = new ArrayList<>();
        endpoints.add(new Endpoint("", target.uri()));
        body.objects("endpoints").forEach(each -> endpoints.add(new Endpoint(each.text("type"), each.text("url"))));
        return endpoints;
    }

    /** Returns the metadata, including {@code authorizedRoles} as a comma-separated entry. The registry does not enforce these roles. */
    private static Map<String, String> metadata(JsonBody body) {
        Map<String, String> metadata = body.textsByName("metadata");
        body.findTexts(ROLES).ifPresent(roles -> {
            roles.forEach(RegistrationBody::checkRole);
            if (metadata.put(ROLES, String.join(",", roles)) != null) {
                throw InvalidFieldException.noting("metadata." + ROLES, "given", "absent when " + ROLES + " is given");
            }
        });
        return metadata;
    }

    private static void checkRole(String role) {
        if (role.isEmpty() || role.indexOf(',') >= 0) {
            throw new InvalidFieldException(ROLES, role, "texts that are not empty and have no comma");
        }
    }
}

package io.serviceregistry.cli.agent.consul.config;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.agent.definition.DefinitionException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A Consul service of the agent, as a file or a request defines it.
 *
 * @param json the body of {@code agent/service/register} without checks, which must not be modified
 * @param token the token of the definition, or empty
 */
public record AgentServiceDefinition(
        String id, String name, ObjectNode json, List<AgentCheckDefinition> checks, String token) {
    /** Maximum number of checks of a service, which is the registry's limit. */
    public static final int MAX_CHECKS = 16;

    /** Reads a service with its checks, or throws a {@link DefinitionException}. */
    public static AgentServiceDefinition read(ConsulFields service) {
        String name = service.text("name");
        if (name.isBlank()) {
            throw service.error("Missing service name");
        }
        if (service.has("kind", "proxy", "connect")
                || service.object("connect").find("sidecar_service").isPresent()) {
            throw service.error("Connect is not supported: remove kind, proxy and connect from the service");
        }
        String id = service.text("id").isEmpty() ? name : service.text("id");
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("ID", id)
                .put("Name", name)
                .put("Address", service.text("address"))
                .put("Port", service.number("port", 0))
                .put("EnableTagOverride", service.flag("enable_tag_override"));
        service.texts("tags").forEach(json.putArray("Tags")::add);
        ObjectNode meta = json.putObject("Meta");
        service.object("meta").entries().forEach((key, value) -> meta.put(key, value.text()));
        ObjectNode tagged = json.putObject("TaggedAddresses");
        service.object("tagged_addresses").entries().forEach((key, value) -> {
            ConsulFields at =
                    new ConsulFields(value.list(1).stream().findFirst().orElse(value));
            tagged.putObject(key).put("Address", at.text("address")).put("Port", at.number("port", 0));
            at.rejectUnread();
        });
        ConsulFields weights = service.object("weights");
        if (service.has("weights")) {
            json.putObject("Weights")
                    .put("Passing", weights.number("passing", 1))
                    .put("Warning", weights.number("warning", 1));
            weights.rejectUnread();
        }
        AgentServiceDefinition definition =
                new AgentServiceDefinition(id, name, json, checksOf(service, id, name), service.text("token"));
        service.rejectUnread();
        return definition;
    }

    private static List<AgentCheckDefinition> checksOf(ConsulFields service, String id, String name) {
        List<ConsulFields> given = Stream.concat(service.objects("check").stream(), service.objects("checks").stream())
                .toList();
        if (given.size() > MAX_CHECKS) {
            throw service.error(given.size() + " checks (expected: at most " + MAX_CHECKS + " per service)");
        }
        Map<String, AgentCheckDefinition> checks = new LinkedHashMap<>();
        for (ConsulFields fields : given) {
            String defaultId = "service:" + id + (given.size() == 1 ? "" : ":" + (checks.size() + 1));
            AgentCheckDefinition check =
                    AgentCheckDefinition.read(fields, defaultId, "Service '" + name + "' check", id);
            if (checks.put(check.id(), check) != null) {
                throw fields.error("two checks of the service have the same id");
            }
        }
        return List.copyOf(checks.values());
    }

    /** Returns a description that omits the token. */
    @Override
    public String toString() {
        return "service " + id;
    }
}

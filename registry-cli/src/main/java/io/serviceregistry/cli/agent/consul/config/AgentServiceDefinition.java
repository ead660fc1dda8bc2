package io.serviceregistry.cli.agent.consul.config;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.internal.consul.ConsulServiceDefinition;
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
        var given = ConsulServiceDefinition.readForAgent(service);
        String name = given.name();
        String id = given.id();
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("ID", id)
                .put("Name", name)
                .put("Address", given.address())
                .put("Port", given.port())
                .put("EnableTagOverride", given.enableTagOverride());
        given.tags().forEach(json.putArray("Tags")::add);
        given.meta().forEach(json.putObject("Meta")::put);
        ObjectNode tagged = json.putObject("TaggedAddresses");
        given.taggedAddresses()
                .forEach((key, at) ->
                        tagged.putObject(key).put("Address", at.address()).put("Port", at.port()));
        given.ports()
                .forEach(each -> json.withArrayProperty("Ports")
                        .addObject()
                        .put("Name", each.name())
                        .put("Port", each.port())
                        .put("Default", each.isDefault()));
        if (!given.socketPath().isEmpty()) {
            json.put("SocketPath", given.socketPath());
        }
        if (!given.locality().equals(ConsulServiceDefinition.Locality.NONE)) {
            json.putObject("Locality")
                    .put("Region", given.locality().region())
                    .put("Zone", given.locality().zone());
        }
        if (service.has("weights")) {
            json.putObject("Weights").put("Passing", given.passingWeight()).put("Warning", given.warningWeight());
            service.object("weights").rejectUnread();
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
        for (var nested : ConsulServiceDefinition.checks(id, name, given)) {
            AgentCheckDefinition check = AgentCheckDefinition.read(nested.fields(), nested.id(), nested.name(), id);
            if (checks.put(check.id(), check) != null) {
                throw nested.fields().error("two checks of the service have the same id");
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

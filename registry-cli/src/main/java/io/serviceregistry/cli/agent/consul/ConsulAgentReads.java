package io.serviceregistry.cli.agent.consul;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.agent.consul.config.AgentCheckDefinition;
import io.serviceregistry.cli.agent.consul.upstream.AgentIdentity;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;

/**
 * Completes the registry's responses to {@code agent/services} and {@code agent/checks} from the {@link LocalConsulState}. The registry
 * applies permissions and filters, but knows neither the type of a check nor its latest output. Thread-safe and non-blocking.
 */
public final class ConsulAgentReads {
    private final LocalConsulState state;
    private final AgentIdentity identity;

    ConsulAgentReads(LocalConsulState state, AgentIdentity identity) {
        this.state = state;
        this.identity = identity;
    }

    /** Returns the registry's list of checks with their local types and results. */
    public ConsulReply withLocalResults(ConsulReply checks) {
        return checks.findJson()
                .map(json -> {
                    json.forEachEntry((id, entry) -> state.findCheck(id).ifPresent(check -> {
                        // Another caller's service can have a check with the same id, and must not show this one's
                        // output.
                        if (entry instanceof ObjectNode object
                                && entry.path("ServiceName").asText().equals(serviceName(check))) {
                            putResult(object, check);
                        }
                    }));
                    return new ConsulReply(200, json.toString());
                })
                .orElse(checks);
    }

    /** Lists the services that were registered with the caller's token, for use while the registry is unavailable. */
    public ConsulReply ownServices(ConsulCredential caller) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        for (LocalConsulService service : state.services()) {
            if (identity.areSame(service.owner(), caller)) {
                json.set(
                        service.id(),
                        service.json().deepCopy().put("Service", service.name()).without("Name"));
            }
        }
        return new ConsulReply(200, json.toString());
    }

    /** Lists the checks that were registered with the caller's token, for use while the registry is unavailable. */
    public ConsulReply ownChecks(ConsulCredential caller) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        for (LocalConsulCheck check : state.checks()) {
            AgentCheckDefinition definition = check.definition;
            if (identity.areSame(state.ownerOf(check), caller)) {
                ObjectNode entry = json.putObject(definition.id())
                        .put("Node", state.node())
                        .put("CheckID", definition.id())
                        .put("Name", definition.name())
                        .put("Notes", definition.notes())
                        .put("ServiceID", definition.serviceId())
                        .put("ServiceName", serviceName(check))
                        .put("Status", check.result().statusName())
                        .put("Output", "");
                putResult(entry, check);
            }
        }
        return new ConsulReply(200, json.toString());
    }

    private String serviceName(LocalConsulCheck check) {
        return state.findService(check.definition.serviceId())
                .map(LocalConsulService::name)
                .orElse("");
    }

    private static void putResult(ObjectNode entry, LocalConsulCheck check) {
        entry.put("Type", check.definition.type());
        if (check.isKnown()) {
            LocalConsulCheck.Result result = check.result();
            entry.put("Status", result.statusName()).put("Output", result.output());
        }
    }
}

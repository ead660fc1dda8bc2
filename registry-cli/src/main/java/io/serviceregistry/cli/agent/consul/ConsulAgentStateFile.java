package io.serviceregistry.cli.agent.consul;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.agent.consul.config.AgentCheckDefinition;
import io.serviceregistry.cli.agent.consul.config.AgentServiceDefinition;
import io.serviceregistry.cli.agent.consul.config.ConsulFields;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.io.StagedFiles;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.CheckStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * Persists what Consul keeps in its data directory: the registrations made through the API, maintenance mode, and the results of TTL
 * checks. Only the owner can read the file, because it contains tokens.
 */
final class ConsulAgentStateFile {
    private static final int FORMAT = 1;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;
    private final CliClock clock;

    ConsulAgentStateFile(Path file, CliClock clock) {
        this.file = file;
        this.clock = clock;
    }

    /** Replaces the file atomically. */
    void save(LocalConsulState state) throws IOException {
        ObjectNode json = JSON.createObjectNode()
                .put("consul_agent_state", FORMAT)
                .put("node_maintenance", state.nodeMaintenance());
        ArrayNode services = json.putArray("services");
        ObjectNode maintenance = json.putObject("maintenance");
        for (LocalConsulService service : state.services()) {
            if (!service.fromFile()) {
                services.addObject().put("token", service.owner().token()).set("definition", service.json());
            }
            if (service.maintenance() != null) {
                maintenance.put(service.id(), service.maintenance());
            }
        }
        ArrayNode checks = json.putArray("checks");
        ObjectNode results = json.putObject("ttl_results");
        for (LocalConsulCheck check : state.checks()) {
            AgentCheckDefinition definition = check.definition;
            if (!check.fromFile) {
                checks.addObject()
                        .put("id", definition.id())
                        .put("name", definition.name())
                        .put("service_id", definition.serviceId())
                        .put("token", check.owner.token())
                        .put("definition", definition.json());
            }
            if (check.isTtl()) {
                results.putObject(definition.id())
                        .put("status", check.result().status().name())
                        .put("output", check.result().output())
                        .put(
                                "expires_at_millis",
                                clock.now().plus(check.timeLeft()).toEpochMilli());
            }
        }
        try (StagedFiles files = new StagedFiles()) {
            files.addSecret(file, JSON.writeValueAsBytes(json));
            files.commit();
        }
    }

    /**
     * Adds the saved entries to a state that has the definitions of the files, which take precedence.
     *
     * @throws IOException if the file cannot be read or is damaged
     */
    void restore(LocalConsulState state, boolean allowScripts, Consumer<String> log) throws IOException {
        if (!Files.exists(file)) {
            return;
        }
        try {
            JsonNode json = JSON.readTree(Files.readAllBytes(file));
            if (json.path("consul_agent_state").asInt() != FORMAT) {
                throw new IOException("not a state file of this agent");
            }
            json.path("services").forEach(saved -> restoreService(saved, state));
            json.path("checks").forEach(saved -> restoreCheck(saved, state, allowScripts, log));
            json.path("ttl_results")
                    .forEachEntry((id, saved) -> state.findCheck(id)
                            .filter(LocalConsulCheck::isTtl)
                            .ifPresent(check -> check.restore(
                                    new LocalConsulCheck.Result(
                                            CheckStatus.valueOf(
                                                    saved.path("status").asText()),
                                            saved.path("output").asText()),
                                    Duration.between(
                                            clock.now(),
                                            Instant.ofEpochMilli(saved.path("expires_at_millis")
                                                    .asLong())))));
            json.path("maintenance")
                    .forEachEntry((id, reason) -> state.findService(id)
                            .ifPresent(service -> state.put(service.withMaintenance(reason.asText()))));
            state.setNodeMaintenance(json.path("node_maintenance").textValue());
        } catch (JsonProcessingException | DefinitionException | IllegalArgumentException | ArithmeticException e) {
            throw new IOException("the file is damaged", e); // the parser's message quotes the file
        }
    }

    private static void restoreService(JsonNode saved, LocalConsulState state) {
        AgentServiceDefinition service = AgentServiceDefinition.read(
                ConsulFields.ofRequest(saved.path("definition").toString()));
        if (state.findService(service.id()).isEmpty()) {
            state.put(new LocalConsulService(
                    service.json(),
                    ConsulCredential.ofCaller(saved.path("token").asText()),
                    false,
                    null));
        }
    }

    private static void restoreCheck(
            JsonNode saved, LocalConsulState state, boolean allowScripts, Consumer<String> log) {
        AgentCheckDefinition check = AgentCheckDefinition.read(
                ConsulFields.ofRequest(saved.path("definition").asText()),
                saved.path("id").asText(),
                saved.path("name").asText(),
                saved.path("service_id").asText());
        if (state.findCheck(check.id()).isPresent()
                || (!check.serviceId().isEmpty()
                        && state.findService(check.serviceId()).isEmpty())) {
            return;
        }
        if (check.isScript() && !allowScripts) {
            // Without its check, the service would be passing.
            log.accept("Not restoring " + check + " and its service, because script checks from the API are disabled");
            state.findService(check.serviceId())
                    .filter(service -> !service.fromFile())
                    .ifPresent(service -> state.removeService(service.id()));
        } else {
            state.put(state.prepare(
                    check, ConsulCredential.ofCaller(saved.path("token").asText()), false));
        }
    }

    @Override
    public String toString() {
        return file.toString();
    }
}

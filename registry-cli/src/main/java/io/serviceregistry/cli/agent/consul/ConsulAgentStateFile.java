package io.serviceregistry.cli.agent.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.agent.JsonStateFile;
import io.serviceregistry.cli.agent.consul.config.AgentCheckDefinition;
import io.serviceregistry.cli.agent.consul.config.AgentServiceDefinition;
import io.serviceregistry.cli.agent.consul.config.ConsulFields;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.CheckStatus;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Persists what Consul keeps in its data directory: the registrations made through the API, maintenance mode, and the results of TTL
 * checks. The file also has the {@link ConsulNodeId}.
 */
final class ConsulAgentStateFile implements AutoCloseable {
    /** The port of the API for a file that names none. */
    private static final int DEFAULT_PORT = 8500;

    private final ConsulDataDirectory directory;
    private final String node;
    private final JsonStateFile file;
    private final CliClock clock;
    private final String boot = ConsulNodeId.currentBoot();
    private volatile ConsulNodeId nodeId = ConsulNodeId.NONE;
    /** The node whose file is read: this one, or the name that the host had before. Its file is deleted once this node has one. */
    private String source;

    private int port;

    ConsulAgentStateFile(Path folder, String node, CliClock clock) {
        this.directory = new ConsulDataDirectory(folder);
        this.node = node;
        this.source = node;
        this.file = directory.fileOf(node);
        this.clock = clock;
    }

    /**
     * Locks the file. If the node has none, takes that of a stopped agent that served the same port, because the same applications have
     * registered there. Returns the node name of that agent.
     *
     * @throws IOException if the folder is not writable, or another agent uses the file
     */
    Optional<String> open(int apiPort) throws IOException {
        port = apiPort;
        directory.requireWritable();
        if (!directory.claim(node)) {
            throw new IOException("another agent with this node name is running");
        }
        Optional<String> former = Files.exists(file.path())
                ? Optional.empty()
                : directory.nodes(this::hasSamePort).stream().findFirst().filter(directory::claim);
        source = former.orElse(node);
        return former;
    }

    /** Updates the node id for the node's current address, and returns true if the file must be saved. Thread-safe for one caller. */
    boolean updateNodeId(String address) {
        ConsulNodeId before = nodeId;
        nodeId = before.at(boot, address, file.path());
        return !nodeId.equals(before);
    }

    String nodeId() {
        return nodeId.id();
    }

    /** Replaces the file atomically. */
    void save(LocalConsulState state) throws IOException {
        ObjectNode json = file.newContent().put("port", port).put("node_maintenance", state.nodeMaintenance());
        ConsulNodeId id = nodeId;
        json.put("node_id", id.id()).put("boot_id", id.boot()).put("address", id.address());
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
        for (LocalConsulCheck check : state.ownChecks()) {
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
        Files.createDirectories(file.path().resolveSibling(""));
        file.write(json);
        if (!source.equals(node)) {
            directory.delete(source);
            source = node;
        }
    }

    /**
     * Adds the saved entries to a state that has the definitions of the files, which take precedence. Skips a damaged file or entry,
     * because the host's other services must not depend on it.
     *
     * @throws IOException if the file cannot be read, or has another format
     */
    void restore(LocalConsulState state, boolean allowScripts, Consumer<String> log) throws IOException {
        Path saved = directory.fileOf(source).path();
        if (!Files.exists(saved)) {
            return;
        }
        JsonNode json = directory.fileOf(source).read().orElse(null);
        if (json == null) {
            boolean kept = saved.toFile().renameTo(new File(saved + ".damaged"));
            log.accept("Ignoring " + saved + ", which is empty or damaged"
                    + (kept ? ", and adding .damaged to its name" : "")
                    + "; applications must register their services again");
            return;
        }
        nodeId = new ConsulNodeId(
                json.path("node_id").asText(),
                json.path("boot_id").asText(),
                json.path("address").asText());
        for (JsonNode service : json.path("services")) {
            try {
                restoreService(service, state);
            } catch (DefinitionException e) {
                log.accept(
                        "Not restoring service " + service.at("/definition/ID").asText() + ": " + e.getMessage());
            }
        }
        for (JsonNode check : json.path("checks")) {
            try {
                restoreCheck(check, state, allowScripts);
            } catch (DefinitionException e) {
                log.accept("Not restoring check " + check.path("id").asText() + " and its service: " + e.getMessage());
                // Without its check, the service would be passing.
                state.findService(check.path("service_id").asText())
                        .filter(service -> !service.fromFile())
                        .ifPresent(service -> state.removeService(service.id()));
            }
        }
        json.path("ttl_results")
                .forEachEntry((id, result) -> state.findCheck(id)
                        .filter(LocalConsulCheck::isTtl)
                        .ifPresent(check -> restoreResult(result, check)));
        json.path("maintenance")
                .forEachEntry((id, reason) -> state.findService(id)
                        .ifPresent(service -> state.put(service.withMaintenance(reason.asText()))));
        state.setNodeMaintenance(json.path("node_maintenance").textValue());
    }

    private boolean hasSamePort(JsonStateFile other) {
        try {
            return other.read()
                    .filter(json -> json.path("port").asInt(DEFAULT_PORT) == port)
                    .isPresent();
        } catch (IOException e) {
            return false; // the file of another user, or in another format
        }
    }

    private void restoreResult(JsonNode saved, LocalConsulCheck check) {
        CheckStatus status = Stream.of(CheckStatus.PASSING, CheckStatus.WARNING)
                .filter(each -> each.name().equals(saved.path("status").asText()))
                .findAny()
                .orElse(CheckStatus.CRITICAL);
        Instant expiry =
                Instant.ofEpochMilli(Math.max(0, saved.path("expires_at_millis").asLong()));
        check.restore(
                new LocalConsulCheck.Result(status, saved.path("output").asText()),
                Duration.between(clock.now(), expiry));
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

    private static void restoreCheck(JsonNode saved, LocalConsulState state, boolean allowScripts) {
        ConsulFields fields = ConsulFields.ofRequest(saved.path("definition").asText());
        var unused = fields.namespace(""); // that of this file
        AgentCheckDefinition check = AgentCheckDefinition.read(
                fields,
                saved.path("id").asText(),
                saved.path("name").asText(),
                saved.path("service_id").asText());
        if (state.findCheck(check.id()).isPresent()
                || (!check.serviceId().isEmpty()
                        && state.findService(check.serviceId()).isEmpty())) {
            return;
        }
        if (check.isScript() && !allowScripts) {
            throw new DefinitionException("args", "script checks from the API are disabled");
        }
        state.put(state.prepare(
                check, ConsulCredential.ofCaller(saved.path("token").asText()), false));
    }

    /** Deletes the file, and the folder if no other agent uses it. */
    void delete() throws IOException {
        directory.delete(node);
        directory.deleteIfEmpty();
    }

    /** Releases the lock. */
    @Override
    public void close() throws IOException {
        directory.close();
    }

    @Override
    public String toString() {
        return file.path().toString();
    }
}

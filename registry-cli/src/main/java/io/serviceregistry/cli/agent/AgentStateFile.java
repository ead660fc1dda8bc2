package io.serviceregistry.cli.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.InstanceKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Persists the agent's state across a restart. */
public final class AgentStateFile {
    /** Maximum age of a saved state. Older check results and registrations may no longer describe the services. */
    static final Duration MAX_AGE = Duration.ofMinutes(2);

    private static final String DAMAGED = "not a state file of an agent";

    private final JsonStateFile file;

    public AgentStateFile(Path file) {
        this.file = new JsonStateFile(file.toAbsolutePath(), "agent_state");
    }

    /** Writes the agent's state, replacing the file atomically. */
    public void save(List<SavedAgentInstance> instances, Instant now) throws IOException {
        ObjectNode json = file.newContent().put("saved_at_millis", now.toEpochMilli());
        ArrayNode list = json.putArray("instances");
        for (SavedAgentInstance instance : instances) {
            ObjectNode entry = list.addObject()
                    .put("namespace", instance.key().namespace())
                    .put("service", instance.key().service())
                    .put("instance_id", instance.key().instanceId())
                    .put("api_entry", instance.apiEntry())
                    .put("drained", instance.drained());
            instance.uris().forEach(entry.putArray("uris")::add);
            ArrayNode checks = entry.putArray("checks");
            instance.results()
                    .forEach(check -> checks.addObject()
                            .put("name", check.name())
                            .put("status", check.status().name())
                            .put("output", check.output()));
        }
        file.write(json);
    }

    /**
     * Reads and deletes the file, so that a saved state is used only once. Returns an empty list if the file is missing or too old.
     *
     * @throws IOException if the file cannot be read or is not a state file, in which case it is not deleted
     */
    public List<SavedAgentInstance> consume(Instant now) throws IOException {
        if (!Files.exists(file.path())) {
            return List.of();
        }
        JsonNode json = file.read().orElseThrow(() -> new IOException(DAMAGED));
        List<SavedAgentInstance> instances;
        try {
            instances = json.path("instances")
                    .valueStream()
                    .map(AgentStateFile::instance)
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new IOException(DAMAGED, e); // the cause quotes the file
        }
        Files.delete(file.path());
        Duration age = Duration.between(
                Instant.ofEpochMilli(json.path("saved_at_millis").asLong()), now);
        return age.abs().compareTo(MAX_AGE) <= 0 ? instances : List.of();
    }

    private static SavedAgentInstance instance(JsonNode entry) {
        return new SavedAgentInstance(
                new InstanceKey(
                        entry.path("namespace").asText(),
                        entry.path("service").asText(),
                        entry.path("instance_id").asText()),
                entry.path("api_entry").textValue(),
                entry.path("drained").asBoolean(),
                entry.path("uris").valueStream().map(JsonNode::asText).toList(),
                entry.path("checks")
                        .valueStream()
                        .map(check -> new Check(
                                check.path("name").asText(),
                                CheckStatus.valueOf(check.path("status").asText()),
                                check.path("output").asText()))
                        .toList());
    }
}

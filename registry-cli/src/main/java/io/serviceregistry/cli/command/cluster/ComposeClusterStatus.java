package io.serviceregistry.cli.command.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.compose.ComposeException;
import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ComposeProject;
import io.serviceregistry.cli.output.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The output of {@code cluster status}, run inside the container of a node.
 *
 * @param healthy whether all nodes are serving, there is one leader, and all state digests match
 * @param json the JSON output
 */
record ComposeClusterStatus(boolean healthy, ObjectNode json) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns the cluster status as seen by the node, or empty if no command can be run in its container. */
    static Optional<ComposeClusterStatus> of(CliInvocationContext session, ComposeProject project, ComposeNode node) {
        return project.status(node, session.credentialsResolver().forContainer())
                .map(status -> new ComposeClusterStatus(status.healthy(), parse(status.json())));
    }

    /** Returns the id of the leader, or the string "null" if there is none. */
    String leader() {
        return json.get("leader").asText();
    }

    /** Returns whether the node is a member or a read replica of this cluster. */
    boolean lists(ComposeNode node) {
        return find(node).isPresent();
    }

    /** Returns whether the given voters are members, and the given read replicas are ready. */
    boolean hasAll(List<ComposeNode> nodes) {
        return nodes.stream()
                .allMatch(node -> find(node)
                        .filter(entry ->
                                !node.isReadReplica() || entry.path("ready").asBoolean())
                        .isPresent());
    }

    /** Returns the nodes without the read replicas that this cluster does not list, such as stopped ones, and prints a notice for those. */
    List<ComposeNode> withoutUnlistedReplicas(List<ComposeNode> nodes, Terminal terminal) {
        List<ComposeNode> kept = new ArrayList<>();
        for (ComposeNode node : nodes) {
            if (node.isReadReplica() && !lists(node)) {
                terminal.notice("Skipping " + node.id() + ", which does not report to the cluster");
            } else {
                kept.add(node);
            }
        }
        return kept;
    }

    private Optional<JsonNode> find(ComposeNode node) {
        for (JsonNode entry : json.path(node.isReadReplica() ? "replicas" : "members")) {
            if (entry.get("id").asText().equals(node.id())) {
                return Optional.of(entry);
            }
        }
        return Optional.empty();
    }

    private static ObjectNode parse(String json) {
        try {
            JsonNode parse = JSON.readTree(json);
            if (parse instanceof ObjectNode status && parse.has("leader") && parse.has("members")) {
                return status;
            }
        } catch (JsonProcessingException e) {
            throw new ComposeException("registryctl in a container printed invalid JSON: " + e.getOriginalMessage());
        }
        throw new ComposeException("registryctl in a container printed no cluster status: " + json.strip());
    }
}

package io.serviceregistry.cli.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.compose.ComposeException;
import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ComposeProject;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The output of {@code cluster status}, run inside the container of a node.
 *
 * @param allWell whether all nodes are serving, there is one leader, and all state digests match
 * @param json the JSON output
 */
record ComposeStatus(boolean allWell, ObjectNode json) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns the cluster status as seen by the node, or empty if no command can be run in its container. */
    static Optional<ComposeStatus> of(Session session, ComposeProject project, ComposeNode node) {
        return project.status(node, session.trust().lent())
                .map(status -> new ComposeStatus(status.allWell(), parsed(status.json())));
    }

    /** Returns the id of the leader, or the string "null" if there is none. */
    String leader() {
        return json.get("leader").asText();
    }

    /** Returns whether all given nodes are cluster members. */
    boolean names(List<ComposeNode> nodes) {
        List<String> members = json.get("members").findValuesAsText("id");
        return nodes.stream().map(ComposeNode::id).allMatch(members::contains);
    }

    /** Returns the gRPC port of a member inside its container, or empty if the node is not a member. */
    OptionalInt grpcPort(String nodeId) {
        for (JsonNode member : json.get("members")) {
            if (member.get("id").asText().equals(nodeId)) {
                String address = member.get("grpc").asText();
                return OptionalInt.of(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
            }
        }
        return OptionalInt.empty();
    }

    private static ObjectNode parsed(String json) {
        try {
            JsonNode parsed = JSON.readTree(json);
            if (parsed instanceof ObjectNode status && parsed.has("leader") && parsed.has("members")) {
                return status;
            }
        } catch (JsonProcessingException e) {
            throw new ComposeException("registryctl in a container printed invalid JSON: " + e.getOriginalMessage());
        }
        throw new ComposeException("registryctl in a container printed no cluster status: " + json.strip());
    }
}

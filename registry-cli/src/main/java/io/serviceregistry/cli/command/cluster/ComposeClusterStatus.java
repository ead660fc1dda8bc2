package io.serviceregistry.cli.command.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.compose.ComposeException;
import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ComposeProject;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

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

    /** Returns whether all given nodes are cluster members. */
    boolean hasMembers(List<ComposeNode> nodes) {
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

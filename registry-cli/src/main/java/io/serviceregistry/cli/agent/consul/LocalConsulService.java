package io.serviceregistry.cli.agent.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import org.jspecify.annotations.Nullable;

/**
 * A service of the agent's Consul node. Its checks are stored separately.
 *
 * @param json the body of {@code agent/service/register} without checks, which must not be modified
 * @param owner the credential with which the agent registers the service and reports its checks
 * @param maintenance the reason for maintenance mode, which may be empty, or null if the service is not in maintenance
 */
record LocalConsulService(
        ObjectNode json,
        ConsulCredential owner,
        boolean fromFile,
        @Nullable String maintenance) {
    String id() {
        return json.path("ID").asText();
    }

    String name() {
        return json.path("Name").asText();
    }

    LocalConsulService withMaintenance(@Nullable String reason) {
        return new LocalConsulService(json, owner, fromFile, reason);
    }

    LocalConsulService withTags(JsonNode tags) {
        return new LocalConsulService(json.deepCopy().set("Tags", tags), owner, fromFile, maintenance);
    }
}

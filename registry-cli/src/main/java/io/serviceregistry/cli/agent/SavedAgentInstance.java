package io.serviceregistry.cli.agent;

import io.serviceregistry.cli.definition.InstanceDefinition;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one instance that the agent saves across a restart.
 *
 * @param apiEntry the request body that registered the instance through the API, or null if a file or a container defines it
 * @param uris the endpoints for which the results are valid
 * @param results the latest health check results
 */
public record SavedAgentInstance(
        InstanceKey key, @Nullable String apiEntry, boolean drained, List<String> uris, List<Check> results) {
    static List<String> urisOf(InstanceDefinition definition) {
        return definition.spec().endpoints().stream().map(Endpoint::uri).toList();
    }
}

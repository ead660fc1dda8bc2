package io.serviceregistry.cli.agent;

import io.serviceregistry.cli.agent.definition.Definition;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one instance that an agent passes to its successor.
 *
 * @param apiEntry the body that registered it through the API; null if a file or a container defines it
 * @param uris its endpoints, for which the results are valid
 * @param results the latest results of its checks
 */
public record SavedInstance(
        InstanceKey key, @Nullable String apiEntry, boolean drained, List<String> uris, List<Check> results) {
    static List<String> urisOf(Definition definition) {
        return definition.spec().endpoints().stream().map(Endpoint::uri).toList();
    }
}

package io.serviceregistry.cli.agent.definition;

import io.serviceregistry.client.InstanceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A snapshot of all instance definitions from one source, either the files or the containers.
 *
 * @param instances the valid definitions
 * @param mistakes one line for each definition error
 */
public record Definitions(Map<InstanceKey, Definition> instances, List<String> mistakes) {
    /** Builds a set of definitions. If an instance is defined twice, the first definition wins and the second is reported as an error. */
    public static Definitions of(List<Definition> definitions, Collection<String> mistakes) {
        Map<InstanceKey, Definition> instances = new LinkedHashMap<>();
        List<String> all = new ArrayList<>(mistakes);
        for (Definition definition : definitions) {
            if (instances.size() == DefinitionReader.MAX_INSTANCES) {
                all.add(definition.place() + ": too many instances from here on (expected: at most " + instances.size()
                        + ')');
                break;
            }
            Definition first = instances.putIfAbsent(definition.key(), definition);
            if (first != null) {
                all.add(DefinitionReader.twice(first, definition).getMessage());
            }
        }
        return new Definitions(Collections.unmodifiableMap(instances), List.copyOf(all));
    }
}

package io.serviceregistry.cli.agent.definition;

import io.serviceregistry.client.InstanceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * All that the files, or the containers, say at one time.
 *
 * @param instances what is to be kept
 * @param mistakes what was left out and why, a line each
 */
public record Definitions(Map<InstanceKey, Definition> instances, List<String> mistakes) {
    /** Of two definitions of an instance the first holds, and the second is one more mistake. */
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

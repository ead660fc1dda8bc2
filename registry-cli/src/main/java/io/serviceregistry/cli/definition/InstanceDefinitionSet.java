package io.serviceregistry.cli.definition;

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
 * @param errors one line for each definition error
 */
public record InstanceDefinitionSet(Map<InstanceKey, InstanceDefinition> instances, List<String> errors) {
    /** Builds a set of definitions. If an instance is defined twice, the first definition wins and the second is reported as an error. */
    public static InstanceDefinitionSet of(List<InstanceDefinition> definitions, Collection<String> errors) {
        Map<InstanceKey, InstanceDefinition> instances = new LinkedHashMap<>();
        List<String> all = new ArrayList<>(errors);
        for (InstanceDefinition definition : definitions) {
            if (instances.size() == DefinitionReader.MAX_INSTANCES) {
                all.add(definition.location() + ": too many instances from here on (expected: at most "
                        + instances.size() + ')');
                break;
            }
            InstanceDefinition first = instances.putIfAbsent(definition.key(), definition);
            if (first != null) {
                all.add(DefinitionReader.duplicateError(first, definition).getMessage());
            }
        }
        return new InstanceDefinitionSet(Collections.unmodifiableMap(instances), List.copyOf(all));
    }
}

package io.serviceregistry.cli.definition;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import java.util.List;

/**
 * The definition of one instance that the agent registers and health-checks.
 *
 * @param spec the instance to register, without check results
 * @param location the human-readable location of the definition, such as a file and line
 * @param incarnation a number that changes at each restart of the instance's process, or 0 if the source cannot detect restarts
 */
public record InstanceDefinition(InstanceSpec spec, List<CheckDefinition> checks, String location, long incarnation) {
    /** Creates a definition without an incarnation. */
    public InstanceDefinition(InstanceSpec spec, List<CheckDefinition> checks, String location) {
        this(spec, checks, location, 0);
    }

    public InstanceDefinition {
        checks = List.copyOf(checks);
    }

    public InstanceKey key() {
        return spec.key();
    }
}

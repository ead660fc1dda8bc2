package io.serviceregistry.cli.agent.definition;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import java.util.List;

/**
 * The definition of one instance that the agent registers and health-checks.
 *
 * @param spec the instance to register, without check results
 * @param place the human-readable location of the definition, such as a file and line
 * @param incarnation a number that changes at each restart of the instance's process, or 0 if the source cannot detect restarts
 */
public record Definition(InstanceSpec spec, List<CheckDefinition> checks, String place, long incarnation) {
    /** Creates a definition without an incarnation. */
    public Definition(InstanceSpec spec, List<CheckDefinition> checks, String place) {
        this(spec, checks, place, 0);
    }

    public Definition {
        checks = List.copyOf(checks);
    }

    public InstanceKey key() {
        return spec.key();
    }
}

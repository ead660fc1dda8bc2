package io.serviceregistry.cli.agent.definition;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import java.util.List;

/**
 * One instance that an agent is to keep.
 *
 * @param spec what to register, without the results of checks
 * @param checks what to check
 * @param place where it is written, for people
 * @param incarnation differs for each start of the process behind the instance; 0 if the source cannot tell
 */
public record Definition(InstanceSpec spec, List<CheckDefinition> checks, String place, long incarnation) {
    /** Creates a definition without an incarnation. */
    public Definition(InstanceSpec spec, List<CheckDefinition> checks, String place) {
        this(spec, checks, place, 0);
    }

    public Definition {
        checks = List.copyOf(checks);
    }

    /** Which instance. */
    public InstanceKey key() {
        return spec.key();
    }
}

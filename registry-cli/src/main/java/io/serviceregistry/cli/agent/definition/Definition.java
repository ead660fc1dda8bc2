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
 */
public record Definition(InstanceSpec spec, List<CheckDefinition> checks, String place) {
    public Definition {
        checks = List.copyOf(checks);
    }

    /** Which instance. */
    public InstanceKey key() {
        return spec.key();
    }
}

package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.RangeCheck;

/**
 * Settings of the consistency check, in which the nodes compare their state digests.
 *
 * @param intervalEntries the number of log entries between two recorded digests; must be the same on all nodes
 */
public record ConsistencyCheckConfig(int intervalEntries) {
    public ConsistencyCheckConfig {
        RangeCheck.check("agreement.interval-entries", intervalEntries, 1, 100_000);
    }
}

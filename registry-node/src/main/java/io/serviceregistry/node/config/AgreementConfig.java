package io.serviceregistry.node.config;

/**
 * Settings of the consistency check, in which the nodes compare their state digests.
 *
 * @param intervalEntries the number of log entries between two recorded digests; must be the same on all nodes
 */
public record AgreementConfig(int intervalEntries) {
    public AgreementConfig {
        Range.check("agreement.interval-entries", intervalEntries, 1, 100_000);
    }
}

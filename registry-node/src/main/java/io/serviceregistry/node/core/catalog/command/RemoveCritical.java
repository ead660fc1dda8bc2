package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.lease.ExpireLeases;
import java.util.List;

/**
 * Removes instances with a health check that has been critical for its whole removal delay.
 *
 * <p>Only the leader proposes this command. Apply checks each instance again, and keeps it if the check has passed or the instance has
 * re-registered since, or if its service is in self-preservation.
 *
 * @param proposerTerm the proposing leader's term; the command is ignored in a log entry of another term
 */
public record RemoveCritical(long proposerTerm, List<Long> leaseIds) implements Command {
    public static final int MAX_LEASES = ExpireLeases.MAX_LEASES;

    public RemoveCritical {
        leaseIds = List.copyOf(leaseIds);
        if (leaseIds.size() > MAX_LEASES) {
            throw new IllegalArgumentException(
                    "leaseIds.size(): " + leaseIds.size() + " (expected: <= " + MAX_LEASES + ')');
        }
    }

    @Override
    public int requiredLevel() {
        return FeatureLevel.PROBES;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(19).add(proposerTerm).add(leaseIds.size());
        leaseIds.forEach(fingerprint::add);
    }
}

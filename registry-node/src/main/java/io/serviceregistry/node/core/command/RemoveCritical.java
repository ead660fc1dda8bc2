package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.Fingerprint;
import java.util.List;

/**
 * Removes instances with a check that has been critical for as long as it may.
 *
 * <p>The leader proposes this. Apply checks again: an instance that has passed or registered since, or whose service is held, stays.
 *
 * @param proposerTerm the term in which the leader decided; in an entry of another term the command does nothing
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
    public <R> R accept(Visitor<R> visitor) {
        return visitor.removeCritical(this);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(19).add(proposerTerm).add(leaseIds.size());
        leaseIds.forEach(fingerprint::add);
    }
}

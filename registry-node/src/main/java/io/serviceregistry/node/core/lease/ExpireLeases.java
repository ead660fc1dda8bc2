package io.serviceregistry.node.core.lease;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.Fingerprint;
import java.util.List;

/**
 * Expires leases that were not renewed in time, and removes expired instances whose removal delay has passed.
 *
 * <p>Only the leader proposes this command. A lease never expires without it, because nodes do not share a clock. Each reference carries
 * the lease id and the renewal count that the leader saw. Apply checks each lease again, and skips it if it was renewed earlier in the log
 * or is not yet due at the entry's registry time.
 *
 * @param proposerTerm the proposing leader's term; the command is ignored in a log entry of another term
 */
public record ExpireLeases(long proposerTerm, List<LeaseExpiryCandidate> leases) implements Command {
    public static final int MAX_LEASES = 1_000; // keeps one command far below the 1 MB entry limit

    public ExpireLeases {
        leases = List.copyOf(leases);
        if (leases.size() > MAX_LEASES) {
            throw new IllegalArgumentException(
                    "leases.size(): " + leases.size() + " (expected: <= " + MAX_LEASES + ')');
        }
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(5).add(proposerTerm).add(leases.size());
        leases.forEach(lease -> fingerprint.add(lease.id()).add(lease.renewals()));
    }
}

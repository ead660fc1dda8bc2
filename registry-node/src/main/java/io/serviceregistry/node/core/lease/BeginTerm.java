package io.serviceregistry.node.core.lease;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.Fingerprint;

/**
 * Marks the start of a leader's term, and starts the lease grace period. The leader cannot expire leases until this command is applied.
 * Release 1.0.0 repeats the command after a stall, to start another grace period.
 *
 * @param proposerTerm the leader's term; the command is ignored in a log entry of another term
 */
public record BeginTerm(long proposerTerm) implements Command {
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(6).add(proposerTerm);
    }
}

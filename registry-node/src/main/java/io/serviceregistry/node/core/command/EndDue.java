package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.common.Fingerprint;

/**
 * Removes the status overrides, self-preservation periods and grants that have expired. Does not expire leases. Also starts or stops
 * the lifetime of a host's override, if the host has lost its last instance or has one again.
 *
 * @param proposerTerm the proposing leader's term; the command is ignored in a log entry of another term
 */
public record EndDue(long proposerTerm) implements Command {
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(11).add(proposerTerm);
    }
}

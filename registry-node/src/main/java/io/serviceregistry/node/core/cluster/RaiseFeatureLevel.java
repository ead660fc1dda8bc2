package io.serviceregistry.node.core.cluster;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.Fingerprint;

/**
 * Raises the cluster's feature level. The new level applies from the next command.
 *
 * @param proposerTerm the term of the leader that queried the voters' levels; the command is ignored in a log entry of another term
 * @param level the new level; the command is ignored unless it is above the current level
 */
public record RaiseFeatureLevel(long proposerTerm, int level) implements Command {
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(14).add(proposerTerm).add(level);
    }
}

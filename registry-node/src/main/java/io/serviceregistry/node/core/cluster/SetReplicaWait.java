package io.serviceregistry.node.core.cluster;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;

/**
 * Records for how much longer a leader waits for a read replica if none reports, so that the wait survives a restart of all voters.
 *
 * @param proposerTerm the term of the leader that measured the wait; the command is ignored in a log entry of another term
 * @param remainingMillis elapsed time, because registry time stands still during the wait; 0 if replicas are not in use
 */
public record SetReplicaWait(long proposerTerm, long remainingMillis) implements Command {
    @Override
    public int requiredLevel() {
        return FeatureLevel.REMEMBERED_REPLICAS;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(46).add(proposerTerm).add(remainingMillis);
    }
}

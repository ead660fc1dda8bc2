package io.serviceregistry.node.core.kernel;

import io.serviceregistry.node.core.common.Fingerprint;
import org.pcollections.TreePMap;

/**
 * The deduplication state of a client whose request outcomes are stored.
 *
 * @param lowestPending outcomes with lower sequence numbers are discarded, because the client has received their responses
 * @param cleanupAtMillis the registry time of the next cleanup of the client's old outcomes
 * @param outcomes the stored outcomes by sequence number; each has a fingerprint and a snapshot record of its own
 */
public record DeduplicationSession(
        String id, long lowestPending, long cleanupAtMillis, TreePMap<Long, CompletedRequest> outcomes)
        implements Fingerprint.Part {
    public DeduplicationSession withOutcomes(TreePMap<Long, CompletedRequest> others) {
        return new DeduplicationSession(id, lowestPending, cleanupAtMillis, others);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(id).add(lowestPending).add(cleanupAtMillis);
    }
}

package io.serviceregistry.node.core.kernel;

import io.serviceregistry.node.core.common.Fingerprint;

/**
 * The deduplication state of a client whose request outcomes are stored.
 *
 * @param lowestPending outcomes with lower sequence numbers are discarded, because the client has received their responses
 * @param cleanupAtMillis the registry time of the next cleanup of the client's old outcomes
 */
public record DeduplicationSession(String id, long lowestPending, long cleanupAtMillis) implements Fingerprint.Part {
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(id).add(lowestPending).add(cleanupAtMillis);
    }
}

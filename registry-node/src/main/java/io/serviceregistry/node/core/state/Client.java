package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.model.Fingerprint;

/**
 * The deduplication state of a client whose request outcomes are stored.
 *
 * @param lowestUnanswered outcomes with lower sequence numbers are discarded, because the client has received their responses
 * @param checkAtMillis the registry time of the next cleanup of the client's old outcomes
 */
public record Client(String id, long lowestUnanswered, long checkAtMillis) implements Fingerprint.Part {
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(id).add(lowestUnanswered).add(checkAtMillis);
    }
}

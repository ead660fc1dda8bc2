package io.serviceregistry.node.core.cluster;

import io.serviceregistry.node.core.common.Fingerprint;
import org.jspecify.annotations.Nullable;

/**
 * The state digest that a node reported for a log index.
 *
 * @param digest null if the node did not report one, which never counts as a match
 */
public record DigestReport(String nodeId, @Nullable Long digest) implements Fingerprint.Part {
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(nodeId).add(digest != null).add(digest == null ? 0 : digest);
    }
}

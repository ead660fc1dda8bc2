package io.serviceregistry.node.protocol.consul;

import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;

/**
 * The outputs of TTL checks that this registry node has received but not stored, because only the output had changed. Like a Consul agent,
 * {@code agent/checks} shows them at once, while the catalog gets them later. Thread-safe.
 */
final class DeferredCheckOutputs {

    /** Maximum memory use in bytes. If an output is evicted, the stored one is shown. */
    private static final int MAX_BYTES = 4 << 20;

    private static final int ENTRY_BYTES = 200;

    /** Identifies a check of one version of an instance, so that an output is ignored once the instance has changed. */
    private record Key(long leaseId, long modifiedRevision, String checkId) {

        static Key of(ConsulInstance listing, String checkId) {
            return new Key(listing.leaseId(), listing.view().instance().modifiedRevision(), checkId);
        }
    }

    private final BoundedCache<Key, String> outputs = BoundedCache.withoutExpiry(
            MAX_BYTES, (key, output) -> ENTRY_BYTES + 2L * (key.checkId().length() + output.length()));

    void put(ConsulInstance listing, String checkId, String stored, String received) {
        Key key = Key.of(listing, checkId);
        if (!outputs.find(key).orElse(stored).equals(received)) {
            outputs.put(key, received);
        }
    }

    /** Returns the latest output of a check of the instance or of its node. */
    String latest(ConsulInstance listing, ConsulInstance.CheckState check) {
        StoredConsulNode node = listing.storedNode();
        return outputs.find(Key.of(
                        check.ofNode() && node != null ? node.record() : listing,
                        check.label().id()))
                .orElse(check.output());
    }
}

package io.serviceregistry.node.rpc;

import com.google.protobuf.ByteString;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.door.InstanceCache;

/**
 * Caches the Protobuf encoding of each instance until the instance changes. Thread-safe.
 *
 * <p>Most of a response is registration data, which rarely changes. Only the lease fields depend on the view that is read, so they are
 * encoded separately and appended to the cached bytes.
 */
final class EncodedInstances {
    /** Maximum size of each cache generation, enough for about 10,000 typical instances. */
    static final long MAX_GENERATION_BYTES = 8 << 20;

    private final InstanceCache<InstanceKey, ByteString> kept;

    EncodedInstances() {
        this(MAX_GENERATION_BYTES);
    }

    EncodedInstances(long maxGenerationBytes) {
        kept = new InstanceCache<>(maxGenerationBytes, ByteString::size);
    }

    /** Returns the number of cached encodings. */
    int size() {
        return kept.size();
    }

    /** Returns the encoding of an instance without its lease fields. */
    ByteString unchanging(InstanceView view) {
        return kept.get(
                view.instance().key(),
                view,
                changed -> InstanceMapper.withoutLease(changed).toByteString());
    }
}

package io.serviceregistry.node.rpc;

import com.google.protobuf.ByteString;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.door.InstanceCache;

/**
 * Instances in the encoding of the public schema, each encoded once for as long as it does not change. Thread-safe.
 *
 * <p>Nearly all of an answer is what instances say of themselves, which changes seldom; only what a lease adds is of the
 * state that is answered from. The two encodings, one after the other, are the encoding of the whole message.
 */
final class EncodedInstances {
    /** Of each generation: room for some ten thousand instances of ordinary size. */
    static final long MAX_GENERATION_BYTES = 8 << 20;

    private final InstanceCache<InstanceKey, ByteString> kept;

    EncodedInstances() {
        this(MAX_GENERATION_BYTES);
    }

    EncodedInstances(long maxGenerationBytes) {
        kept = new InstanceCache<>(maxGenerationBytes, ByteString::size);
    }

    /** How many encodings are kept. */
    int size() {
        return kept.size();
    }

    /** An instance without what its lease adds. */
    ByteString unchanging(InstanceView view) {
        return kept.get(
                view.instance().key(),
                view,
                changed -> InstanceMapper.withoutLease(changed).toByteString());
    }
}

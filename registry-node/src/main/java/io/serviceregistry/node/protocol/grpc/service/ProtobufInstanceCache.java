package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.ByteString;
import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.protocol.common.InstanceEncodingCache;

/**
 * Caches the Protobuf encoding of each instance until the instance changes. Thread-safe.
 *
 * <p>Most of a response is registration data, which rarely changes. Only the lease fields depend on the view that is read, so they are
 * encoded separately and appended to the cached bytes.
 */
final class ProtobufInstanceCache {
    /** Maximum size of the cache, enough for about 20,000 typical instances. */
    static final long MAX_BYTES = 16 << 20;

    private record VariantKey(String remoteName, InstanceKey key, boolean standby) {}

    /** Keyed by {@link InstanceKey} for local instances that are not on standby, and by {@link VariantKey} for others. */
    private final InstanceEncodingCache<Object, ByteString> cache;

    ProtobufInstanceCache() {
        this(MAX_BYTES);
    }

    ProtobufInstanceCache(long maxBytes) {
        cache = new InstanceEncodingCache<>(maxBytes, ByteString::size);
    }

    /** Returns the number of cached encodings. */
    int size() {
        return cache.size();
    }

    /** Returns the encoding of an instance without its lease fields. {@code remoteName} is empty for a local instance. */
    ByteString withoutLease(String remoteName, InstanceView view) {
        InstanceKey key = view.instance().key();
        return cache.get(
                remoteName.isEmpty() && !view.standby() ? key : new VariantKey(remoteName, key, view.standby()),
                view,
                changed -> InstanceProtoMapper.withoutLease(changed).toByteString());
    }
}

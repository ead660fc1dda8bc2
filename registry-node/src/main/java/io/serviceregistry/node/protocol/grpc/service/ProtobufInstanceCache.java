package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.ByteString;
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

    private final InstanceEncodingCache<InstanceKey, ByteString> cache;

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

    /** Returns the encoding of an instance without its lease fields. */
    ByteString withoutLease(InstanceView view) {
        return cache.get(
                view.instance().key(),
                view,
                changed -> InstanceProtoMapper.withoutLease(changed).toByteString());
    }
}

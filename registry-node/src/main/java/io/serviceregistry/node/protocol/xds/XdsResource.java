package io.serviceregistry.node.protocol.xds;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * An encoded resource, which all streams share.
 *
 * @param bytes the resource as a field of a {@code DiscoveryResponse}, so that a response is a concatenation of these
 * @param hash a hash of the content, which is the same on every node
 */
record XdsResource(ByteString bytes, long hash) {
    static ByteString encode(XdsResourceType type, XdsMessageWriter content) {
        return XdsMessageWriter.message()
                .add(XdsField.RESPONSE_RESOURCES, content.packAs(type.message()))
                .toByteString();
    }

    static XdsResource of(XdsResourceType type, XdsMessageWriter content) {
        ByteString bytes = encode(type, content);
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(bytes.asReadOnlyByteBuffer());
            return new XdsResource(bytes, ByteBuffer.wrap(digest.digest()).getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}

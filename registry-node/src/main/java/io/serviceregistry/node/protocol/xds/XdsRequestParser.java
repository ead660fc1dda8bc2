package io.serviceregistry.node.protocol.xds;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.Set;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * Parses the requests of one call, in order. Each acknowledgement of changed endpoints repeats all subscribed names, so these are decoded
 * only if their bytes have changed. Not thread-safe.
 */
final class XdsRequestParser {
    /** The checksum of the names in the last request for endpoints. Unlike the names, it needs no reservation of memory. */
    private OptionalLong endpointNames = OptionalLong.empty();

    XdsRequest parse(XdsMessageReader request) {
        if (XdsRequest.typeOf(request) != XdsResourceType.ENDPOINTS) {
            return XdsRequest.parse(request);
        }
        OptionalLong previous = endpointNames;
        endpointNames = OptionalLong.of(checksum(request.span(XdsField.REQUEST_NAMES)));
        return endpointNames.equals(previous) ? XdsRequest.of(request, Set.of(), true) : XdsRequest.parse(request);
    }

    /** Returns 64 bits from two CRCs. A client that forges a collision only loses its own change of names. */
    private static long checksum(ByteString bytes) {
        Checksum high = new CRC32C();
        Checksum low = new CRC32();
        for (ByteBuffer part : bytes.asReadOnlyByteBufferList()) {
            high.update(part.duplicate());
            low.update(part);
        }
        return high.getValue() << Integer.SIZE | low.getValue();
    }
}

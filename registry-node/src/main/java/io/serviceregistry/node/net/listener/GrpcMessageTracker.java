package io.serviceregistry.node.net.listener;

import io.netty.buffer.ByteBuf;

/** Tracks the message boundaries in one gRPC stream. Each message starts with a flag byte and a four-byte length. */
final class GrpcMessageTracker {
    private static final int PREFIX_BYTES = 5;

    private long receivedBytes;
    private long length;

    /** Scans the data without consuming it. Returns the bytes received of the last message, or 0 if that message is complete. */
    long partialBytesAfter(ByteBuf data) {
        int at = data.readerIndex();
        while (at < data.writerIndex()) {
            int step = 1;
            if (receivedBytes >= PREFIX_BYTES) {
                step = (int) Math.min(data.writerIndex() - at, PREFIX_BYTES + length - receivedBytes);
            } else if (receivedBytes > 0) {
                length = (length << Byte.SIZE) | data.getUnsignedByte(at);
            }
            at += step;
            receivedBytes += step;
            if (receivedBytes == PREFIX_BYTES + length) {
                receivedBytes = 0;
                length = 0;
            }
        }
        return receivedBytes;
    }
}

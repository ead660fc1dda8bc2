package io.serviceregistry.node.door;

import io.netty.buffer.ByteBuf;

/** Where the messages of one gRPC stream end: each has a flag and four bytes of length before it. */
final class MessageBounds {
    private static final int PREFIX_BYTES = 5;

    private long come;
    private long length;

    /** How much has come of a message that is not whole after these bytes, which stay unread. */
    long unfinishedAfter(ByteBuf data) {
        int at = data.readerIndex();
        while (at < data.writerIndex()) {
            int step = 1;
            if (come >= PREFIX_BYTES) {
                step = (int) Math.min(data.writerIndex() - at, PREFIX_BYTES + length - come);
            } else if (come > 0) {
                length = (length << Byte.SIZE) | data.getUnsignedByte(at);
            }
            at += step;
            come += step;
            if (come == PREFIX_BYTES + length) {
                come = 0;
                length = 0;
            }
        }
        return come;
    }
}

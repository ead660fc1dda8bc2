package io.serviceregistry.node.raft.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;

/** Parses the records of a Ratis log segment: the entry's length as a varint, the entry, and a CRC-32C of both. */
public final class LogRecordFormat {
    /** Upper bound of the size of a log entry, which is also the size of Ratis' read buffer. */
    public static final SizeInBytes LARGEST_ENTRY = SizeInBytes.valueOf("4MB");

    static final int CHECKSUM_BYTES = Integer.BYTES;

    /** Maximum size of a record's varint length prefix, enough for the largest entry. */
    static final int MAX_LENGTH_BYTES = 4;

    /** The generator polynomial of CRC-32C, least significant bit first. */
    private static final int POLYNOMIAL = 0x82F63B78;

    private LogRecordFormat() {}

    /** Returns the size that the record at {@code start} claims, or -1 if no record can be that large. Missing bytes count as zeros. */
    static int size(byte[] bytes, int start) {
        int length = 0;
        for (int i = 0; i < MAX_LENGTH_BYTES; i++) {
            int next = start + i < bytes.length ? bytes[start + i] : 0;
            length |= (next & 0x7F) << (7 * i);
            if (next >= 0) {
                return length > LARGEST_ENTRY.getSize() ? -1 : i + 1 + length + CHECKSUM_BYTES;
            }
        }
        return -1;
    }

    /** Returns the term and index of the record at {@code start}, or null if it is incomplete or does not match its checksum. */
    static @Nullable TermIndex position(byte[] bytes, int start) {
        int size = size(bytes, start);
        if (size < 0 || size > bytes.length - start || checksumDifference(bytes, start, size) != 0) {
            return null;
        }
        try {
            CodedInputStream entry = CodedInputStream.newInstance(bytes, start, size - CHECKSUM_BYTES);
            long term = 0;
            long index = 0;
            int length = entry.readUInt32();
            for (int tag = entry.readTag(); tag != 0; tag = entry.readTag()) {
                switch (WireFormat.getTagFieldNumber(tag)) {
                    case LogEntryProto.TERM_FIELD_NUMBER -> term = entry.readUInt64();
                    case LogEntryProto.INDEX_FIELD_NUMBER -> index = entry.readUInt64();
                    default -> entry.skipField(tag);
                }
            }
            return length == 0 ? null : TermIndex.valueOf(term, index);
        } catch (IOException e) {
            return null;
        }
    }

    /** Returns whether the damaged record at the start of {@code bytes} differs from an intact record in exactly one bit. */
    static boolean hasOneFlippedBit(byte[] bytes) {
        for (int bit = 0; bit < Byte.SIZE * Math.min(MAX_LENGTH_BYTES, bytes.length); bit++) {
            flip(bytes, bit);
            boolean isIntact = position(bytes, 0) != null;
            flip(bytes, bit);
            if (isIntact) {
                return true;
            }
        }
        int size = size(bytes, 0);
        if (size < 0 || size > bytes.length) {
            return false;
        }
        // A CRC is linear: the difference that a flipped bit causes depends only on the bit's distance from the end.
        int difference = checksumDifference(bytes, 0, size);
        boolean matches = Integer.bitCount(difference) == 1; // a bit of the checksum itself
        int ofBit = 1;
        for (int distance = 0; distance < Byte.SIZE * (size - CHECKSUM_BYTES) && !matches; distance++) {
            ofBit = (ofBit >>> 1) ^ ((ofBit & 1) * POLYNOMIAL);
            matches = ofBit == difference;
        }
        return matches;
    }

    private static void flip(byte[] bytes, int bit) {
        bytes[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
    }

    private static int checksumDifference(byte[] bytes, int start, int size) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, start, size - CHECKSUM_BYTES);
        return (int) checksum.getValue() ^ ByteBuffer.wrap(bytes).getInt(start + size - CHECKSUM_BYTES);
    }
}

package io.serviceregistry.node.raft.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.jspecify.annotations.Nullable;

/** Reads every readable entry of a log segment file, including those after a damaged range. Does not modify the file. */
final class SegmentSalvageReader {
    private static final int HEADER_BYTES = 8;

    /** The first byte of every entry, the tag of its term. Checking it saves computing checksums at most offsets of a damaged range. */
    private static final byte TERM_TAG = 0x08;

    /** Maximum size of a record in which a flipped bit is corrected. The search takes quadratic time: seconds at this size. */
    private static final int MAX_CORRECTED_BYTES = 1 << 16;

    private final String name;
    private final byte[] bytes;
    private final Consumer<String> warnings;
    private int end;
    private int offset;

    SegmentSalvageReader(Path file, Consumer<String> warnings) throws IOException {
        this.name = String.valueOf(file.getFileName());
        this.bytes = Files.readAllBytes(file);
        this.warnings = warnings;
        // A tail that StorageRecovery has split off has no header.
        offset = name.contains(".from-byte-") ? 0 : HEADER_BYTES;
        end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--; // skip the preallocated zeros
        }
    }

    /** Returns the next readable entry, or null at the end of the file. */
    @Nullable
    LogEntryProto next() throws IOException {
        if (offset < end && LogRecordFormat.position(bytes, offset) == null && !correctFlippedBit()) {
            skipDamage();
        }
        if (offset >= end) {
            return null;
        }
        int size = LogRecordFormat.size(bytes, offset);
        CodedInputStream record = CodedInputStream.newInstance(bytes, offset, size - LogRecordFormat.CHECKSUM_BYTES);
        offset += size;
        record.readUInt32();
        return LogEntryProto.parseFrom(record);
    }

    private boolean correctFlippedBit() {
        byte[] record = Arrays.copyOfRange(bytes, offset, Math.min(bytes.length, offset + MAX_CORRECTED_BYTES));
        if (!LogRecordFormat.hasOneFlippedBit(record)) {
            return false;
        }
        for (int bit = 0; bit < Byte.SIZE * record.length; bit++) {
            int at = bit / Byte.SIZE;
            record[at] ^= (byte) (1 << (bit % Byte.SIZE));
            if (LogRecordFormat.position(record, 0) != null) {
                bytes[offset + at] = record[at];
                warnings.accept(name + " has a flipped bit in byte " + (offset + at) + "; its checksum corrected it");
                return true;
            }
            record[at] = bytes[offset + at];
        }
        return false;
    }

    private void skipDamage() {
        int from = offset;
        do {
            offset++;
        } while (offset < end && !isRecordAt(offset));
        warnings.accept(
                offset < end
                        ? name + " is damaged in bytes " + from + " to " + (offset - 1)
                        : name + " ends with " + (end - from) + " unreadable bytes: a torn write, or damage");
    }

    private boolean isRecordAt(int start) {
        int entry = start;
        while (entry < end && entry < start + LogRecordFormat.MAX_LENGTH_BYTES && bytes[entry] < 0) {
            entry++;
        }
        return entry + 1 < end && bytes[entry + 1] == TERM_TAG && LogRecordFormat.position(bytes, start) != null;
    }
}

package io.serviceregistry.bench.robustness.storage;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.serviceregistry.proto.log.v1.Entry;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A segment of the Raft log, in the format of Ratis: a header, then records of length, entry and CRC-32C, then zeros.
 *
 * @param first the index of the first entry
 * @param last the index of the last entry, or {@link Long#MAX_VALUE} if the segment is open
 */
record RatisSegmentFile(Path path, long first, long last) {
    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");
    private static final int HEADER_BYTES = 8;

    // Field numbers of Ratis' LogEntryProto and StateMachineLogEntryProto.
    private static final int TERM = 1;
    private static final int STATE_MACHINE_ENTRY = 3;
    private static final int LOG_DATA = 1;

    /**
     * A record of a Raft log segment with a valid checksum.
     *
     * @param offset the position of its first byte in the file
     * @param end the position after its last byte
     */
    record LogRecord(long index, int offset, int end, ByteBuffer body) {
        ExportedEntry decode() throws InvalidProtocolBufferException {
            byte[] bytes = new byte[body.remaining()];
            body.duplicate().get(bytes);
            UnknownFieldSet fields = UnknownFieldSet.parseFrom(bytes);
            ExportedEntry.Builder entry = ExportedEntry.newBuilder().setIndex(index);
            fields.getField(TERM).getVarintList().forEach(entry::setTerm);
            for (var payload : fields.getField(STATE_MACHINE_ENTRY).getLengthDelimitedList()) {
                for (var data :
                        UnknownFieldSet.parseFrom(payload).getField(LOG_DATA).getLengthDelimitedList()) {
                    entry.setEntry(Entry.parseFrom(data));
                }
            }
            return entry.build();
        }
    }

    /** Returns the segment at a path, or empty if the file name is not that of a segment. */
    static Optional<RatisSegmentFile> of(Path path) {
        Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
        if (!name.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                name.group(1) != null
                        ? new RatisSegmentFile(path, Long.parseLong(name.group(1)), Long.MAX_VALUE)
                        : new RatisSegmentFile(path, Long.parseLong(name.group(2)), Long.parseLong(name.group(3))));
    }

    /** Returns the records up to the first one that is incomplete or damaged. A node may be writing the file. */
    List<LogRecord> records() throws IOException {
        byte[] bytes = Files.readAllBytes(path);
        List<LogRecord> records = new ArrayList<>();
        int offset = HEADER_BYTES;
        while (offset < bytes.length) {
            Optional<LogRecord> record = recordAt(bytes, offset, first + records.size());
            if (record.isEmpty()) {
                break;
            }
            records.add(record.get());
            offset = record.get().end();
        }
        return records;
    }

    private static Optional<LogRecord> recordAt(byte[] bytes, int offset, long index) {
        CodedInputStream in = CodedInputStream.newInstance(bytes, offset, bytes.length - offset);
        int length;
        try {
            length = in.readRawVarint32();
        } catch (IOException e) {
            return Optional.empty();
        }
        int body = offset + in.getTotalBytesRead();
        if (length <= 0 || length > bytes.length - body - Integer.BYTES) {
            return Optional.empty();
        }
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, offset, body + length - offset);
        return ByteBuffer.wrap(bytes).getInt(body + length) == (int) checksum.getValue()
                ? Optional.of(new LogRecord(
                        index, offset, body + length + Integer.BYTES, ByteBuffer.wrap(bytes, body, length)))
                : Optional.empty();
    }
}

package io.serviceregistry.bench.robustness.history;

import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.bench.history.proto.HistoryHeader;
import io.serviceregistry.bench.history.proto.HistoryRecord;
import io.serviceregistry.bench.history.proto.TokenUse;
import io.serviceregistry.bench.history.proto.WatchPiece;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A recorded history, loaded into memory. Immutable.
 *
 * @param operations the operations, ordered by call time
 * @param watches the records of each watch by watch id, in chronological order
 * @param truncated whether reading stopped at an incomplete or damaged record, so that all later records are missing
 */
public record OperationHistory(
        HistoryHeader header,
        List<HistoryOp> operations,
        SortedMap<Integer, List<WatchPiece>> watches,
        List<TokenUse> tokenUses,
        boolean truncated) {
    public OperationHistory {
        operations = operations.stream()
                .sorted(Comparator.comparingLong(HistoryOp::callNanos))
                .toList();
        tokenUses = List.copyOf(tokenUses);
    }

    /**
     * Reads a history file.
     *
     * @throws IOException if the file is unreadable, or not a history of a supported format
     */
    public static OperationHistory read(Path file) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            HistoryRecord first = HistoryRecord.parseDelimitedFrom(in);
            if (first == null || !first.hasHeader() || first.getHeader().getFormat() != HistoryWriter.FORMAT) {
                throw new IOException(file + " is not a history of format " + HistoryWriter.FORMAT);
            }
            List<HistoryOp> operations = new ArrayList<>();
            SortedMap<Integer, List<WatchPiece>> watches = new TreeMap<>();
            List<TokenUse> tokenUses = new ArrayList<>();
            boolean truncated = false;
            try {
                for (HistoryRecord record; (record = HistoryRecord.parseDelimitedFrom(in)) != null; ) {
                    if (record.hasOperation()) {
                        operations.add(HistoryOp.of(record.getOperation()));
                    } else if (record.hasTokenUse()) {
                        tokenUses.add(record.getTokenUse());
                    } else if (record.hasWatch()) {
                        watches.computeIfAbsent(record.getWatch().getWatch(), watch -> new ArrayList<>())
                                .add(record.getWatch());
                    } else {
                        throw new InvalidProtocolBufferException(
                                "a record without content"); // zeroed bytes parse as such
                    }
                }
            } catch (InvalidProtocolBufferException e) {
                truncated = true;
            }
            return new OperationHistory(first.getHeader(), operations, watches, tokenUses, truncated);
        }
    }
}

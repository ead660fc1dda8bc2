package io.serviceregistry.node.codec.file;

import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.node.codec.CorruptLogException;
import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.proto.log.v1.Entry;
import io.serviceregistry.proto.log.v1.ExportEnd;
import io.serviceregistry.proto.log.v1.ExportHeader;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.log.v1.ExportedItem;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Writes a log export in the format described in export.proto. Call {@link #writeHeader} once, then write the entries, then call {@link #finish}.
 * Commands are copied even if this version does not support them. Only the tokens of remote clusters are replaced. Not thread-safe. Does not close the stream.
 */
public final class LogExportWriter {
    /** The version of the export format. */
    public static final int FORMAT = 1;

    private final OutputStream out;
    private long entries;

    public LogExportWriter(OutputStream out) {
        this.out = out;
    }

    /** Writes the cluster and node ids, followed by the state before the first entry, if there is one. */
    public void writeHeader(String clusterId, String nodeId, Optional<StateImage> state) throws IOException {
        ExportHeader.newBuilder()
                .setFormat(FORMAT)
                .setClusterId(clusterId)
                .setNodeId(nodeId)
                .setHasState(state.isPresent())
                .build()
                .writeDelimitedTo(out);
        if (state.isPresent()) {
            StateImageCodec.write(ExportedTokens.hashed(state.get()), clusterId, out);
        }
    }

    /**
     * Writes a log entry that has a registry payload.
     *
     * @throws CorruptLogException if the bytes are not a valid entry
     */
    public void entry(long index, long term, ByteBuffer bytes) throws IOException {
        try {
            write(ExportedEntry.newBuilder().setEntry(ExportedTokens.hashed(Entry.parseFrom(bytes))), index, term);
        } catch (InvalidProtocolBufferException e) {
            throw new CorruptLogException("entry " + index + ": " + e.getMessage(), e);
        }
    }

    /** Writes a Raft-internal log entry, such as a membership change. */
    public void raftEntry(long index, long term) throws IOException {
        write(ExportedEntry.newBuilder(), index, term);
    }

    /** Writes the end marker, flushes the stream, and returns the number of entries written. */
    public long finish() throws IOException {
        ExportedItem.newBuilder()
                .setEnd(ExportEnd.newBuilder().setEntries(entries))
                .build()
                .writeDelimitedTo(out);
        out.flush();
        return entries;
    }

    private void write(ExportedEntry.Builder entry, long index, long term) throws IOException {
        entries++;
        ExportedItem.newBuilder()
                .setEntry(entry.setIndex(index).setTerm(term))
                .build()
                .writeDelimitedTo(out);
    }
}

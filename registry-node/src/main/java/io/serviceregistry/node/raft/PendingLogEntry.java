package io.serviceregistry.node.raft;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * An entry that this node has proposed and Ratis has not yet applied. Holds the encoded bytes for the log, the future for the results, and
 * the decoded entry, so that the proposer need not decode its own entries.
 */
final class PendingLogEntry implements Message {
    private final LogEntry entry;
    private final ByteString bytes;
    private final CompletableFuture<List<CommandResult>> results = new CompletableFuture<>();
    private volatile boolean appended;

    PendingLogEntry(LogEntry entry, byte[] bytes) {
        this.entry = entry;
        this.bytes = UnsafeByteOperations.unsafeWrap(bytes);
    }

    @Override
    public ByteString getContent() {
        return bytes;
    }

    LogEntry entry() {
        return entry;
    }

    CompletableFuture<List<CommandResult>> results() {
        return results;
    }

    /** Marks the entry as about to be appended to the log. If leadership is lost after this, its outcome is indeterminate. */
    void markAppended() {
        appended = true;
    }

    boolean isAppended() {
        return appended;
    }
}

package io.serviceregistry.node.codec;

import io.serviceregistry.node.core.command.LogEntry;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a committed log entry for apply. Real nodes and the simulation both use this class, so any new preparation step belongs here. No
 * step may change a value: the entry that is applied must equal the one that was proposed.
 *
 * <p>Confined to the apply thread.
 */
public final class CommittedEntryReader {
    private final ValueInterner interner = new ValueInterner();

    /**
     * Returns the entry to apply.
     *
     * @param data the entry as the log stores it
     * @param proposed the same entry if this node proposed it, which saves decoding; otherwise null
     */
    public LogEntry read(ByteBuffer data, @Nullable LogEntry proposed) {
        return interner.intern(proposed != null ? proposed : LogEntryCodec.decode(data));
    }
}

package io.serviceregistry.node.codec;

import io.serviceregistry.node.core.command.Entry;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a committed log entry for apply. Real nodes and the simulation both use this class, so any new preparation step belongs here. No
 * step may change a value: the entry that is applied must equal the one that was proposed.
 *
 * <p>Confined to the apply thread.
 */
public final class CommittedEntries {
    private final SharedValues shared = new SharedValues();

    /**
     * Returns the entry to apply.
     *
     * @param data the entry as the log stores it
     * @param proposed the same entry if this node proposed it, which saves decoding; otherwise null
     */
    public Entry read(ByteBuffer data, @Nullable Entry proposed) {
        return shared.in(proposed != null ? proposed : EntryCodec.decode(data));
    }
}

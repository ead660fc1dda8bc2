package io.serviceregistry.node.membership;

import java.io.IOException;

/** Persistent storage for a node's {@link MembershipRecord}. Thread-safe. */
public interface MembershipStore {
    MembershipRecord current();

    /** Replaces the membership record, which is durable on return. Blocks on disk I/O. */
    void write(MembershipRecord record) throws IOException;
}

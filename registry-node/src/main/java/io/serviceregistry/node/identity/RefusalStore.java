package io.serviceregistry.node.identity;

import java.io.IOException;
import java.util.Optional;

/** Keeps a node from starting, also after a restart, until its operator has decided which of two histories counts. Blocks on disk I/O. */
public interface RefusalStore {

    /** Returns the stored reason and how to clear it, or empty if there is none. */
    Optional<Refusal> find() throws IOException;

    /** Returns when the reason is durable. */
    void write(Refusal refusal) throws IOException;
}

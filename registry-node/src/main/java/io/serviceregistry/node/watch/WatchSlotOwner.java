package io.serviceregistry.node.watch;

/** A stream that counts against a node's limit of open watches. */
public interface WatchSlotOwner {
    /** Closes the stream asynchronously, and reports {@code cause} to the client. May be called from any thread, and must not block. */
    void end(RuntimeException cause);
}

package io.serviceregistry.node.peer;

import java.util.OptionalLong;

/** Supplies the state digests that this node has recorded for the consistency check. Thread-safe and non-blocking. */
public interface StateDigestSource {
    /** Returns the digest of the replicated state after a log index, or empty if it is not yet or no longer available. */
    OptionalLong at(long logIndex);
}

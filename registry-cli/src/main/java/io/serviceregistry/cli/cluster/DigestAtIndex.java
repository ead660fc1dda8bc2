package io.serviceregistry.cli.cluster;

import io.serviceregistry.client.NodeStatus;

/**
 * A node's revision and state digest at one log index.
 *
 * @param logIndex the index of the last applied log entry
 * @param digest the digest of all replicated state at that index
 */
public record DigestAtIndex(long logIndex, long revision, String digest) {
    static DigestAtIndex of(NodeStatus status) {
        return new DigestAtIndex(status.header().logIndex(), status.header().revision(), status.stateDigest());
    }
}

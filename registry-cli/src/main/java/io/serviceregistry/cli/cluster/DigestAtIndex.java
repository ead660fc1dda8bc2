package io.serviceregistry.cli.cluster;

import io.serviceregistry.proto.v1.StatusResponse;

/**
 * A node's revision and state digest at one log index.
 *
 * @param logIndex the index of the last applied log entry
 * @param digest the digest of all replicated state at that index
 */
public record DigestAtIndex(long logIndex, long revision, String digest) {
    static DigestAtIndex of(StatusResponse status) {
        return new DigestAtIndex(
                status.getHeader().getLogIndex(), status.getHeader().getRevision(), status.getStateDigest());
    }
}

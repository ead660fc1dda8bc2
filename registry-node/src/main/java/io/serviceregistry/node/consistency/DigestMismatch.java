package io.serviceregistry.node.consistency;

import org.jspecify.annotations.Nullable;

/**
 * Describes how this node's state diverged from that of the other nodes.
 *
 * @param logIndex the log index at which the digests differed
 * @param digest this node's recorded or reported digest at that index, or null if it is no longer known after a restart
 * @param majorityDigest the majority's digest at that index, or null if there was no majority or the digest is no longer known
 */
public record DigestMismatch(
        long logIndex, @Nullable Long digest, @Nullable Long majorityDigest) {
    /** Returns this node's digest as 16 hexadecimal digits, or an empty string if it is unknown. */
    public String digestText() {
        return text(digest);
    }

    /** Returns the majority's digest as 16 hexadecimal digits, or an empty string if there is none or it is unknown. */
    public String majorityDigestText() {
        return text(majorityDigest);
    }

    /** Describes the mismatch for operators. */
    public String describe() {
        return "the node's state differs from that of the " + (majorityDigest == null ? "other nodes" : "majority")
                + " at log index " + logIndex + ": digest " + digestText()
                + (majorityDigest == null ? "" : ", not " + majorityDigestText());
    }

    private static String text(@Nullable Long digest) {
        return digest == null ? "" : String.format("%016x", digest);
    }
}

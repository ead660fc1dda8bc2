package io.serviceregistry.node.identity;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.HostPort;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The identity that accompanies every Raft request and every call between members. Its text has fields separated by spaces, and later
 * releases may append more.
 *
 * @param bootstrap the hash of the data directories that bootstrapped the sender's cluster
 * @param process the random id of the sender's process
 * @param address the sender's peer address
 * @param recipient the latest version of the recipient's directory that the sender knows, or null if it knows none
 * @param firstReadyMillis see {@link KnownVoters}
 * @param hasQuorum whether the sender is a ready voter, and not the only one
 * @param committed null if the sender has not opened its log
 * @param forked whether the sender refuses to start, because a quorum serves another history
 * @param suspended whether the sender must query the other members before it takes part in Raft again
 */
public record IdentityHeader(
        String bootstrap,
        long process,
        String address,
        DirectoryVersion sender,
        @Nullable DirectoryVersion recipient,
        long firstReadyMillis,
        boolean hasQuorum,
        @Nullable CommittedRange committed,
        boolean forked,
        boolean suspended) {
    private static final String UNKNOWN = "-";
    private static final int MAX_LENGTH = 1024; // parts of a header are stored

    /** Returns the header, or empty if the text is invalid or is empty, as it is in the calls of earlier releases. */
    public static Optional<IdentityHeader> parse(String text) {
        String[] parts = text.length() > MAX_LENGTH ? new String[0] : text.split(" ", -1);
        if (parts.length < 10) {
            return Optional.empty();
        }
        try {
            return Optional.of(new IdentityHeader(
                    parts[0],
                    Long.parseLong(parts[1]),
                    parts[2],
                    DirectoryVersion.parse(parts[3]),
                    parts[4].equals(UNKNOWN) ? null : DirectoryVersion.parse(parts[4]),
                    Long.parseLong(parts[5]),
                    Boolean.parseBoolean(parts[6]),
                    parts[7].equals(UNKNOWN) ? null : CommittedRange.parse(parts[7]),
                    Boolean.parseBoolean(parts[8]),
                    Boolean.parseBoolean(parts[9])));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the sender's peer address, or empty if it is invalid. */
    public Optional<HostPort> findAddress() {
        try {
            return Optional.of(HostPort.parse("peer", address));
        } catch (ConfigException e) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return bootstrap
                + ' '
                + process
                + ' '
                + address
                + ' '
                + sender
                + ' '
                + (recipient == null ? UNKNOWN : recipient)
                + ' '
                + firstReadyMillis
                + ' '
                + hasQuorum
                + ' '
                + (committed == null ? UNKNOWN : committed)
                + ' '
                + forked
                + ' '
                + suspended;
    }
}

package io.serviceregistry.node.identity;

import io.serviceregistry.node.config.value.HostPort;
import java.io.IOException;
import java.util.Map;
import java.util.Set;

/**
 * The stored knowledge of a node about the data directories of its cluster.
 *
 * @param directories the latest known version of each node that has been a voter, including this node
 * @param members the node ids of the voters when this node was last ready; empty if it never was
 * @param reporters the peer addresses of nodes that made this node stop, and that it would otherwise not query at its next start
 * @param firstReadyMillis the wall time at which this directory first was a ready voter, or 0. Orders a cluster and its recoveries
 */
public record KnownVoters(
        Map<String, DirectoryVersion> directories,
        Set<String> members,
        Set<HostPort> reporters,
        long firstReadyMillis) {
    public static final KnownVoters NONE = new KnownVoters(Map.of(), Set.of(), Set.of(), 0);

    /** Stores the known voters in the data directory. */
    public interface Store {
        /** Returns when the voters are durable. Called by one thread at a time. */
        void write(KnownVoters voters) throws IOException;
    }

    public KnownVoters {
        directories = Map.copyOf(directories);
        members = Set.copyOf(members);
        reporters = Set.copyOf(reporters);
    }
}

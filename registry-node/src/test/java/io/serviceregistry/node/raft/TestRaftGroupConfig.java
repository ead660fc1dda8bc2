package io.serviceregistry.node.raft;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.raft.storage.RaftPaths;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/** The addresses and settings of a Raft group on the loopback interface. */
public final class TestRaftGroupConfig {
    public static final String CLUSTER = "test";

    private final Path directory;
    private final List<ClusterMember> all = new ArrayList<>();

    /** Defines members n1, n2 and so on, each with its own subdirectory of {@code directory}. */
    TestRaftGroupConfig(Path directory, int count) {
        this.directory = directory;
        List<Integer> ports = FreePorts.find(count);
        for (int i = 0; i < count; i++) {
            all.add(member("n" + (i + 1), "127.0.0.1:" + ports.get(i)));
        }
    }

    /** Returns a member that has only a Raft address. */
    static ClusterMember member(String nodeId, String address) {
        return new ClusterMember(nodeId, NodeAddresses.parse(port -> port == PortType.RAFT ? address : null));
    }

    List<ClusterMember> all() {
        return all;
    }

    /** Returns the log entry that makes the given members the voters. */
    LogEntryProto configuration(long term, long index, String... voters) {
        RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
        RaftPeerMapper.of(all.stream()
                        .filter(member -> List.of(voters).contains(member.id()))
                        .toList())
                .forEach(peer -> configuration.addPeers(peer.getRaftPeerProto()));
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build();
    }

    /** Returns the directory in which Ratis keeps the log and the snapshots of a member. */
    Path groupDirectory(String nodeId) {
        return directory.resolve(nodeId).resolve(RaftPaths.groupUuid(CLUSTER).toString());
    }

    /** Assigns a member a new address for its next start, and returns that address. */
    String move(String nodeId) {
        String address = "127.0.0.1:" + FreePorts.find(1).get(0);
        all.replaceAll(member -> member.id().equals(nodeId) ? member(nodeId, address) : member);
        return address;
    }

    String address(String nodeId) {
        return all.stream()
                .filter(member -> member.id().equals(nodeId))
                .findFirst()
                .orElseThrow()
                .raft()
                .toString();
    }

    /** Converts "127.0.0.1:port" to a socket address. */
    static InetSocketAddress socket(String address) {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(), Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
    }

    /** Returns the settings of one member, with all members as initial voters. */
    RaftSettings settings(String nodeId, Duration electionTimeoutMin, Duration electionTimeoutMax) {
        return settings(nodeId, electionTimeoutMin, electionTimeoutMax, 100_000);
    }

    /** Returns the settings of a member that takes a snapshot every {@code snapshotEntries} entries. */
    RaftSettings settings(
            String nodeId, Duration electionTimeoutMin, Duration electionTimeoutMax, long snapshotEntries) {
        return settings(nodeId, electionTimeoutMin, electionTimeoutMax, snapshotEntries, Long.MAX_VALUE, 20_000);
    }

    /** Returns the settings of a member with the given snapshot thresholds and log retention. */
    RaftSettings settings(
            String nodeId,
            Duration electionTimeoutMin,
            Duration electionTimeoutMax,
            long snapshotEntries,
            long snapshotCommands,
            long preservedEntries) {
        return new RaftSettings(
                CLUSTER,
                nodeId,
                all,
                false,
                "127.0.0.1",
                directory.resolve(nodeId),
                electionTimeoutMin,
                electionTimeoutMax,
                Duration.ofSeconds(2),
                snapshotEntries,
                snapshotCommands,
                64L << 20,
                Duration.ofMinutes(10),
                preservedEntries,
                16L << 20);
    }
}

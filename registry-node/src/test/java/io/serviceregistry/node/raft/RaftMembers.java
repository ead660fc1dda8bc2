package io.serviceregistry.node.raft;

import io.serviceregistry.node.boot.FreePorts;
import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.config.NodeAddresses;
import io.serviceregistry.node.config.Port;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/** The addresses and settings of a group of members on the loopback. */
final class RaftMembers {
    static final String CLUSTER = "test";

    private final Path directory;
    private final List<Member> all = new ArrayList<>();

    /** Members n1, n2 and so on, each with a directory of its own below the given one. */
    RaftMembers(Path directory, int count) {
        this.directory = directory;
        List<Integer> ports = FreePorts.find(count);
        for (int i = 0; i < count; i++) {
            all.add(member("n" + (i + 1), "127.0.0.1:" + ports.get(i)));
        }
    }

    /** One whom nobody but Raft calls. */
    static Member member(String nodeId, String address) {
        return new Member(nodeId, NodeAddresses.parse(port -> port == Port.RAFT ? address : null));
    }

    List<Member> all() {
        return all;
    }

    /** Returns the log entry that makes the given members the voters. */
    LogEntryProto configuration(long term, long index, String... voters) {
        RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
        RaftPeers.of(all.stream()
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
        return directory.resolve(nodeId).resolve(RatisNode.groupUuid(CLUSTER).toString());
    }

    /** One of them is to start elsewhere from now on; returns where. */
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

    /** Where a "127.0.0.1:port" is. */
    static InetSocketAddress socket(String address) {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(), Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
    }

    /** Settings of one of them, in a group that begins with all of them. */
    RaftSettings settings(String nodeId, Duration electionTimeoutMin, Duration electionTimeoutMax) {
        return settings(nodeId, electionTimeoutMin, electionTimeoutMax, 100_000);
    }

    /** The same, with a snapshot after so many entries. */
    RaftSettings settings(
            String nodeId, Duration electionTimeoutMin, Duration electionTimeoutMax, long snapshotEntries) {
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
                Long.MAX_VALUE,
                64L << 20,
                Duration.ofMinutes(10),
                20_000,
                16L << 20);
    }
}

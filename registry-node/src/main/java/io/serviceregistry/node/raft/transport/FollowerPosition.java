package io.serviceregistry.node.raft.transport;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * What a leader knows about one of its followers.
 *
 * @param matchIndex the last entry that the follower has acknowledged, or -1 if it has acknowledged none
 * @param responsive whether the follower has replied to anything, such as a heartbeat, within the maximum election timeout
 */
public record FollowerPosition(RaftPeerId id, long matchIndex, boolean responsive) {
    /**
     * Returns the followers of a leader, including joining nodes. Ratis lists ids and indexes separately, in appender order. Returns an empty
     * list if the member is not the leader, or if the lists differ in length, as they may during a membership change.
     */
    public static List<FollowerPosition> listOf(RaftServer.Division division) {
        long[] indexes = division.getInfo().getFollowerMatchIndices();
        List<ServerRpcProto> followers =
                division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        if (indexes == null || indexes.length != followers.size()) {
            return List.of();
        }
        long timeoutMillis = division.properties().maxRpcTimeoutMs();
        return IntStream.range(0, indexes.length)
                .mapToObj(i -> new FollowerPosition(
                        RaftPeerId.valueOf(followers.get(i).getId().getId()),
                        indexes[i],
                        followers.get(i).getLastRpcElapsedTimeMs() < timeoutMillis))
                .toList();
    }
}

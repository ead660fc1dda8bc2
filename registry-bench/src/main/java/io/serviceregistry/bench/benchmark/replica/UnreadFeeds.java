package io.serviceregistry.bench.benchmark.replica;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.proto.peer.v1.FollowRequest;
import io.serviceregistry.proto.peer.v1.FollowResponse;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.peer.v1.ReplicaServiceGrpc;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Two unread feeds of each voter: one stops in an image, and one in the entries. Not thread-safe. */
final class UnreadFeeds implements AutoCloseable {
    /** Far below the window of a real replica, which the entries would take about 20 s to fill. */
    private static final int WINDOW_BYTES = 16 << 10;

    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<ClientCall<FollowRequest, FollowResponse>> calls = new ArrayList<>();
    private final List<Status> ends = new CopyOnWriteArrayList<>();

    UnreadFeeds(LaunchedRegistryCluster cluster, Origin origin, StatusResponse leader) {
        FollowRequest.Builder request = FollowRequest.newBuilder()
                .setOrigin(origin)
                .setLogIndex(leader.getHeader().getLogIndex())
                .setTerm(leader.getTerm());
        for (String id : cluster.ids()) {
            open(cluster.voter(id).peer(), request.setNeedsImage(true).build());
            open(cluster.voter(id).peer(), request.setNeedsImage(false).build());
        }
    }

    int size() {
        return calls.size();
    }

    /**
     * Reads the feeds, and counts those that the voters have ended, by reason. A voter ends a feed that has been blocked for 20 s, so the
     * result shows whether the feeds were in fact blocked.
     */
    Map<String, Long> drain() {
        calls.forEach(call -> call.request(Integer.MAX_VALUE));
        Polling.until(DRAIN_TIMEOUT, () -> ends.size() == size());
        return ends.stream()
                .collect(Collectors.groupingBy(
                        end -> "the voter ended an unread feed: " + end.getDescription(), Collectors.counting()));
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private void open(String address, FollowRequest request) {
        ManagedChannel channel = GrpcChannels.builderFor(address, ClientCredentials.NONE)
                .flowControlWindow(WINDOW_BYTES)
                .build();
        channels.add(channel);
        var call = channel.newCall(ReplicaServiceGrpc.getFollowMethod(), CallOptions.DEFAULT);
        calls.add(call);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ends.add(status);
                    }
                },
                new Metadata());
        call.sendMessage(request);
        call.halfClose();
    }
}

package io.serviceregistry.bench.benchmark.visibility;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.bench.cluster.RaftRoleSnapshot.Node;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchEventKind;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.testkit.Unchecked;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * One watch per node on all healthy instances of a namespace, each on its own connection. Events are passed to a {@link WatchEventTracker} on
 * arrival, with the index of the node. A closed watch is not reopened, because the latency of the events it missed cannot be measured.
 */
final class PerNodeWatches implements AutoCloseable {
    private static final long SYNC_TIMEOUT_SECONDS = 60;

    private final GrpcChannels channels;
    private final WatchEventTracker joined;
    private final WatchEventTracker left;
    private final CountDownLatch synced;
    private final Map<Integer, String> closeReasons = new ConcurrentHashMap<>();

    /** Opens the watches and waits until each has received its initial snapshot. */
    PerNodeWatches(List<Node> nodes, String namespace, WatchEventTracker joined, WatchEventTracker left) {
        this.channels = new GrpcChannels(nodes.stream().map(Node::address).toList(), 1);
        this.joined = joined;
        this.left = left;
        this.synced = new CountDownLatch(nodes.size());
        WatchRequest request = WatchRequest.newBuilder().setNamespace(namespace).build();
        for (int i = 0; i < nodes.size(); i++) {
            ClientCalls.asyncServerStreamingCall(
                    channels.forIndex(i).newCall(DiscoveryServiceGrpc.getWatchMethod(), CallOptions.DEFAULT),
                    request,
                    new EventObserver(i));
        }
        if (!Unchecked.get(() -> synced.await(SYNC_TIMEOUT_SECONDS, TimeUnit.SECONDS)) || !closeReasons.isEmpty()) {
            throw new IllegalStateException("not all watches received their snapshot; closed watches: " + closeReasons);
        }
    }

    /** Returns the reason for each watch that has been closed, by node index. */
    Map<Integer, String> closeReasons() {
        return new TreeMap<>(closeReasons);
    }

    @Override
    public void close() {
        channels.close();
    }

    private final class EventObserver implements StreamObserver<WatchResponse> {
        private final int node;

        EventObserver(int node) {
            this.node = node;
        }

        @Override
        public void onNext(WatchResponse response) {
            long atNanos = System.nanoTime();
            if (response.hasSynced()) {
                synced.countDown();
            }
            for (WatchEvent event : response.getChanges().getEventsList()) {
                String instanceId = event.getKey().getInstanceId();
                if (event.getKind() == WatchEventKind.WATCH_EVENT_KIND_JOINED) {
                    joined.onEvent(node, instanceId, atNanos);
                } else if (event.getKind() == WatchEventKind.WATCH_EVENT_KIND_LEFT) {
                    left.onEvent(node, instanceId, atNanos);
                }
            }
        }

        @Override
        public void onError(Throwable failure) {
            onClosed(GrpcErrorDetailsReader.reason(failure));
        }

        @Override
        public void onCompleted() {
            onClosed("COMPLETED");
        }

        private void onClosed(String reason) {
            closeReasons.put(node, reason);
            synced.countDown();
        }
    }
}

package io.serviceregistry.bench.fault;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A watch that passes its responses to a listener, and resumes on any node whenever its stream closes. Thread-safe. */
final class Watcher {
    private static final long REOPEN_MILLIS = 100;

    /** Receives the stream events of a watch, one at a time. */
    interface Reader {
        /** Called when a stream is requested from a node. */
        void opened(String node, WatchRequest request);

        /** Called for each response on the current stream. */
        void told(String node, WatchResponse response);

        /** Called when the current stream has closed. A new stream will be opened. */
        void ended(String node, String why);
    }

    private final WatchRequest query;
    private final Supplier<NodeCalls> anyNode;
    private final ScheduledExecutorService timer;
    private final RandomGenerator random;
    private final Reader reader;
    private ResumePoint reached;
    private long delayMillis;
    private boolean stopped;
    private @Nullable Stream current;

    /** Creates a watcher without opening it. The query may contain a revision to resume from. */
    Watcher(
            WatchRequest query,
            Supplier<NodeCalls> anyNode,
            ScheduledExecutorService timer,
            RandomGenerator random,
            Reader reader) {
        this.query = query;
        this.reached = query.getResume();
        this.anyNode = anyNode;
        this.timer = timer;
        this.random = random;
        this.reader = reader;
    }

    synchronized void open() {
        if (stopped) {
            return;
        }
        WatchRequest request =
                position() == 0 ? query : query.toBuilder().setResume(reached).build();
        NodeCalls node = anyNode.get();
        current = new Stream(node.node());
        reader.opened(node.node(), request);
        ClientCalls.asyncServerStreamingCall(
                node.newCall(DiscoveryServiceGrpc.getWatchMethod(), CallOptions.DEFAULT), request, current);
    }

    /** Sets the delay before each further response is requested, to simulate a slow consumer. */
    synchronized void delay(long millis) {
        delayMillis = millis;
    }

    synchronized void stop() {
        stopped = true;
        if (current != null && current.call != null) {
            current.call.cancel("the run is over", null);
        }
    }

    WatchRequest query() {
        return query;
    }

    /** Returns the revision up to which all events have been received, or 0 before the first sync. */
    synchronized long position() {
        return reached.getRevision();
    }

    private synchronized void take(Stream from, WatchResponse response) {
        if (from != current) {
            return;
        }
        reader.told(from.node, response);
        switch (response.getContentCase()) {
            case SYNCED ->
                reached = ResumePoint.newBuilder()
                        .setClusterId(response.getSynced().getHeader().getClusterId())
                        .setRevision(response.getSynced().getHeader().getRevision())
                        .build();
            case CHANGES -> {
                if (!response.getChanges().getContinues()) {
                    moveTo(response.getChanges().getToRevision());
                }
            }
            case BOOKMARK -> moveTo(response.getBookmark().getRevision());
            default -> {}
        }
    }

    private void moveTo(long revision) {
        reached = reached.toBuilder().setRevision(revision).build();
    }

    private synchronized long delayMillis() {
        return delayMillis;
    }

    private synchronized void ended(Stream from, String why) {
        if (from == current && !stopped) {
            reader.ended(from.node, why);
            var unused = timer.schedule(
                    this::open, REOPEN_MILLIS + random.nextLong(2 * REOPEN_MILLIS), TimeUnit.MILLISECONDS);
        }
    }

    private final class Stream implements ClientResponseObserver<WatchRequest, WatchResponse> {
        private final String node;
        private @Nullable ClientCallStreamObserver<WatchRequest> call;

        private Stream(String node) {
            this.node = node;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
            call = stream;
            stream.disableAutoRequestWithInitial(1);
        }

        @Override
        public void onNext(WatchResponse response) {
            take(this, response);
            long delay = delayMillis();
            if (delay == 0) {
                more();
            } else {
                var unused = timer.schedule(this::more, delay, TimeUnit.MILLISECONDS);
            }
        }

        private void more() {
            if (call != null) {
                call.request(1);
            }
        }

        @Override
        public void onError(Throwable failure) {
            ended(this, NodeCalls.reasonOf(failure));
        }

        @Override
        public void onCompleted() {
            ended(this, "completed");
        }
    }
}

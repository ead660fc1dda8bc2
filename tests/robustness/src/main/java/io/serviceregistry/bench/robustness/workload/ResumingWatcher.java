package io.serviceregistry.bench.robustness.workload;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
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
public final class ResumingWatcher {
    private static final long REOPEN_MILLIS = 100;

    /** Receives the stream events of a watch, one at a time. */
    public interface Listener {
        void onOpen(String node, WatchRequest request);

        void onResponse(String node, WatchResponse response);

        /** Called when the current stream has closed. A new stream will be opened. */
        void completed(String node, String reason);
    }

    private final MethodDescriptor<WatchRequest, WatchResponse> method;
    private final WatchRequest query;
    private final Supplier<SingleNodeClient> anyNode;
    private final ScheduledExecutorService timer;
    private final RandomGenerator random;
    private final Listener listener;
    private ResumePoint resumePoint;
    private volatile long delayMillis;
    private boolean stopped;
    private @Nullable Stream current;

    /** Creates a watcher without opening it. The query may contain a revision to resume from. */
    public ResumingWatcher(
            WatchRequest query,
            Supplier<SingleNodeClient> anyNode,
            ScheduledExecutorService timer,
            RandomGenerator random,
            Listener listener) {
        this(DiscoveryServiceGrpc.getWatchMethod(), query, anyNode, timer, random, listener);
    }

    /** Creates a watcher that calls the given watch method, without opening it. */
    ResumingWatcher(
            MethodDescriptor<WatchRequest, WatchResponse> method,
            WatchRequest query,
            Supplier<SingleNodeClient> anyNode,
            ScheduledExecutorService timer,
            RandomGenerator random,
            Listener listener) {
        this.method = method;
        this.query = query;
        this.resumePoint = query.getResume();
        this.anyNode = anyNode;
        this.timer = timer;
        this.random = random;
        this.listener = listener;
    }

    public synchronized void open() {
        if (stopped) {
            return;
        }
        WatchRequest request = position() == 0
                ? query
                : query.toBuilder().setResume(resumePoint).build();
        SingleNodeClient node = anyNode.get();
        current = new Stream(node.node());
        listener.onOpen(node.node(), request);
        ClientCalls.asyncServerStreamingCall(node.newCall(method, CallOptions.DEFAULT), request, current);
    }

    /** Sets the delay before each further response is requested, to simulate a slow consumer. */
    public void delay(long millis) {
        delayMillis = millis;
    }

    public synchronized void stop() {
        stopped = true;
        closeStream();
    }

    /** Cancels the current stream. Unless the watcher is stopped, it then resumes on any node. */
    synchronized void closeStream() {
        if (current != null && current.call != null) {
            current.call.cancel("closed by the workload", null);
        }
    }

    public WatchRequest query() {
        return query;
    }

    /** Returns the revision up to which all events have been received, or 0 before the first sync. */
    public synchronized long position() {
        return resumePoint.getRevision();
    }

    private synchronized void handle(Stream from, WatchResponse response) {
        if (from != current) {
            return;
        }
        listener.onResponse(from.node, response);
        switch (response.getContentCase()) {
            case SYNCED ->
                resumePoint = ResumePoint.newBuilder()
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
        resumePoint = resumePoint.toBuilder().setRevision(revision).build();
    }

    private synchronized void onClose(Stream from, String reason) {
        if (from == current && !stopped) {
            listener.completed(from.node, reason);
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
            handle(this, response);
            long delay = delayMillis;
            if (delay == 0) {
                requestNext();
            } else {
                var unused = timer.schedule(this::requestNext, delay, TimeUnit.MILLISECONDS);
            }
        }

        private void requestNext() {
            if (call != null) {
                call.request(1);
            }
        }

        @Override
        public void onError(Throwable failure) {
            onClose(this, GrpcErrorDetailsReader.reason(failure));
        }

        @Override
        public void onCompleted() {
            onClose(this, "completed");
        }
    }
}

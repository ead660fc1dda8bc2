package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A test client that opens a gRPC watch and queues its responses, with automatic or manual flow control. */
final class TestWatchClient implements ClientResponseObserver<WatchRequest, WatchResponse>, AutoCloseable {
    private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final boolean reads;
    private @Nullable ClientCallStreamObserver<WatchRequest> call;

    private TestWatchClient(boolean reads) {
        this.reads = reads;
    }

    /** Opens a watch that reads all responses automatically. */
    static TestWatchClient watch(GrpcApiFixture fixture, WatchRequest request) {
        return watch(fixture, "", request);
    }

    static TestWatchClient watch(GrpcApiFixture fixture, String token, WatchRequest request) {
        return start(fixture.channel(token), request, true);
    }

    /** Opens a watch that reads no response until {@link #read} is called. */
    static TestWatchClient watchWithoutReading(GrpcApiFixture fixture, WatchRequest request) {
        return start(fixture.channel, request, false);
    }

    private static TestWatchClient start(Channel channel, WatchRequest request, boolean reads) {
        TestWatchClient caller = new TestWatchClient(reads);
        DiscoveryServiceGrpc.newStub(channel).watch(request, caller);
        return caller;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
        call = stream;
        if (!reads) {
            stream.disableAutoRequestWithInitial(0);
        }
    }

    /** Requests the given number of responses, for a watch with manual flow control. */
    void read(int count) {
        Objects.requireNonNull(call).request(count);
    }

    @Override
    public void onNext(WatchResponse response) {
        responses.add(response);
    }

    @Override
    public void onError(Throwable thrown) {
        failure.complete(thrown);
    }

    @Override
    public void onCompleted() {
        failure.complete(new AssertionError("a watch does not end by itself"));
    }

    /** Waits for the next response and returns it. */
    WatchResponse next() throws InterruptedException {
        WatchResponse next = responses.poll(20, TimeUnit.SECONDS);
        assertThat(next)
                .as("a response; the watch ended with %s", failure.getNow(null))
                .isNotNull();
        return next;
    }

    boolean hasNoResponses() {
        return responses.isEmpty();
    }

    /** Returns a future of the error that closed the watch. */
    CompletableFuture<Throwable> failure() {
        return failure;
    }

    @Override
    public void close() {
        Objects.requireNonNull(call).cancel("enough", null);
    }
}

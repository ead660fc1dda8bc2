package io.serviceregistry.bench.benchmark.watch;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.testkit.Unchecked;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Opens many identical watches and records when each of them receives a change. It does not parse the responses,
 * because a thousand watchers share the machine with the nodes. Not thread-safe.
 */
final class WatchFanOutLoad implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 300;

    private static final MethodDescriptor<WatchRequest, byte[]> RAW_WATCH =
            DiscoveryServiceGrpc.getWatchMethod().toBuilder(
                            DiscoveryServiceGrpc.getWatchMethod().getRequestMarshaller(), new RawMarshaller())
                    .build();

    private final List<ClientCall<WatchRequest, byte[]>> watches = new ArrayList<>();
    private final CountDownLatch synced;
    private final AtomicLong bytes = new AtomicLong();
    private volatile Round round = new Round(0);
    private volatile @Nullable Status closeStatus; // Set when any watch is closed.

    /** The arrival times of one change at all watches. */
    private record Round(long[] atNanos, CountDownLatch remaining) {
        Round(int watches) {
            this(new long[watches], new CountDownLatch(watches));
        }
    }

    /** Opens the watches, spread over the channels, and waits until each has received its initial snapshot. */
    WatchFanOutLoad(List<? extends Channel> channels, WatchRequest request, int count) {
        this.synced = new CountDownLatch(count);
        for (int i = 0; i < count; i++) {
            watches.add(open(i, channels.get(i % channels.size()), request));
        }
        await(synced, "their snapshot");
    }

    private ClientCall<WatchRequest, byte[]> open(int number, Channel channel, WatchRequest request) {
        ClientCall<WatchRequest, byte[]> call = channel.newCall(RAW_WATCH, CallOptions.DEFAULT);
        ClientCall.Listener<byte[]> listener = new ClientCall.Listener<>() {
            @Override
            public void onMessage(byte[] response) {
                // The upper bits of the first byte are the number of the response's only field.
                switch (response.length == 0 ? 0 : response[0] >> 3) {
                    case WatchResponse.SYNCED_FIELD_NUMBER -> synced.countDown();
                    case WatchResponse.CHANGES_FIELD_NUMBER ->
                        recordArrival(number, response.length, System.nanoTime());
                    default -> {}
                }
                call.request(1);
            }

            @Override
            public void onClose(Status status, io.grpc.Metadata trailers) {
                closeStatus = status;
                synced.countDown();
                round.remaining.countDown();
            }
        };
        call.start(listener, new io.grpc.Metadata());
        call.sendMessage(request);
        call.halfClose();
        call.request(2);
        return call;
    }

    private void recordArrival(int number, int size, long atNanos) {
        bytes.addAndGet(size);
        Round current = round;
        if (number < current.atNanos.length && current.atNanos[number] == 0) {
            current.atNanos[number] = atNanos;
            current.remaining.countDown();
        }
    }

    /** Makes a change, waits until all watches have received it, and returns the arrival times in ascending order. */
    long[] change(Runnable change) {
        Round next = new Round(watches.size());
        round = next;
        change.run();
        await(next.remaining, "a change");
        return Arrays.stream(next.atNanos).sorted().toArray();
    }

    /** Returns the total size of the change responses that all watches have received so far. */
    long bytes() {
        return bytes.get();
    }

    private void await(CountDownLatch latch, String expected) {
        if (!Unchecked.get(() -> latch.await(TIMEOUT_SECONDS, TimeUnit.SECONDS))) {
            throw new IllegalStateException(latch.getCount() + " watches did not receive " + expected);
        }
        if (closeStatus != null) {
            throw new IllegalStateException("a watch was closed: " + closeStatus);
        }
    }

    @Override
    public void close() {
        watches.forEach(watch -> watch.cancel("measured", null));
    }

    /** A gRPC marshaller that passes messages through as raw bytes. */
    private static final class RawMarshaller implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            return Unchecked.get(stream::readAllBytes);
        }
    }
}

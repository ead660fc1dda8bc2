package io.serviceregistry.bench.benchmark.watch;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * Opens many identical watches and records when each of them receives a change. It does not parse the responses,
 * because a thousand watchers share the machine with the nodes. Not thread-safe.
 */
public final class WatchFanOutLoad implements AutoCloseable {
    private static final MethodDescriptor<WatchRequest, byte[]> RAW_WATCH =
            DiscoveryServiceGrpc.getWatchMethod().toBuilder(
                            DiscoveryServiceGrpc.getWatchMethod().getRequestMarshaller(), new ByteArrayMarshaller())
                    .build();

    private final List<ClientCall<WatchRequest, byte[]>> watches = new ArrayList<>();
    private final ChangeArrivals arrivals;

    /** Opens the watches, spread over the channels, and waits until each has received its initial snapshot. */
    public WatchFanOutLoad(List<? extends Channel> channels, WatchRequest request, int count) {
        this.arrivals = new ChangeArrivals(count);
        for (int i = 0; i < count; i++) {
            watches.add(open(i, channels.get(i % channels.size()), request));
        }
        arrivals.awaitSynced();
    }

    private ClientCall<WatchRequest, byte[]> open(int number, Channel channel, WatchRequest request) {
        ClientCall<WatchRequest, byte[]> call = channel.newCall(RAW_WATCH, CallOptions.DEFAULT);
        ClientCall.Listener<byte[]> listener = new ClientCall.Listener<>() {
            @Override
            public void onMessage(byte[] response) {
                // The upper bits of the first byte are the number of the response's only field.
                switch (response.length == 0 ? 0 : response[0] >> 3) {
                    case WatchResponse.SYNCED_FIELD_NUMBER -> arrivals.onSynced();
                    case WatchResponse.CHANGES_FIELD_NUMBER -> arrivals.onChange(number, response.length);
                    default -> {}
                }
                call.request(1);
            }

            @Override
            public void onClose(Status status, io.grpc.Metadata trailers) {
                arrivals.onClose(status);
            }
        };
        call.start(listener, new io.grpc.Metadata());
        call.sendMessage(request);
        call.halfClose();
        call.request(2);
        return call;
    }

    public ChangeArrivals arrivals() {
        return arrivals;
    }

    @Override
    public void close() {
        watches.forEach(watch -> watch.cancel("measured", null));
    }
}

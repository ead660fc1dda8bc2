package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.ClientStats;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.CallRetrySafety;
import io.serviceregistry.client.internal.call.GrpcExceptionMapper;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.concurrent.atomic.LongAdder;

/** A decorator that counts the opened streams, reconnects and resyncs of a client's watches. The counts are readable from any thread. */
public final class CountingWatchStreams implements WatchStreams {

    private final WatchStreams streams;
    private final LongAdder opened = new LongAdder();
    private final LongAdder reconnects = new LongAdder();
    private final LongAdder resyncs = new LongAdder();

    public CountingWatchStreams(WatchStreams streams) {
        this.streams = streams;
    }

    public ClientStats.Streams counts() {
        return new ClientStats.Streams(opened.sum(), reconnects.sum(), resyncs.sum());
    }

    @Override
    public Stream open(String node, WatchRequest request, Reader reader) {
        opened.increment();
        if (request.hasResume()) {
            reconnects.increment();
        }
        return streams.open(node, request, new Reader() {
            @Override
            public void onWatchResponse(WatchResponse response) {
                if (response.hasResync()) {
                    resyncs.increment();
                }
                reader.onWatchResponse(response);
            }

            @Override
            public void onWatchFailure(AttemptFailure failure) {
                // REVISION_IN_FUTURE means that the registry lost data, so the next stream starts with a snapshot.
                if (GrpcExceptionMapper.toException(failure, CallRetrySafety.READ, "Watch")
                                .reason()
                        == ErrorReason.REVISION_IN_FUTURE) {
                    resyncs.increment();
                }
                reader.onWatchFailure(failure);
            }
        });
    }
}

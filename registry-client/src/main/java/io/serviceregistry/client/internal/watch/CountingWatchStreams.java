package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.ClientStats;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.CallRetrySafety;
import io.serviceregistry.client.internal.call.GrpcExceptionMapper;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** A decorator that counts the opened streams, reconnects and resyncs of a client's watches. The counts are readable from any thread. */
public final class CountingWatchStreams implements WatchStreams {

    private final WatchStreams streams;
    private final Counters counters;

    /** The counts, which the streams to several clusters may share. */
    public static final class Counters {
        private final LongAdder opened = new LongAdder();
        private final LongAdder reconnects = new LongAdder();
        private final LongAdder resyncs = new LongAdder();

        public ClientStats.Streams snapshot() {
            return new ClientStats.Streams(opened.sum(), reconnects.sum(), resyncs.sum());
        }
    }

    public CountingWatchStreams(WatchStreams streams, Counters counters) {
        this.streams = streams;
        this.counters = counters;
    }

    @Override
    public Stream open(String node, WatchRequest request, Reader reader) {
        countAttempt(request.hasResume());
        return streams.open(node, request, new Reader() {
            @Override
            public void onWatchResponse(WatchResponse response) {
                if (response.hasResync()) {
                    counters.resyncs.increment();
                }
                reader.onWatchResponse(response);
            }

            @Override
            public void onWatchFailure(AttemptFailure failure) {
                // REVISION_IN_FUTURE means that the registry lost data, so the next stream starts with a snapshot.
                if (GrpcExceptionMapper.toException(failure, CallRetrySafety.READ, "Watch")
                                .reason()
                        == ErrorReason.REVISION_IN_FUTURE) {
                    counters.resyncs.increment();
                }
                reader.onWatchFailure(failure);
            }
        });
    }

    @Override
    public void onOpenFailed(boolean resuming) {
        countAttempt(resuming);
    }

    private void countAttempt(boolean resuming) {
        counters.opened.increment();
        if (resuming) {
            counters.reconnects.increment();
        }
    }
}

package io.serviceregistry.client.testkit;

import io.grpc.StatusRuntimeException;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.watch.WatchStreams;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/** Fake watch streams, on which the test plays the role of the node. */
public final class FakeWatchStreams implements WatchStreams {

    /** A watch stream that the code under test has opened. */
    public static final class OpenedStream implements Stream {
        private final String node;
        private final WatchRequest request;
        private final Reader reader;
        private boolean cancelled;

        private OpenedStream(String node, WatchRequest request, Reader reader) {
            this.node = node;
            this.request = request;
            this.reader = reader;
        }

        public String node() {
            return node;
        }

        public WatchRequest request() {
            return request;
        }

        public boolean isCancelled() {
            return cancelled;
        }

        /** Delivers a response to the reader, unless the stream was cancelled. */
        public void send(WatchResponse response) {
            if (!cancelled) {
                reader.onWatchResponse(response);
            }
        }

        /** Fails the stream with an error from the node or the network, unless it was cancelled. */
        public void failWith(StatusRuntimeException error) {
            if (!cancelled) {
                reader.onWatchFailure(new AttemptFailure(error.getStatus(), error.getTrailers(), true));
            }
        }

        @Override
        public void cancel() {
            cancelled = true;
        }
    }

    private final List<OpenedStream> opened = new ArrayList<>();

    /** Returns all streams opened so far, including cancelled ones. */
    public List<OpenedStream> opened() {
        return opened;
    }

    /** Returns the most recently opened stream. */
    public OpenedStream last() {
        return opened.get(opened.size() - 1);
    }

    @Override
    public Stream open(String node, WatchRequest request, Reader reader) {
        OpenedStream stream = new OpenedStream(node, request, reader);
        opened.add(stream);
        return stream;
    }
}

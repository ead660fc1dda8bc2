package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;

/** Opens watch streams to nodes. Implemented over gRPC, and by a scripted fake in tests. */
public interface WatchStreams {

    /** Receives the events of one watch stream, on the scheduler's thread. */
    interface Reader {
        void onWatchResponse(WatchResponse response);

        /** Called when the stream has closed, as its last event. Not called for a cancelled stream. */
        void onWatchFailure(AttemptFailure failure);
    }

    interface Stream {
        /** Cancels the stream. Its reader receives no further events. */
        void cancel();
    }

    /** Opens a watch stream to a node. The reader is never called before this method returns. */
    Stream open(String node, WatchRequest request, Reader reader);

    /** Records an attempt to open a stream that has failed for lack of a connection. */
    default void onOpenFailed(boolean resuming) {}
}

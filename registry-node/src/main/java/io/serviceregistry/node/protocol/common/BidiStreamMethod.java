package io.serviceregistry.node.protocol.common;

import com.google.protobuf.ByteString;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.net.limits.MemoryReservation;
import org.jspecify.annotations.Nullable;

/** A bidirectional streaming method that another protocol serves on the gRPC port. The protocol encodes its messages itself. */
public interface BidiStreamMethod {
    /** Returns the name in the form {@code package.Service/Method}. */
    String fullName();

    /** Starts a call, without blocking. No request is delivered before {@link Call#requestNext} is called. */
    Listener open(ApiCaller caller, MemoryReservation reservation, Call call);

    /** The server's side of a call. No method blocks. {@link #send} and {@link #close} must be called by one thread at a time. */
    interface Call {
        /** Allows the delivery of one more request. */
        void requestNext();

        /** Returns true if the client has read the earlier responses. {@link Listener#onReady} follows when this becomes true. */
        boolean isReady();

        /** Sends a response, and counts it as response memory until the client has read it. Does nothing if the call was cancelled. */
        void send(ByteString response);

        /** Closes the call with the error for an exception, or successfully if there is none. Must be called at most once. */
        void close(@Nullable Throwable cause);
    }

    /** Receives the events of a call, one at a time and in order, on a shared thread that it must not block. */
    interface Listener {
        void onRequest(ByteString request);

        void onReady();

        /** Called after the client's last request. */
        void onHalfClose();

        /** Called last, whether the client cancelled the call or the server closed it. gRPC itself closes a call whose request it cannot read. */
        void onClose();
    }
}

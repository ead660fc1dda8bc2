package io.serviceregistry.client.internal.channel;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/** Records whether a gRPC call has been assigned a connection and whether it has been sent. */
final class StreamProgressTracer extends ClientStreamTracer.Factory {

    private volatile boolean connected;
    private volatile boolean sent;

    /**
     * Returns true if the request may reach the node. One that waits behind a full socket is still written after its call has ended, and
     * gRPC does not distinguish it from one that waits at the stream limit.
     */
    boolean mayArrive() {
        return connected;
    }

    /** Returns true once the request headers have been written to a connection. */
    boolean isSent() {
        return sent;
    }

    /** Returns true if the stream has a connection but has not been sent, as happens when the connection is at its stream limit. */
    boolean isQueued() {
        return connected && !sent;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void streamCreated(Attributes transport, Metadata sentHeaders) {
                connected = true;
            }

            @Override
            public void outboundHeaders() {
                sent = true;
            }
        };
    }
}

package io.serviceregistry.node.protocol.grpc;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;

/**
 * Creates gRPC channels with a small flow-control window, so that a response stays on the server until the test requests it. With the
 * default window, the client would buffer 1 MiB first.
 */
final class SmallWindowChannel {
    private SmallWindowChannel() {}

    /** Returns a channel to a loopback port. The caller must shut it down. */
    static ManagedChannel to(int port, int windowBytes) {
        return NettyChannelBuilder.forAddress(GrpcApiFixture.loopback("", port).address())
                .usePlaintext()
                .flowControlWindow(windowBytes)
                .build();
    }
}

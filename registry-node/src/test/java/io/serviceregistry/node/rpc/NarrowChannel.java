package io.serviceregistry.node.rpc;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;

/**
 * A channel with a small flow-control window, so that an answer waits at the node until it is asked for. With gRPC's
 * own window, a caller takes a mebibyte before that.
 */
final class NarrowChannel {
    private NarrowChannel() {}

    /** To a port on loopback. The test shuts the channel down. */
    static ManagedChannel to(int port, int windowBytes) {
        return NettyChannelBuilder.forAddress(TestedDoor.loopback("", port).address())
                .usePlaintext()
                .flowControlWindow(windowBytes)
                .build();
    }
}

package io.serviceregistry.bench.load;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.serviceregistry.testkit.Unchecked;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A fixed number of gRPC channels to each node of a system under load. Callbacks run on the event loops, because they do too little work to
 * justify a handoff to another thread.
 */
public final class GrpcChannels implements AutoCloseable {
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    private final List<ManagedChannel> channels = new ArrayList<>();

    /**
     * Event loops for these channels only, as many as in gRPC's default group. All channels of the process would share the default group,
     * so the calls of one load would delay those of another.
     */
    private final EventLoopGroup eventLoops = DaemonThreadFactories.eventLoops(0);

    /** Creates plaintext channels to {@code host:port} addresses. Each connects on first use. */
    public GrpcChannels(List<String> addresses, int perNode) {
        this(addresses, ClientCredentials.NONE, perNode);
    }

    public GrpcChannels(List<String> addresses, ClientCredentials credentials, int perNode) {
        for (int i = 0; i < perNode; i++) {
            for (String address : addresses) {
                channels.add(builderFor(address, credentials)
                        .eventLoopGroup(eventLoops)
                        .channelType(NioSocketChannel.class)
                        .directExecutor()
                        .build());
            }
        }
    }

    /**
     * Returns a builder of one channel, for callers that choose their own executor. All of the tool's raw gRPC channels are built here, so
     * that they have the same settings.
     */
    public static NettyChannelBuilder builderFor(String address, ClientCredentials credentials) {
        // The target has no URI scheme, because a URI would require IPv6 addresses to be percent-encoded.
        return NettyChannelBuilder.forTarget(address, credentials.transport())
                .intercept(credentials.interceptors())
                .maxInboundMessageSize(MAX_RESPONSE_BYTES);
    }

    /** Returns a builder of a plaintext channel without a token. */
    public static ManagedChannelBuilder<?> builderFor(String address) {
        return builderFor(address, ClientCredentials.NONE);
    }

    /** Returns the channel for a caller or stream. Consecutive indexes map to different nodes. */
    public ManagedChannel forIndex(int index) {
        return channels.get(index % channels.size());
    }

    /** Closes all channels and cancels their calls. */
    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        channels.forEach(channel -> Unchecked.run(() -> channel.awaitTermination(5, TimeUnit.SECONDS)));
        var unused = eventLoops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}

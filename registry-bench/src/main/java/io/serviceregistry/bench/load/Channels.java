package io.serviceregistry.bench.load;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A fixed number of gRPC channels to each node of a system under load. Callbacks run on the event loops, because they do too little work to
 * justify a handoff to another thread.
 */
public final class Channels implements AutoCloseable {
    private static final int MAX_ANSWER_BYTES = 64 << 20;

    private final List<ManagedChannel> channels = new ArrayList<>();

    /**
     * Event loops for these channels only, as many as in gRPC's default group. All channels of the process would share the default group,
     * so the calls of one load would delay those of another.
     */
    private final EventLoopGroup threads =
            new MultiThreadIoEventLoopGroup(BackgroundThreads.named("load"), NioIoHandler.newFactory());

    /** Creates plaintext channels to {@code host:port} addresses. Each connects on first use. */
    public Channels(List<String> addresses, int perNode) {
        this(addresses, Credentials.NONE, perNode);
    }

    /** Creates channels that use the given credentials. */
    public Channels(List<String> addresses, Credentials credentials, int perNode) {
        for (int i = 0; i < perNode; i++) {
            for (String address : addresses) {
                channels.add(to(address, credentials)
                        .eventLoopGroup(threads)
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
    public static NettyChannelBuilder to(String address, Credentials credentials) {
        // The target has no URI scheme, because a URI would require IPv6 addresses to be percent-encoded.
        return NettyChannelBuilder.forTarget(address, credentials.transport())
                .intercept(credentials.bearer())
                .maxInboundMessageSize(MAX_ANSWER_BYTES);
    }

    /** Returns a builder of a plaintext channel without a token. */
    public static ManagedChannelBuilder<?> to(String address) {
        return to(address, Credentials.NONE);
    }

    /** Returns the channel for a caller or stream. Consecutive indexes map to different nodes. */
    public ManagedChannel of(int index) {
        return channels.get(index % channels.size());
    }

    /** Closes all channels and cancels their calls. */
    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        try {
            for (ManagedChannel channel : channels) {
                channel.awaitTermination(5, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        var unused = threads.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}

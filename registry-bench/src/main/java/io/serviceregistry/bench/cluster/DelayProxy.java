package io.serviceregistry.bench.cluster;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * A TCP proxy that simulates a high-latency link. It forwards data in order in both directions, and delays each chunk by a random time
 * between {@code delay} and 1.5 times {@code delay}, or by a constant time. Connection setup is not delayed. A server sees connections from
 * the host on which the proxy listens. Thread-safe.
 */
public final class DelayProxy implements AutoCloseable {
    private static final int CONNECT_MILLIS = 3_000;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final long delayNanos;
    private final long maxJitterNanos;
    private final LongAdder receivedBytes = new LongAdder();
    private final SplittableRandom jitter; // confined to the event loop thread

    /**
     * Creates a proxy that does not listen on any address yet.
     *
     * @param delay the minimum one-way delay, at least 1 ms
     */
    public DelayProxy(Duration delay, long seed) {
        this(delay, delay.dividedBy(2), seed);
    }

    private DelayProxy(Duration delay, Duration maxJitter, long seed) {
        if (delay.toMillis() < 1) {
            throw new IllegalArgumentException("delay: " + delay + " (expected: >= 1 ms)");
        }
        this.delayNanos = delay.toNanos();
        this.maxJitterNanos = maxJitter.toNanos();
        this.jitter = new SplittableRandom(seed);
    }

    /** Returns a proxy without jitter, which does not listen on any address yet. */
    static DelayProxy withConstantDelay(Duration delay) {
        return new DelayProxy(delay, Duration.ZERO, 0);
    }

    /** Returns the number of bytes that the proxy has received so far, in both directions. */
    long receivedBytes() {
        return receivedBytes.sum();
    }

    /**
     * Listens on {@code at}, forwards its connections to {@code server}, and returns the bound address.
     *
     * @throws IllegalStateException if the address cannot be bound
     */
    public InetSocketAddress listen(InetSocketAddress at, InetSocketAddress server) {
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel near) {
                        connect(near, server);
                    }
                })
                .bind(at)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IllegalStateException("failed to bind the proxy to " + at + ": " + bound.cause());
        }
        channels.add(bound.channel());
        return (InetSocketAddress) bound.channel().localAddress();
    }

    private void connect(Channel near, InetSocketAddress server) {
        channels.add(near);
        Bootstrap bootstrap = new Bootstrap()
                .group(near.eventLoop())
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .option(ChannelOption.AUTO_READ, false)
                .handler(new Delay(near));
        InetAddress source = ((InetSocketAddress) near.localAddress()).getAddress();
        ChannelFuture connecting = bootstrap.connect(server, new InetSocketAddress(source, 0));
        Channel far = connecting.channel();
        channels.add(far);
        near.pipeline().addLast(new Delay(far));
        connecting.addListener((ChannelFutureListener) connected -> {
            if (connected.isSuccess()) {
                near.config().setAutoRead(true);
                far.config().setAutoRead(true);
            } else {
                near.close();
            }
        });
    }

    /** Closes the listeners and all proxied connections. */
    @Override
    public void close() {
        channels.close().awaitUninterruptibly();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /** Forwards the data and the closing of one channel to another channel, after the delay. */
    private final class Delay extends ChannelInboundHandlerAdapter {
        private final Channel other;
        private final Deque<Runnable> pending = new ArrayDeque<>();
        private long lastDueNanos = System.nanoTime();

        Delay(Channel other) {
            this.other = other;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            receivedBytes.add(((ByteBuf) message).readableBytes());
            later(context, () -> {
                if (other.isActive()) {
                    other.writeAndFlush(message);
                } else {
                    ((ByteBuf) message).release();
                }
            });
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            later(context, other::close);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close(); // a connection reset; channelInactive closes the other side
        }

        private void later(ChannelHandlerContext context, Runnable forward) {
            long now = System.nanoTime();
            long due = now + delayNanos + jitter.nextLong(1 + maxJitterNanos);
            // Never overtake data that was received earlier.
            lastDueNanos += Math.max(0, due - lastDueNanos);
            pending.add(forward);
            // The scheduler may reorder tasks with the same deadline, so each task forwards the oldest pending chunk.
            var unused =
                    context.executor().schedule(() -> pending.remove().run(), lastDueNanos - now, TimeUnit.NANOSECONDS);
        }
    }
}

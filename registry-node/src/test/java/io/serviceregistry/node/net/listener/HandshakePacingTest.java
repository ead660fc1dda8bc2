package io.serviceregistry.node.net.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.serviceregistry.node.config.value.ProxyProtocolSources;
import io.serviceregistry.node.net.limits.ClientBacklog;
import io.serviceregistry.node.net.limits.ConnectionQuota;
import io.serviceregistry.node.net.limits.HandshakePacer;
import io.serviceregistry.node.net.limits.PortLimits;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.testkit.ManualClock;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandshakePacingTest {

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final ManualClock clock = new ManualClock();
    private final ClientBacklog backlog = new ClientBacklog(clock);
    private final HandshakePacer pacer = backlog.pacerOf(loop.eventLoop());
    private final List<Integer> started = new ArrayList<>();
    private boolean starting;
    private long handshakeMillis;

    HandshakePacingTest() {
        loop.freezeTime();
        backlog.attach(List.of(pool::add), () -> starting);
    }

    @Test
    void startsTheOldestAndNewestHandshakesWhenThePoolsHaveCaughtUp() {
        submit(44);
        loop.runPendingTasks();
        assertThat(started).hasSize(16).isSorted();

        catchUp();

        assertThat(started).hasSize(32).containsSequence(15, 16, 43, 17, 42);
        assertThat(backlog.queuedHandshakes()).isEqualTo(12);
    }

    @Test
    void aRoundEndsOnceEitherByItsTimeoutOrByThePools() {
        submit(100);
        loop.advanceTimeBy(400, TimeUnit.MILLISECONDS);
        catchUp();
        assertThat(started).hasSize(32);

        loop.advanceTimeBy(400, TimeUnit.MILLISECONDS);
        loop.runPendingTasks();
        assertThat(started).as("at the timeout of the finished round").hasSize(32);

        loop.advanceTimeBy(100, TimeUnit.MILLISECONDS);
        loop.runPendingTasks();
        assertThat(started).hasSize(48);
        catchUp();
        assertThat(started).hasSize(64);
    }

    @Test
    void aConnectionThatSendsMuchAtOnceIsPausedUntilItsHandshakeStarts() {
        ConnectionQuota quota =
                PortQuotas.of(PortLimits.FOR_NODES, PortLimits.FOR_NODES, clock).clients();
        EmbeddedChannel connection = new EmbeddedChannel(false, false) {
            @Override
            public SocketAddress remoteAddress() {
                return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
            }
        };
        new EmbeddedChannel(new ConnectionAcceptor(quota, ProxyProtocolSources.NONE)).writeInbound(connection);
        connection.pipeline().addLast(new HandshakePacingHandler());
        assertThatCode(connection::register).doesNotThrowAnyException();
        byte[] hello = new byte[HandshakePacingHandler.MAX_BUFFERED_BYTES];

        connection.pipeline().fireChannelRead(Unpooled.wrappedBuffer(hello));
        assertThat(connection.config().isAutoRead()).isFalse();
        connection.pipeline().fireChannelReadComplete();

        assertThat(connection.config().isAutoRead()).isTrue();
        assertThat(ByteBufUtil.getBytes(connection.readInbound())).isEqualTo(hello);
    }

    @Test
    void slowHandshakesMakeARoundSmallerUntilTheyAreFastAgain() {
        handshakeMillis = 70;
        submit(40);
        assertThat(started).hasSize(3);

        catchUp();
        assertThat(started).hasSize(6);

        handshakeMillis = 1;
        catchUp();
        assertThat(started).hasSize(22);
    }

    @Test
    void roundsOfOneHandshakeStillAlternateBetweenTheOldestAndTheNewest() {
        handshakeMillis = 1_000;
        submit(10);

        for (int i = 0; i < 4; i++) {
            catchUp();
        }

        assertThat(started).containsExactly(0, 9, 1, 8, 2);
    }

    @Test
    void skipsAConnectionThatWasClosed() {
        submit(18).get(16).run();

        catchUp();

        assertThat(started).hasSize(17).endsWith(15, 17);
    }

    @Test
    void aStartingNodeRunsTwoRoundsPerSecond() {
        starting = true;
        pacer.enableSlowStart();
        submit(20);
        catchUp();
        assertThat(started).hasSize(4);

        loop.advanceTimeBy(500, TimeUnit.MILLISECONDS);
        loop.runPendingTasks();

        assertThat(started).hasSize(8);
    }

    @Test
    void theNodeIsBehindWhileHandshakesKeepWaiting() {
        submit(64);
        List<Boolean> behind = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            backlog.tick();
            behind.add(backlog.isBehind());
            catchUp();
        }

        assertThat(behind).containsExactly(false, false, true, false);
    }

    @Test
    void aQueueThatMovesQuicklyIsNoBacklogEvenIfItIsNeverEmpty() {
        submit(20);

        for (int i = 0; i < 10; i++) {
            submit(16);
            catchUp();
            backlog.tick();

            assertThat(backlog.queuedHandshakes()).isPositive();
            assertThat(backlog.isBehind()).isFalse();
        }
    }

    @Test
    void theNodeIsBehindWhileAPoolIsStuck() {
        for (int i = 0; i < 4; i++) {
            assertThat(backlog.isBehind()).isFalse();
            backlog.tick();
            loop.runPendingTasks();
        }
        assertThat(backlog.isBehind()).isTrue();

        catchUp();
        backlog.tick();

        assertThat(backlog.isBehind()).isFalse();
    }

    private List<Runnable> submit(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> pacer.submit(() -> {
                    started.add(i);
                    clock.advance(Duration.ofMillis(handshakeMillis));
                }))
                .toList();
    }

    private void catchUp() {
        loop.runPendingTasks();
        while (!pool.isEmpty()) {
            pool.remove().run();
        }
        loop.runPendingTasks();
    }
}

package io.serviceregistry.node.net.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StalledReaderWatchdogTest {
    private static final Duration MOMENT = Duration.ofMillis(1);

    private final StalledReaderWatchdog watchdog = new StalledReaderWatchdog();
    private final Connection connection = new Connection();

    @AfterEach
    void close() {
        connection.finishAndReleaseAll();
    }

    @Test
    void closesAStalledConnectionWithinTwoMinutes() {
        connection.readerIsFrozen = true;
        connection.respond();
        connection.advance(StalledReaderWatchdog.STALL_TIMEOUT);
        connection.advance(StalledReaderWatchdog.STALL_TIMEOUT.minus(MOMENT));
        assertThat(connection.isOpen()).isTrue();
        connection.advance(MOMENT);
        assertThat(connection.isOpen()).isFalse();
    }

    @Test
    void keepsAConnectionOpenWhileTheClientReads() {
        for (int minute = 0; minute < 5; minute++) {
            connection.readerIsFrozen = true;
            connection.respond();
            connection.advance(StalledReaderWatchdog.STALL_TIMEOUT);
            connection.readerIsFrozen = false;
            connection.flush();
        }
        connection.advance(StalledReaderWatchdog.STALL_TIMEOUT.multipliedBy(5));
        assertThat(connection.isOpen()).isTrue();
    }

    @Test
    void closesTheConnectionIfAResetIsNotFlushedInFiveSeconds() {
        connection.readerIsFrozen = true;
        connection.respond();
        ChannelFuture flushed = watchdog.flushReset();
        connection.advance(StalledReaderWatchdog.RESET_TIMEOUT.minus(MOMENT));
        assertThat(flushed.isDone()).isFalse();
        assertThat(connection.isOpen()).isTrue();
        connection.advance(MOMENT);
        assertThat(flushed.isDone()).isTrue();
        assertThat(connection.isOpen()).isFalse();
    }

    @Test
    void keepsTheConnectionOpenIfAResetIsFlushed() {
        connection.respond();
        assertThat(watchdog.flushReset().isSuccess()).isTrue();
        connection.advance(StalledReaderWatchdog.RESET_TIMEOUT);
        assertThat(connection.isOpen()).isTrue();
    }

    private final class Connection extends EmbeddedChannel {
        private boolean readerIsFrozen;

        Connection() {
            super(watchdog);
            freezeTime();
        }

        void respond() {
            writeAndFlush(Unpooled.wrappedBuffer(new byte[100]));
        }

        void advance(Duration time) {
            advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
            runScheduledPendingTasks();
        }

        @Override
        protected void doWrite(ChannelOutboundBuffer bytes) throws Exception {
            if (!readerIsFrozen) {
                super.doWrite(bytes);
            }
        }
    }
}

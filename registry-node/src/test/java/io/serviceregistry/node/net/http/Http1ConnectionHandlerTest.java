package io.serviceregistry.node.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.serviceregistry.node.net.listener.StalledReaderWatchdog;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what the end of a client's input means for its requests. */
class Http1ConnectionHandlerTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(
            new StalledReaderWatchdog(), new Http1ConnectionHandler(new LingeringCloseHandler(Duration.ofSeconds(30))));

    @BeforeEach
    void receiveRequest() {
        channel.freezeTime();
        channel.writeInbound(new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/"));
    }

    @Test
    void aHalfClosedConnectionEndsAfterItsLastResponse() {
        channel.writeInbound(new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/"));
        endInput();
        respond(HttpResponseStatus.CONTINUE);
        respond(HttpResponseStatus.OK);
        assertThat(channel.isOpen()).isTrue();
        respond(HttpResponseStatus.OK);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aHalfClosedConnectionDoesNotWaitForALongPoll() {
        endInput();
        advanceSeconds(2);
        assertThat(channel.isOpen()).isTrue();
        advanceSeconds(1);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aClientThatGivesUpLaterCancelsItsRequestAtOnce() {
        advanceSeconds(1);
        endInput();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void anIncompleteRequestIsCancelledAtOnce() {
        channel.writeInbound(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/"));
        endInput();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void anIdleConnectionEndsAtOnce() {
        respond(HttpResponseStatus.OK);
        endInput();
        assertThat(channel.isOpen()).isFalse();
    }

    private void endInput() {
        channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }

    private void respond(HttpResponseStatus status) {
        channel.writeOutbound(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status));
    }

    private void advanceSeconds(int seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
    }
}

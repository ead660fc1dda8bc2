package io.serviceregistry.cli.agent.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LimitedRequestAggregatorTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "Expect: 100-continue\r\n"})
    void responseToAnOversizedBodyStatesTheLimit(String expect) {
        FullHttpResponse response = send("PUT /v1/instances/a/1 HTTP/1.1\r\nContent-Length: 70000\r\n" + expect
                        + "\r\n")
                .readOutbound();

        assertThat(response.status().code()).isEqualTo(413);
        assertThat(response.content().toString(UTF_8)).contains("BODY_TOO_LARGE", "at most 65536 bytes");
    }

    @Test
    void rejectsALongPathWith414AndLongHeadersWith431() {
        HttpMessage longPath =
                send("GET /" + "a".repeat(5_000) + " HTTP/1.1\r\n\r\n").readInbound();
        HttpMessage longHeader =
                send("GET / HTTP/1.1\r\nA: " + "a".repeat(9_000) + "\r\n\r\n").readInbound();

        assertThat(LimitedRequestAggregator.decodeError(longPath).status()).isEqualTo(414);
        assertThat(LimitedRequestAggregator.decodeError(longHeader).status()).isEqualTo(431);
    }

    private static EmbeddedChannel send(String request) {
        EmbeddedChannel channel = new EmbeddedChannel(new HttpRequestDecoder(), new LimitedRequestAggregator());
        channel.writeInbound(Unpooled.copiedBuffer(request, UTF_8));
        return channel;
    }
}

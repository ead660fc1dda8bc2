package io.serviceregistry.node.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import org.junit.jupiter.api.Test;

class HeaderFlushDelayTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(new HeaderFlushDelay());
    private final HttpResponse headers = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);

    @Test
    void headersWithALengthCountAsWrittenAndLeaveWithTheBody() {
        HttpUtil.setContentLength(headers, 0);

        assertThat(channel.writeAndFlush(headers).isSuccess()).isTrue();
        assertThat(channel.outboundMessages()).isEmpty();

        channel.writeOutbound(LastHttpContent.EMPTY_LAST_CONTENT);
        assertThat(channel.outboundMessages()).containsExactly(headers, LastHttpContent.EMPTY_LAST_CONTENT);
    }

    @Test
    void headersDoNotCountAsWrittenWhileAnEarlierResponseIsUnread() {
        EmbeddedChannel stalled = new EmbeddedChannel(new HeaderFlushDelay()) {
            @Override
            protected void doWrite(ChannelOutboundBuffer waiting) {}
        };
        HttpUtil.setContentLength(headers, 1);

        assertThat(stalled.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).isDone())
                .isFalse();
        assertThat(stalled.writeAndFlush(headers).isDone()).isFalse();
    }

    @Test
    void theHeadersOfAStreamLeaveAtOnce() {
        channel.writeOutbound(headers);

        assertThat(channel.outboundMessages()).containsExactly(headers);
    }

    @Test
    void aWholeResponseLeavesAtOnce() {
        HttpResponse whole = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.NOT_FOUND);
        HttpUtil.setContentLength(whole, 0);
        channel.writeOutbound(whole);

        assertThat(channel.outboundMessages()).containsExactly(whole);
    }
}

package io.serviceregistry.cli.agent.api;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpObjectDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import org.jspecify.annotations.Nullable;

/** Aggregates the body of an HTTP request, and reports which size limit a request exceeds. Netty's own error responses have no body. */
final class LimitedRequestAggregator extends HttpObjectAggregator {
    private static final int MAX_BODY_BYTES = 64 << 10; // several times the largest metadata

    LimitedRequestAggregator() {
        super(MAX_BODY_BYTES);
    }

    /** Returns the error response for a request that could not be decoded. */
    static AgentResponse decodeError(HttpMessage request) {
        Throwable cause = request.decoderResult().cause();
        if (cause instanceof TooLongHttpLineException) {
            return tooLong(414, "URI_TOO_LONG", "request line", HttpObjectDecoder.DEFAULT_MAX_INITIAL_LINE_LENGTH);
        }
        if (cause instanceof TooLongHttpHeaderException) {
            return tooLong(431, "HEADERS_TOO_LARGE", "header section", HttpObjectDecoder.DEFAULT_MAX_HEADER_SIZE);
        }
        return AgentResponse.error(400, "MALFORMED", "expected HTTP/1.1 with a body in UTF-8");
    }

    /** Returns null for an oversized {@code Expect: 100-continue} request, so that {@link #handleOversizedMessage} responds to it. */
    @Override
    protected @Nullable Object newContinueResponse(HttpMessage start, int maxBytes, ChannelPipeline pipeline) {
        return HttpUtil.getContentLength(start, -1L) > maxBytes
                ? null
                : super.newContinueResponse(start, maxBytes, pipeline);
    }

    /** Sends 413, half-closes the connection and discards the remaining body. A TCP reset could destroy the unread response. */
    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) {
        var unused = context.writeAndFlush(
                        tooLong(413, "BODY_TOO_LARGE", "body", MAX_BODY_BYTES).toHttpResponse(false))
                .addListener(sent -> {
                    var unusedToo = context.channel() instanceof DuplexChannel socket
                            ? socket.shutdownOutput()
                            : context.close();
                });
    }

    private static AgentResponse tooLong(int status, String reason, String part, int maxBytes) {
        return AgentResponse.error(
                status, reason, "the " + part + " is too long (expected: at most " + maxBytes + " bytes)");
    }
}

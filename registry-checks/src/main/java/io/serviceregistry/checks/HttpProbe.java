package io.serviceregistry.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpVersion;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/**
 * Sends one HTTP health check request. The body is read to its end and discarded, so that the service logs no broken pipe. As in Consul,
 * the status code decides even if the body is malformed, truncated or never ends.
 */
final class HttpProbe extends SimpleChannelInboundHandler<ByteBuf> {
    static final String USER_AGENT = "registry-check";
    static final int MAX_BODY_BYTES = 1 << 20;

    private final HttpRedirectHop hop;
    private final HttpProbeSpec spec;
    private final ProbeConnector.RedirectConnector redirects;
    private final Supplier<ProbeTls> tls;
    private final ProbeFuture result;
    private final LenientHttpResponseParser response;
    /** The expected body text with one char per UTF-8 byte, like {@link #tail}, because a chunk may end within a multi-byte character. */
    private final String expectedText;

    private String tail = "";
    private boolean found;
    private boolean redirected;
    private int bodyBytes;

    private HttpProbe(
            HttpRedirectHop hop,
            ProbeConnector.RedirectConnector redirects,
            Supplier<ProbeTls> tls,
            ProbeFuture result) {
        this.hop = hop;
        this.tls = tls;
        this.spec = hop.request();
        this.redirects = redirects;
        this.result = result;
        this.response = new LenientHttpResponseParser(spec.method().equals("HEAD"), this::search);
        this.expectedText = bytesOf(spec.bodyContains());
        this.found = expectedText.isEmpty();
    }

    static ProbeConnector.Protocol protocol(
            HttpRedirectHop hop, ProbeConnector.RedirectConnector redirects, Supplier<ProbeTls> tls) {
        return (channel, result) -> new HttpProbe(hop, redirects, tls, result).sendRequest(channel, hop.target());
    }

    private void sendRequest(Channel channel, ProbeTarget target) {
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.valueOf(spec.method()),
                spec.path(),
                Unpooled.wrappedBuffer(spec.body().getBytes(UTF_8)));
        HttpHeaders headers = request.headers()
                .set("Host", target.hostHeader())
                .set("User-Agent", USER_AGENT)
                .set("Accept", "*/*");
        spec.headers().forEach((name, value) -> headers.set(name, bytesOf(value.strip())));
        headers.set("Connection", "close").remove("Transfer-Encoding").remove("Content-Length");
        if (!spec.body().isEmpty()
                || (!request.method().equals(HttpMethod.GET)
                        && !request.method().equals(HttpMethod.HEAD))) {
            headers.set("Content-Length", request.content().readableBytes());
        }
        tls.get().addTo(channel, target, spec.headers(), "http/1.1");
        channel.pipeline().addLast(new HttpRequestEncoder(), this, new ProbeConnectionErrorHandler(result));
        channel.writeAndFlush(request).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        if (redirected) {
            return;
        }
        try {
            response.read(bytes);
        } catch (ProtocolException e) {
            result.complete(ProbeResult.critical(ProbeErrorFormatter.OTHER_PROTOCOL));
            return;
        }
        if (!response.hasHead()) {
            return;
        }
        result.setStatus(response.status());
        if (spec.follows(response.status())) {
            followRedirect(context);
        } else if (response.isComplete() || bodyBytes >= MAX_BODY_BYTES) {
            result.complete(toResult());
        } else if (found) {
            result.setResultOnTimeout(toResult());
        } else {
            result.setProgress("HTTP " + response.status() + ", without an end");
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!response.hasHead()) {
            context.fireChannelInactive();
        } else if (!redirected) {
            result.complete(toResult());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (!response.hasHead()) {
            context.fireExceptionCaught(failure);
        } else if (!redirected) {
            result.complete(toResult());
        }
    }

    private void followRedirect(ChannelHandlerContext context) {
        redirected = true;
        var unused = context.close();
        String output = "HTTP " + response.status();
        HttpRedirectHop next =
                hop.follow(response.status(), response.location()).orElse(null);
        if (next == null) {
            result.complete(ProbeResult.critical(output + " without a valid Location"));
        } else if (next.redirects() > HttpRedirectHop.MAX_REDIRECTS) {
            result.complete(ProbeResult.critical(output + " after " + HttpRedirectHop.MAX_REDIRECTS + " redirects"));
        } else {
            result.setProgress(output);
            redirects.follow(next.target(), protocol(next, redirects, tls), result);
        }
    }

    private void search(ByteBuf chunk) {
        bodyBytes += chunk.readableBytes();
        if (!found) {
            String text = tail + chunk.toString(StandardCharsets.ISO_8859_1);
            found = text.contains(expectedText);
            tail = text.substring(Math.max(0, text.length() - expectedText.length()));
        }
    }

    private ProbeResult toResult() {
        int status = response.status();
        ProbeStatus health = spec.healthOf(status);
        return health == ProbeStatus.PASSING && !found
                ? ProbeResult.critical("HTTP " + status + " without the expected text")
                : new ProbeResult(health, "HTTP " + status);
    }

    private static String bytesOf(String text) {
        return new String(text.getBytes(UTF_8), StandardCharsets.ISO_8859_1);
    }
}

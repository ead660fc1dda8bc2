package io.serviceregistry.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/**
 * Sends one HTTP health check request. The body is read to its end and discarded, so that the service logs no broken pipe. As in Consul,
 * the status code decides even if the body is malformed, truncated or never ends.
 */
final class HttpProbe extends SimpleChannelInboundHandler<HttpObject> {
    static final String USER_AGENT = "registry-check";
    static final int MAX_BODY_BYTES = 1 << 20;

    /** Maximum size of the headers of a response. The decoder needs quadratic time for a header that is folded into many lines. */
    static final int MAX_HEADER_BYTES = 32 << 10;

    /** Maximum number of headers, each of which the decoder keeps in memory. Thousands of probes may run at once. */
    static final int MAX_HEADERS = 256;

    private static final ProbeResult TOO_LARGE = ProbeResult.critical("the response headers are too large");

    private final HttpRedirectHop hop;
    private final HttpProbeSpec spec;
    private final ProbeConnector.RedirectConnector redirects;
    private final Supplier<ProbeTls> tls;
    private final ProbeFuture result;
    /** The expected body text with one char per UTF-8 byte, like {@link #tail}, because a chunk may end within a multi-byte character. */
    private final String expectedText;

    private String tail = "";
    private boolean found;
    private boolean redirected;
    private int headerCount;
    private int bodyBytes;

    /** The status of the final response, or 0 until all its headers have arrived. */
    private int status;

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
        channel.pipeline()
                .addLast(new HttpRequestEncoder(), newDecoder(), this, new ProbeConnectionErrorHandler(result));
        channel.writeAndFlush(request).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    /** An embedded node runs on the Netty of its application, which may lack the lenient settings. Its probes then parse by Netty's defaults. */
    private HttpResponseDecoder newDecoder() {
        try {
            return LenientResponseDecoder.create(MAX_HEADER_BYTES, this::countHeader);
        } catch (NoClassDefFoundError | NoSuchMethodError _) {
            return new HttpResponseDecoder(
                    HttpResponseDecoder.DEFAULT_MAX_INITIAL_LINE_LENGTH,
                    MAX_HEADER_BYTES,
                    HttpResponseDecoder.DEFAULT_MAX_CHUNK_SIZE);
        }
    }

    private void countHeader() {
        if (++headerCount > MAX_HEADERS) {
            throw new TooLongHttpHeaderException();
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (redirected || result.isDone()) {
            return;
        }
        if (part instanceof HttpResponse head) {
            readHead(context, head);
        } else if (status != 0 && part instanceof HttpContent content) {
            search(content.content());
            onProgress(content instanceof LastHttpContent); // also the last part of a malformed body
        }
    }

    private void readHead(ChannelHandlerContext context, HttpResponse head) {
        Throwable failure = head.decoderResult().cause();
        if (failure instanceof PrematureChannelClosureException) {
            return; // channelInactive follows
        }
        if (failure instanceof TooLongHttpHeaderException) {
            result.complete(TOO_LARGE);
            return;
        }
        if (failure != null) {
            result.complete(ProbeResult.critical(ProbeErrorFormatter.OTHER_PROTOCOL));
            return;
        }
        int code = head.status().code();
        if (code / 100 == 1 && code != 101) {
            // An interim response counts as a header, so that their number is limited.
            if (++headerCount > MAX_HEADERS) {
                result.complete(TOO_LARGE);
            }
            return;
        }
        status = code;
        result.setStatus(status);
        if (spec.follows(status)) {
            followRedirect(context, head.headers().get(HttpHeaderNames.LOCATION, ""));
        } else {
            onProgress(spec.method().equals("HEAD"));
        }
    }

    private void onProgress(boolean complete) {
        if (complete || bodyBytes >= MAX_BODY_BYTES) {
            result.complete(toResult());
        } else if (found) {
            result.setResultOnTimeout(toResult());
        } else {
            result.setProgress("HTTP " + status + ", without an end");
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (status == 0) {
            context.fireChannelInactive();
        } else if (!redirected) {
            result.complete(toResult());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (status == 0) {
            context.fireExceptionCaught(failure);
        } else if (!redirected) {
            result.complete(toResult());
        }
    }

    private void followRedirect(ChannelHandlerContext context, String location) {
        redirected = true;
        var unused = context.close();
        String output = "HTTP " + status;
        HttpRedirectHop next = hop.follow(status, location).orElse(null);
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
        ProbeStatus health = spec.healthOf(status);
        return health == ProbeStatus.PASSING && !found
                ? ProbeResult.critical("HTTP " + status + " without the expected text")
                : new ProbeResult(health, "HTTP " + status);
    }

    private static String bytesOf(String text) {
        return new String(text.getBytes(UTF_8), StandardCharsets.ISO_8859_1);
    }
}

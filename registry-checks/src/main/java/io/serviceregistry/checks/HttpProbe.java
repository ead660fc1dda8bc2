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

/**
 * Sends one HTTP health check request. The body is read to its end and discarded, so that the service logs no broken pipe. As in Consul,
 * the status code decides even if the body is malformed, truncated or never ends.
 */
final class HttpProbe extends SimpleChannelInboundHandler<ByteBuf> {
    static final String USER_AGENT = "registry-check";
    static final int MAX_BODY_BYTES = 1 << 20;

    private final HttpHop hop;
    private final HttpQuestion question;
    private final Dialler.Redirects redirects;
    private final PendingFinding finding;
    private final ResponseReader response;
    /** The expected body text with one char per UTF-8 byte, like {@link #tail}, because a chunk may end within a multi-byte character. */
    private final String wanted;

    private String tail = "";
    private boolean found;
    private boolean redirected;
    private int bodyBytes;

    private HttpProbe(HttpHop hop, Dialler.Redirects redirects, PendingFinding finding) {
        this.hop = hop;
        this.question = hop.question();
        this.redirects = redirects;
        this.finding = finding;
        this.response = new ResponseReader(question.method().equals("HEAD"), this::search);
        this.wanted = bytesOf(question.bodyContains());
        this.found = wanted.isEmpty();
    }

    static Dialler.Talk talk(HttpHop hop, Dialler.Redirects redirects) {
        return (channel, finding) -> new HttpProbe(hop, redirects, finding).ask(channel, hop.target());
    }

    private void ask(Channel channel, Target target) {
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.valueOf(question.method()), question.path(), Unpooled.EMPTY_BUFFER);
        HttpHeaders headers = request.headers()
                .set("Host", target.hostHeader())
                .set("User-Agent", USER_AGENT)
                .set("Accept", "*/*");
        question.headers().forEach((name, value) -> headers.set(name, bytesOf(value.strip())));
        headers.set("Connection", "close").remove("Transfer-Encoding").remove("Content-Length");
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            headers.set("Content-Length", 0);
        }
        ProbeTls.addTo(channel, target, question.headers(), "http/1.1");
        channel.pipeline().addLast(new HttpRequestEncoder(), this, new BrokenOff(finding));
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
            finding.complete(Finding.critical(FailureText.OTHER_PROTOCOL));
            return;
        }
        if (!response.hasHead()) {
            return;
        }
        if (question.follows(response.status())) {
            followRedirect(context);
        } else if (response.isComplete() || bodyBytes >= MAX_BODY_BYTES) {
            finding.complete(verdict());
        } else if (found) {
            finding.settle(verdict());
        } else {
            finding.note("HTTP " + response.status() + ", without an end");
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!response.hasHead()) {
            context.fireChannelInactive();
        } else if (!redirected) {
            finding.complete(verdict());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (!response.hasHead()) {
            context.fireExceptionCaught(failure);
        } else if (!redirected) {
            finding.complete(verdict());
        }
    }

    private void followRedirect(ChannelHandlerContext context) {
        redirected = true;
        var unused = context.close();
        String output = "HTTP " + response.status();
        HttpHop next = hop.follow(response.status(), response.location()).orElse(null);
        if (next == null) {
            finding.complete(Finding.critical(output + " without a valid Location"));
        } else if (next.redirects() > HttpHop.MAX_REDIRECTS) {
            finding.complete(Finding.critical(output + " after " + HttpHop.MAX_REDIRECTS + " redirects"));
        } else {
            finding.note(output);
            redirects.follow(next.target(), talk(next, redirects), finding);
        }
    }

    private void search(ByteBuf chunk) {
        bodyBytes += chunk.readableBytes();
        if (!found) {
            String text = tail + chunk.toString(StandardCharsets.ISO_8859_1);
            found = text.contains(wanted);
            tail = text.substring(Math.max(0, text.length() - wanted.length()));
        }
    }

    private Finding verdict() {
        int status = response.status();
        Health health = question.healthOf(status);
        return health == Health.PASSING && !found
                ? Finding.critical("HTTP " + status + " without the expected text")
                : new Finding(health, "HTTP " + status);
    }

    private static String bytesOf(String text) {
        return new String(text.getBytes(UTF_8), StandardCharsets.ISO_8859_1);
    }
}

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
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;

/** One HTTP request. The body is read to its end, so that the service logs no broken pipe, and is not kept. */
final class HttpProbe extends SimpleChannelInboundHandler<HttpObject> {
    static final String USER_AGENT = "registry-check";
    static final int MAX_BODY_BYTES = 1 << 20;

    private static final int MAX_HEAD_BYTES = 32 << 10; // cookies and security policies outgrow Netty's 8 KB

    private final HttpQuestion question;
    private final PendingFinding finding;
    /** A character for each byte, as in {@link #tail}: a chunk may end within a letter. */
    private final String wanted;

    private String tail = "";
    private boolean found;
    private int status;
    private int bodyBytes;

    HttpProbe(HttpQuestion question, PendingFinding finding) {
        this.question = question;
        this.finding = finding;
        this.wanted = bytesOf(question.bodyContains());
    }

    void ask(Channel channel, Target target) {
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.valueOf(question.method()), question.path(), Unpooled.EMPTY_BUFFER);
        HttpHeaders headers = request.headers()
                .set("Host", target.authority())
                .set("User-Agent", USER_AGENT)
                .set("Accept", "*/*");
        question.headers().forEach((name, value) -> headers.set(name, bytesOf(value.strip())));
        headers.set("Connection", "close").remove("Transfer-Encoding").remove("Content-Length");
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            headers.set("Content-Length", 0);
        }
        ProbeTls.addTo(channel, target, question.headers(), "http/1.1");
        channel.pipeline()
                .addLast(
                        new HttpClientCodec(MAX_HEAD_BYTES, MAX_HEAD_BYTES, MAX_HEAD_BYTES),
                        this,
                        new BrokenOff(finding));
        channel.writeAndFlush(request).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part.decoderResult().isFailure()) {
            finding.complete(Finding.critical(FailureText.OTHER_PROTOCOL));
            return;
        }
        if (part instanceof HttpResponse head) {
            status = head.status().code();
            finding.note("HTTP " + status + ", without an end");
        }
        // After 1xx the answer is yet to come.
        if (part instanceof HttpContent chunk && !HttpStatusClass.INFORMATIONAL.contains(status)) {
            search(chunk.content());
            if (part instanceof LastHttpContent || bodyBytes >= MAX_BODY_BYTES) {
                finding.complete(verdict());
            }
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
        Health health = question.healthOf(status);
        return health == Health.PASSING && !found
                ? Finding.critical("HTTP " + status + " without the expected text")
                : new Finding(health, "HTTP " + status);
    }

    private static String bytesOf(String text) {
        return new String(text.getBytes(UTF_8), StandardCharsets.ISO_8859_1);
    }
}

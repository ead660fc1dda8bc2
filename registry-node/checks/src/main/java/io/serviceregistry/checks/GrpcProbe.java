package io.serviceregistry.checks;

import com.google.protobuf.Int32Value;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.StringValue;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrame;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Calls {@code grpc.health.v1.Health/Check} once, as an HTTP/2 stream on the probe's connection. A gRPC channel is not used because it
 * would open its own connections and reconnect after a failure.
 *
 * <p>Request and response each have only field 1, so on the wire they equal a {@link StringValue} and an {@link Int32Value}.
 */
final class GrpcProbe extends SimpleChannelInboundHandler<Http2StreamFrame> {
    private static final List<String> SERVING_STATUS = List.of("UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN");
    private static final int SERVING = 1;
    private static final int PREFIX_BYTES = 5; // compression flag and message length
    private static final int MAX_RESPONSE_BYTES = 1_024; // a normal response has 7 bytes

    private final String service;
    private final Map<String, String> metadata;
    private final ProbeFuture result;
    private final ByteBuffer response = ByteBuffer.allocate(MAX_RESPONSE_BYTES);

    GrpcProbe(String service, Map<String, String> metadata, ProbeFuture result) {
        this.service = service;
        this.metadata = metadata;
        this.result = result;
    }

    void start(Channel channel, ProbeTarget target, ProbeTls tls) {
        tls.addTo(channel, target, metadata, "h2");
        var codec = Http2FrameCodecBuilder.forClient()
                .initialSettings(Http2Settings.defaultSettings().pushEnabled(false))
                .gracefulShutdownTimeoutMillis(0);
        var streams = new Http2MultiplexHandler(new ChannelInboundHandlerAdapter());
        channel.pipeline().addLast(codec.build(), streams, new ProbeConnectionErrorHandler(result));
        var opening = new Http2StreamChannelBootstrap(channel).open();
        opening.addListener(done -> {
            if (done.isSuccess()) {
                send(opening.getNow(), target);
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the stream
    private void send(Channel stream, ProbeTarget target) {
        byte[] request = StringValue.of(service).toByteArray();
        stream.pipeline().addLast(this, new ProbeConnectionErrorHandler(result));
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme(target.tls() ? "https" : "http")
                .authority(target.authority())
                .path("/grpc.health.v1.Health/Check")
                .set("content-type", "application/grpc")
                .set("te", "trailers")
                .set("user-agent", HttpProbe.USER_AGENT);
        metadata.forEach((name, value) ->
                headers.set(name.equalsIgnoreCase("Host") ? ":authority" : name.toLowerCase(Locale.ROOT), value));
        stream.write(new DefaultHttp2HeadersFrame(headers));
        var message = stream.alloc().buffer().writeBoolean(false).writeInt(request.length);
        stream.writeAndFlush(new DefaultHttp2DataFrame(message.writeBytes(request), true));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Http2StreamFrame frame)
            throws InvalidProtocolBufferException {
        if (frame instanceof Http2DataFrame data) {
            response.put(data.content().nioBuffer()); // an overflow throws, and counts as a protocol error
        } else if (frame instanceof Http2HeadersFrame trailers && trailers.isEndStream()) {
            result.complete(toResult(trailers.headers()));
        }
    }

    private ProbeResult toResult(Http2Headers trailers) throws InvalidProtocolBufferException {
        Status status = Status.fromCodeValue(trailers.getInt("grpc-status", Status.Code.UNKNOWN.value()));
        if (!status.isOk()) {
            return ProbeResult.critical("gRPC " + status.getCode());
        }
        int serving =
                Int32Value.parseFrom(response.flip().position(PREFIX_BYTES)).getValue();
        String output = "gRPC " + SERVING_STATUS.get(serving >= 0 && serving < SERVING_STATUS.size() ? serving : 0);
        return serving == SERVING ? ProbeResult.passing(output) : ProbeResult.critical(output);
    }
}

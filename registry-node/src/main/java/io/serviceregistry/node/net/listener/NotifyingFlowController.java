package io.serviceregistry.node.net.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/2 flow controller that notifies a listener when gRPC or Armeria consumes bytes of a stream. Only the flow controller can observe
 * this, because consuming bytes does not always produce a frame.
 */
record NotifyingFlowController(Http2LocalFlowController flow, Consumer<Http2Stream> listener)
        implements Http2LocalFlowController {

    static void install(Http2Connection connection, Consumer<Http2Stream> listener) {
        var local = connection.local();
        local.flowController(new NotifyingFlowController(local.flowController(), listener));
    }

    @Override
    public boolean consumeBytes(@Nullable Http2Stream stream, int bytes) throws Http2Exception {
        boolean windowSent = flow.consumeBytes(stream, bytes);
        if (stream != null && bytes > 0) {
            listener.accept(stream);
        }
        return windowSent;
    }

    @Override
    public Http2LocalFlowController frameWriter(Http2FrameWriter writer) {
        flow.frameWriter(writer);
        return this;
    }

    @Override
    public void receiveFlowControlledFrame(Http2Stream stream, ByteBuf data, int padding, boolean end)
            throws Http2Exception {
        flow.receiveFlowControlledFrame(stream, data, padding, end);
    }

    @Override
    public int unconsumedBytes(Http2Stream stream) {
        return flow.unconsumedBytes(stream);
    }

    @Override
    public void channelHandlerContext(ChannelHandlerContext ctx) throws Http2Exception {
        flow.channelHandlerContext(ctx);
    }

    @Override
    public int initialWindowSize(Http2Stream stream) {
        return flow.initialWindowSize(stream);
    }

    @Override
    public void initialWindowSize(int bytes) throws Http2Exception {
        flow.initialWindowSize(bytes);
    }

    @Override
    public int initialWindowSize() {
        return flow.initialWindowSize();
    }

    @Override
    public int windowSize(Http2Stream stream) {
        return flow.windowSize(stream);
    }

    @Override
    public void incrementWindowSize(Http2Stream stream, int delta) throws Http2Exception {
        flow.incrementWindowSize(stream, delta);
    }
}

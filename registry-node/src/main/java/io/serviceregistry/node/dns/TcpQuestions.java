package io.serviceregistry.node.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.serviceregistry.node.connection.Seat;
import io.serviceregistry.node.door.Entrance;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Answers the questions of one connection, in their order (RFC 7766). Nothing more is read until the socket has taken all answers, so a
 * connection holds one answer and one read's questions. It ends when no answer has gone out for the time of a request: that is the
 * silent, the slow writer and the slow reader alike.
 */
final class TcpQuestions extends SimpleChannelInboundHandler<ByteBuf> {
    private final SocketChannel connection;
    private final InetAddress sender;
    private final Seat seat;
    private final Responder responder;
    private final Queue<byte[]> questions = new ArrayDeque<>();
    private boolean answering;

    private TcpQuestions(SocketChannel connection, Responder responder) {
        this.connection = connection;
        this.sender = connection.remoteAddress().getAddress();
        this.seat = Entrance.seatOf(connection);
        this.responder = responder;
    }

    static void serve(SocketChannel connection, Responder responder) {
        TcpQuestions questions = new TcpQuestions(connection, responder);
        connection
                .config()
                .setAutoRead(false)
                .setRecvByteBufAllocator(new FixedRecvByteBufAllocator(Question.MAX_BYTES));
        connection
                .pipeline()
                .addLast(
                        new IdleStateHandler(
                                0, questions.seat.limits().requestTime().toNanos(), 0, TimeUnit.NANOSECONDS),
                        new LengthFieldBasedFrameDecoder(
                                Short.BYTES + Question.MAX_BYTES, 0, Short.BYTES, 0, Short.BYTES),
                        new LengthFieldPrepender(Short.BYTES),
                        questions);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        next();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf message) {
        seat.greeted(false);
        questions.add(ByteBufUtil.getBytes(message));
        if (!answering) {
            next();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof IdleStateEvent) {
            close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        close();
    }

    private void next() {
        byte[] question = questions.poll();
        answering = question != null;
        if (question == null) {
            connection.read();
        } else if (seat.findRefusal().isPresent()) {
            close();
        } else {
            responder
                    .answer(question, sender, false)
                    .ifPresentOrElse(
                            answer -> {
                                var unused = answer.thenAccept(this::send);
                            },
                            this::close);
        }
    }

    private void send(byte[] answer) {
        if (!seat.hold(answer.length)) {
            seat.release(answer.length);
            close();
            return;
        }
        var unused = connection.writeAndFlush(Unpooled.wrappedBuffer(answer)).addListener(written -> {
            seat.release(answer.length);
            if (written.isSuccess()) {
                // Scheduled, as Netty would run a plain task before it looks at any socket again.
                var unusedTurn = connection.eventLoop().schedule(this::next, 0, TimeUnit.NANOSECONDS);
            } else {
                close();
            }
        });
    }

    private void close() {
        var unused = connection.close();
    }
}

package io.serviceregistry.node.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.serviceregistry.node.connection.Reservation;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.connection.ResponseBudgetException;
import io.serviceregistry.node.connection.Seat;
import io.serviceregistry.node.door.Entrance;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves the DNS queries of one TCP connection, one per event loop iteration. A response may overtake those that wait for the leader (RFC
 * 7766, 6.2.1.1). Reading pauses while queries are queued or the socket is not writable. The connection is closed if no response is written
 * within the request timeout, which covers idle clients, slow writers and slow readers.
 */
final class TcpQuestions extends SimpleChannelInboundHandler<ByteBuf> {
    /** Maximum number of concurrent queries per connection. Each response may be up to 64 KiB. */
    private static final int MAX_UNDER_WAY = 16;

    /** Response memory that is reserved before a query is processed, in bytes. */
    private static final int ESTIMATED_BYTES = 16 << 10;

    private final SocketChannel connection;
    private final InetAddress sender;
    private final Seat seat;
    private final MessageHandler responder;
    private final Reservation reservation;
    private final AtomicInteger unwritten = new AtomicInteger();
    private final Queue<byte[]> questions = new ArrayDeque<>();
    private int underWay;
    private boolean turnIsPlanned;

    private TcpQuestions(SocketChannel connection, MessageHandler responder, ResponseBudget budget) {
        this.connection = connection;
        this.sender = connection.remoteAddress().getAddress();
        this.seat = Entrance.seatOf(connection);
        this.responder = responder;
        this.reservation = budget.open(sender.getHostAddress(), this::close);
        connection.closeFuture().addListener(closed -> reservation.close());
    }

    static void serve(SocketChannel connection, MessageHandler responder, ResponseBudget budget) {
        TcpQuestions questions = new TcpQuestions(connection, responder, budget);
        connection
                .config()
                .setAutoRead(false)
                .setAllowHalfClosure(true)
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
        planTurn();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof IdleStateEvent) {
            close();
        } else if (event instanceof ChannelInputShutdownEvent) {
            planTurn();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        close();
    }

    /** Schedules the next query. Netty would run a plain task before polling any socket again, which would starve other clients. */
    private void planTurn() {
        if (!turnIsPlanned) {
            turnIsPlanned = true;
            var unused = connection.eventLoop().schedule(this::next, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void next() {
        turnIsPlanned = false;
        if (underWay == MAX_UNDER_WAY || !connection.isWritable()) {
            return; // resumes when a response has been written
        }
        if (!questions.isEmpty()) {
            if (reserve()) {
                begin(questions.remove());
            }
        } else if (!connection.isInputShutdown()) {
            connection.read();
        } else if (underWay == 0) {
            close();
        }
    }

    private boolean reserve() {
        try {
            return reservation.tryReserve(
                    ESTIMATED_BYTES, () -> connection.eventLoop().execute(this::planTurn));
        } catch (ResponseBudgetException e) {
            close();
            return false;
        }
    }

    private void begin(byte[] question) {
        Optional<CompletableFuture<byte[]>> answer =
                seat.findRefusal().isPresent() ? Optional.empty() : responder.answer(question, sender, false);
        if (answer.isEmpty()) {
            close();
            return;
        }
        underWay++;
        var unused = answer.get().thenAccept(this::send);
        planTurn();
    }

    private void send(byte[] answer) {
        unwritten.incrementAndGet();
        try {
            reservation.charge(answer.length);
        } catch (ResponseBudgetException e) {
            close();
            return;
        }
        var unused = connection.writeAndFlush(Unpooled.wrappedBuffer(answer)).addListener(written -> {
            if (unwritten.decrementAndGet() == 0) {
                reservation.drained();
            }
            if (written.isSuccess()) {
                underWay--;
                planTurn();
            } else {
                close();
            }
        });
    }

    private void close() {
        var unused = connection.close();
    }
}

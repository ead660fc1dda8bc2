package io.serviceregistry.node.protocol.dns;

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
import io.serviceregistry.node.net.limits.ConnectionSlot;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import io.serviceregistry.node.protocol.dns.wire.DnsQuery;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Serves the DNS queries of one TCP connection, one per event loop iteration. A response may overtake those that wait for the leader (RFC
 * 7766, 6.2.1.1). Reading pauses while queries are queued or the socket is not writable. The connection is closed if no response is written
 * within the request timeout, which covers idle clients, slow writers and slow readers.
 */
final class TcpDnsHandler extends SimpleChannelInboundHandler<ByteBuf> {
    /** Maximum number of concurrent queries per connection. Each response may be up to 64 KiB. */
    private static final int MAX_IN_FLIGHT = 16;

    /** Response memory that is reserved before a query is processed, in bytes. */
    private static final int ESTIMATED_BYTES = 16 << 10;

    private final SocketChannel connection;
    private final ConnectionSlot slot;
    private final DnsMessageHandler handler;
    private final ResponseMemoryPool budget;
    private final AtomicInteger unwritten = new AtomicInteger();
    private final Queue<byte[]> queries = new ArrayDeque<>();
    private @Nullable MemoryReservation reservation;
    private int inFlight;
    private boolean nextScheduled;

    private TcpDnsHandler(SocketChannel connection, DnsMessageHandler handler, ResponseMemoryPool budget) {
        this.connection = connection;
        this.slot = ConnectionAcceptor.slotOf(connection);
        this.handler = handler;
        this.budget = budget;
    }

    static void serve(SocketChannel connection, DnsMessageHandler handler, ResponseMemoryPool budget) {
        TcpDnsHandler queries = new TcpDnsHandler(connection, handler, budget);
        connection
                .config()
                .setAutoRead(false)
                .setAllowHalfClosure(true)
                .setRecvByteBufAllocator(new FixedRecvByteBufAllocator(DnsQuery.MAX_BYTES));
        connection
                .pipeline()
                .addLast(
                        new IdleStateHandler(
                                0, queries.slot.limits().requestTime().toNanos(), 0, TimeUnit.NANOSECONDS),
                        new LengthFieldBasedFrameDecoder(
                                Short.BYTES + DnsQuery.MAX_BYTES, 0, Short.BYTES, 0, Short.BYTES),
                        new LengthFieldPrepender(Short.BYTES),
                        queries);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        next();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf message) {
        slot.handshakeCompleted(false);
        queries.add(ByteBufUtil.getBytes(message));
        scheduleNext();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof IdleStateEvent) {
            close();
        } else if (event instanceof ChannelInputShutdownEvent) {
            scheduleNext();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        close();
    }

    /** Schedules the next query. Netty would run a plain task before polling any socket again, which would starve other clients. */
    private void scheduleNext() {
        if (!nextScheduled) {
            nextScheduled = true;
            var unused = connection.eventLoop().schedule(this::next, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void next() {
        nextScheduled = false;
        if (inFlight == MAX_IN_FLIGHT || !connection.isWritable()) {
            return; // resumes when a response has been written
        }
        if (!queries.isEmpty()) {
            if (reserve()) {
                process(queries.remove());
            }
        } else if (!connection.isInputShutdown()) {
            connection.read();
        } else if (inFlight == 0) {
            close();
        }
    }

    /** Opens the reservation at the first query, because a PROXY protocol header may change the client's address until then. */
    private MemoryReservation reservation() {
        if (reservation == null) {
            MemoryReservation opened = budget.open(slot.address().getHostAddress(), this::close);
            connection.closeFuture().addListener(closed -> opened.close());
            reservation = opened;
        }
        return reservation;
    }

    private boolean reserve() {
        try {
            return reservation()
                    .tryReserve(ESTIMATED_BYTES, () -> connection.eventLoop().execute(this::scheduleNext));
        } catch (ResponseMemoryException e) {
            close();
            return false;
        }
    }

    private void process(byte[] query) {
        Optional<CompletableFuture<byte[]>> response =
                slot.findRejection().isPresent() ? Optional.empty() : handler.handle(query, slot.address(), false);
        if (response.isEmpty()) {
            close();
            return;
        }
        inFlight++;
        var unused = response.get().thenAccept(this::send);
        scheduleNext();
    }

    private void send(byte[] response) {
        unwritten.incrementAndGet();
        try {
            reservation().charge(response.length);
        } catch (ResponseMemoryException e) {
            close();
            return;
        }
        var unused = connection.writeAndFlush(Unpooled.wrappedBuffer(response)).addListener(written -> {
            if (unwritten.decrementAndGet() == 0) {
                reservation().onDrained();
            }
            if (written.isSuccess()) {
                inFlight--;
                scheduleNext();
            } else {
                close();
            }
        });
    }

    private void close() {
        var unused = connection.close();
    }
}

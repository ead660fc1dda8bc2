package io.serviceregistry.bench.benchmark.dns;

import io.serviceregistry.bench.report.LatencyHistogram;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Sends DNS queries over UDP at a fixed rate, alternating between A and SRV. Latency is measured from the scheduled send time, so a delayed
 * sender does not hide slow responses. One thread sends and receives.
 *
 * @param records the number of answer records in a correct response, unless it is marked as truncated
 */
public record DnsLoadGenerator(InetSocketAddress node, List<String> services, int records) {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final int IDS = 1 << 16;
    private static final int ANSWER_COUNT_OFFSET = 6;
    private static final short A = 1;
    private static final short SRV = 33;

    /** The DNS header flags of an authoritative, untruncated response without an error. */
    private static final int GOOD_FLAGS = 0x8400;

    private static final int TRUNCATED = 0x0200;

    /** Interval between polls of the socket, which adds to each measured latency. Spinning would take a processor from the nodes. */
    private static final long POLL_NANOS = 50_000;

    /** The result of a DNS load run. Queries with neither a correct nor a wrong response were lost. */
    public record Result(long sent, long correct, long wrong, LatencyHistogram latency) {}

    public Result run(int rate, int seconds) throws IOException {
        List<ByteBuffer> queries = services.stream()
                .flatMap(service -> Stream.of(query(service, A), query(service, SRV)))
                .toList();
        try (DatagramChannel socket = DatagramChannel.open()) {
            socket.setOption(StandardSocketOptions.SO_RCVBUF, 4 << 20)
                    .connect(node)
                    .configureBlocking(false);
            ByteBuffer response = ByteBuffer.allocateDirect(2_048);
            LatencyHistogram latency = new LatencyHistogram("answered");
            long[] dueNanos = new long[IDS];
            long total = (long) rate * seconds;
            long sent = 0;
            long correct = 0;
            long wrong = 0;
            long startNanos = System.nanoTime();
            while (correct + wrong < total && System.nanoTime() - startNanos < (seconds + 1) * SECOND_NANOS) {
                long nextNanos = startNanos + sent * SECOND_NANOS / rate;
                if (socket.read(response.clear()) > 0) {
                    latency.record(System.nanoTime() - dueNanos[response.getChar(0)]);
                    if (response.getChar(2)
                            == (response.getChar(ANSWER_COUNT_OFFSET) == records
                                    ? GOOD_FLAGS
                                    : GOOD_FLAGS | TRUNCATED)) {
                        correct++;
                    } else {
                        wrong++;
                    }
                } else if (sent < total && System.nanoTime() - nextNanos >= 0) {
                    dueNanos[(int) (sent % IDS)] = nextNanos;
                    socket.write(
                            queries.get((int) (sent % queries.size())).rewind().putShort(0, (short) sent));
                    sent++;
                } else {
                    LockSupport.parkNanos(POLL_NANOS);
                }
            }
            return new Result(sent, correct, wrong, latency);
        }
    }

    /** Queries the SRV records of a service on a connected socket, and returns the size of the response. Throws if it has no records. */
    public static int resolve(DatagramSocket socket, String service) throws IOException {
        ByteBuffer encoded = query(service, SRV);
        byte[] query = new byte[encoded.remaining()];
        encoded.get(query);
        socket.send(new DatagramPacket(query, query.length));
        byte[] buffer = new byte[2_048];
        DatagramPacket response = new DatagramPacket(buffer, buffer.length);
        socket.receive(response);
        if (ByteBuffer.wrap(buffer).getChar(ANSWER_COUNT_OFFSET) == 0) {
            throw new IOException("the DNS response for " + service + " has no records");
        }
        return response.getLength();
    }

    /** Encodes a DNS query that advertises a UDP payload size of 1232 bytes with EDNS. */
    private static ByteBuffer query(String service, short type) {
        ByteBuffer out = ByteBuffer.allocate(128).put(HexFormat.of().parseHex("000000000001000000000001"));
        for (String label : List.of(service, "service", "consul", "")) {
            out.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        return out.putShort(type)
                .putShort((short) 1)
                .put(HexFormat.of().parseHex("00002904d0000000000000"))
                .flip();
    }
}

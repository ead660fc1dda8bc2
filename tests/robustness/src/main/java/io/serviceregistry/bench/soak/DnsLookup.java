package io.serviceregistry.bench.soak;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/** Looks up a service over UDP. */
final class DnsLookup {
    private static final int ANSWER_COUNT_OFFSET = 6;
    private static final short SRV = 33;

    private DnsLookup() {}

    /** Queries the SRV records of a service on a connected socket, and returns the size of the response. Throws if it has no records. */
    static int resolve(DatagramSocket socket, String service) throws IOException {
        ByteBuffer encoded = query(service);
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

    /** Encodes an SRV query that advertises a UDP payload size of 1232 bytes with EDNS. */
    private static ByteBuffer query(String service) {
        ByteBuffer out = ByteBuffer.allocate(128).put(HexFormat.of().parseHex("000000000001000000000001"));
        for (String label : List.of(service, "service", "consul", "")) {
            out.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        return out.putShort(SRV)
                .putShort((short) 1)
                .put(HexFormat.of().parseHex("00002904d0000000000000"))
                .flip();
    }
}

package io.serviceregistry.node.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Encodes DNS queries and decodes responses for tests, independently of the server's implementation. */
final class DnsClientCodec {
    private static final Map<String, Integer> TYPES = Map.of(
            "A", 1, "NS", 2, "CNAME", 5, "SOA", 6, "PTR", 12, "TXT", 16, "AAAA", 28, "SRV", 33, "AXFR", 252, "ANY",
            255);
    private static final List<String> CODES =
            List.of("NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED");

    /** A decoded DNS response. Records are formatted as dig prints them, without the class. */
    record Response(
            int id,
            int flags,
            int bytes,
            String question,
            List<String> answers,
            List<String> authority,
            List<String> additional) {
        String code() {
            return CODES.get(flags & 0xF);
        }

        boolean truncated() {
            return (flags & 0x200) != 0;
        }

        /** Returns the data of the answer records, without name, TTL and type. */
        List<String> data() {
            return answers.stream().map(line -> line.split(" ", 4)[3]).toList();
        }
    }

    private DnsClientCodec() {}

    /** Returns a query with id 7 and the "recursion desired" flag. */
    static byte[] query(String type, String name) {
        ByteBuffer out = ByteBuffer.allocate(1_000).put(HexFormat.of().parseHex("000701000001000000000000"));
        for (String label : name.split("\\.", -1)) {
            out.put((byte) label.length()).put(label.getBytes(StandardCharsets.ISO_8859_1));
        }
        out.put((byte) 0)
                .putShort(Objects.requireNonNull(TYPES.get(type)).shortValue())
                .putShort((short) 1);
        return Arrays.copyOf(out.array(), out.position());
    }

    /** Returns the query with an OPT record that has the DNSSEC OK bit and an unknown option. */
    static byte[] withEdns(byte[] question, int payload, int version) {
        byte[] opt = HexFormat.of().parseHex("000029%04x00%02x80000006fde90002abcd".formatted(payload, version));
        return withByte(
                ByteBuffer.allocate(question.length + opt.length)
                        .put(question)
                        .put(opt)
                        .array(),
                11,
                question[11] + 1);
    }

    /** Returns a resolver's response to a query without EDNS. A record is {@code OWNER A ADDRESS} or {@code OWNER CNAME NAME}. */
    static byte[] response(byte[] query, int code, String... records) {
        ByteBuffer out = ByteBuffer.allocate(10_000).put(query);
        out.putShort(2, (short) (0x8180 | code)).putShort(6, (short) records.length);
        for (String record : records) {
            String[] words = record.split(" ", 3);
            byte[] head = query(words[1], words[0]);
            byte[] target = query("A", words[2]);
            byte[] data = words[1].equals("A")
                    ? NetUtil.createByteArrayFromIpAddressString(words[2])
                    : Arrays.copyOfRange(target, 12, target.length - 4);
            out.put(head, 12, head.length - 12)
                    .putInt(60)
                    .putShort((short) data.length)
                    .put(data);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    static byte[] withByte(byte[] message, int offset, int value) {
        byte[] changed = message.clone();
        changed[offset] = (byte) value;
        return changed;
    }

    /** Decodes a response, and asserts that every count and length in it is correct. */
    static Response read(byte[] message) {
        ByteBuffer in = ByteBuffer.wrap(message).position(12);
        String question = "";
        if (in.getShort(4) == 1) {
            question = name(in);
            in.getInt();
        }
        Response answer = new Response(
                in.getChar(0),
                in.getChar(2),
                message.length,
                question,
                section(in, 6),
                section(in, 8),
                section(in, 10));
        assertThat(in.remaining()).isZero();
        return answer;
    }

    private static List<String> section(ByteBuffer in, int countAt) {
        return IntStream.range(0, in.getChar(countAt)).mapToObj(i -> line(in)).toList();
    }

    private static String line(ByteBuffer in) {
        String owner = name(in);
        int type = in.getChar();
        int payload = in.getChar();
        int ttl = in.getInt();
        int end = in.getChar() + in.position();
        String data = switch (type) {
            case 1 -> "A " + address(in, 4);
            case 2 -> "NS " + name(in);
            case 5 -> "CNAME " + name(in);
            case 6 ->
                "SOA %s %s %d %d %d %d %d"
                        .formatted(name(in), name(in), in.getInt(), in.getInt(), in.getInt(), in.getInt(), in.getInt());
            case 12 -> "PTR " + name(in);
            case 16 -> "TXT" + strings(in, end);
            case 28 -> "AAAA " + address(in, 16);
            case 33 ->
                "SRV %d %d %d %s".formatted((int) in.getChar(), (int) in.getChar(), (int) in.getChar(), name(in));
            default -> "OPT %d %08x".formatted(payload, ttl);
        };
        assertThat(in.position()).isEqualTo(end);
        return type == 41 ? data : owner + ' ' + ttl + ' ' + data;
    }

    private static String name(ByteBuffer in) {
        int length = in.get() & 0xFF;
        if (length >= 0xC0) {
            return name(in.duplicate().position(((length & 0x3F) << 8) | (in.get() & 0xFF)));
        }
        return length == 0 ? "" : new String(readBytes(in, length), StandardCharsets.ISO_8859_1) + '.' + name(in);
    }

    private static String strings(ByteBuffer in, int end) {
        return in.position() == end
                ? ""
                : ' ' + new String(readBytes(in, in.get() & 0xFF), StandardCharsets.UTF_8) + strings(in, end);
    }

    private static String address(ByteBuffer in, int length) {
        try {
            return InetAddress.getByAddress(readBytes(in, length)).getHostAddress();
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    private static byte[] readBytes(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}

package io.serviceregistry.node.protocol.dns.wire;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads the A, AAAA and CNAME records in the answer section of a resolver's response. */
public final class DnsAnswerParser {
    /** Maximum number of labels and pointers in one name. A valid name has at most 127 labels; the limit breaks pointer loops. */
    private static final int MAX_STEPS = 256;

    private DnsAnswerParser() {}

    /** Returns the records by lower-case owner name, or an empty map if the message is malformed. */
    public static Map<DnsName, List<HostRecord>> read(byte[] response) {
        Map<DnsName, List<HostRecord>> records = new HashMap<>();
        try {
            ByteBuffer in = ByteBuffer.wrap(response).position(DnsQuery.HEADER_BYTES);
            name(in);
            in.getInt(); // type and class of the question
            for (int left = in.getChar(6); left > 0; left--) {
                readRecord(in, records);
            }
            return records;
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return Map.of();
        }
    }

    private static void readRecord(ByteBuffer in, Map<DnsName, List<HostRecord>> records) {
        DnsName owner = name(in);
        DnsRecordType type = DnsRecordType.of(in.getChar());
        boolean internet = in.getShort() == DnsQuery.CLASS_IN;
        int ttlSeconds = Math.max(0, in.getInt());
        int length = in.getChar();
        ByteBuffer atData = in.duplicate();
        String digits = HexFormat.of().formatHex(readBytes(in, length));
        if (internet) {
            (type == DnsRecordType.CNAME
                            ? DnsHost.of(String.join(".", name(atData).labels()))
                            : DnsHost.ofHex(digits))
                    .filter(host -> host.type() == type)
                    .ifPresent(host -> records.computeIfAbsent(owner, first -> new ArrayList<>())
                            .add(new HostRecord(host, ttlSeconds)));
        }
    }

    /** Reads a name, and advances the buffer to its end or past its first compression pointer. */
    private static DnsName name(ByteBuffer in) {
        List<String> labels = new ArrayList<>();
        ByteBuffer at = in;
        for (int step = 0; step < MAX_STEPS; step++) {
            int length = Byte.toUnsignedInt(at.get());
            if (length == 0) {
                return new DnsName(labels);
            }
            if (length >= DnsName.POINTER) {
                int offset = ((length - DnsName.POINTER) << Byte.SIZE) | Byte.toUnsignedInt(at.get());
                at = in.duplicate().position(offset);
            } else {
                labels.add(new String(readBytes(at, length), StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT));
            }
        }
        throw new IllegalArgumentException("too many labels or pointers in a name");
    }

    private static byte[] readBytes(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}

package io.serviceregistry.node.protocol.dns.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A domain name. Each character of a label is one byte on the wire. */
public record DnsName(List<String> labels) {
    /** Size limits of a label and of a name (RFC 1035, 2.3.4). */
    static final int MAX_LABEL_BYTES = 63;

    static final int MAX_BYTES = 255;

    /** The two high bits that mark a length byte as the start of a compression pointer. */
    static final int POINTER = 0xC0;

    /** Parses a dotted name, with or without the trailing dot. */
    public static DnsName of(String text) {
        return new DnsName(
                List.of((text.endsWith(".") ? text.substring(0, text.length() - 1) : text).split("\\.", -1)));
    }

    boolean isValid() {
        return bytes() <= MAX_BYTES
                && labels.stream().allMatch(label -> !label.isEmpty() && label.length() <= MAX_LABEL_BYTES);
    }

    /** Returns the encoded length of the name in bytes. */
    int bytes() {
        int bytes = 1;
        for (String label : labels) {
            bytes += 1 + label.length();
        }
        return bytes;
    }

    public boolean isWithin(DnsName domain) {
        int own = labels.size() - domain.labels.size();
        return own >= 0 && labels.subList(own, labels.size()).equals(domain.labels);
    }

    DnsName child(String label) {
        List<String> longer = new ArrayList<>(labels.size() + 1);
        longer.add(label);
        longer.addAll(labels);
        return new DnsName(longer);
    }

    void writeTo(ByteBuffer out) {
        for (String label : labels) {
            out.put((byte) label.length()).put(label.getBytes(StandardCharsets.ISO_8859_1));
        }
        out.put((byte) 0);
    }
}

package io.serviceregistry.node.dns;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A domain name. A character of a label is a byte on the wire. */
record Name(List<String> labels) {
    /** RFC 1035, 2.3.4. */
    static final int MAX_LABEL_BYTES = 63;

    static final int MAX_BYTES = 255;

    /** The two bits that make a length the first byte of a pointer. */
    static final int POINTER = 0xC0;

    /** With or without the last dot. */
    static Name of(String text) {
        return new Name(List.of((text.endsWith(".") ? text.substring(0, text.length() - 1) : text).split("\\.", -1)));
    }

    boolean isValid() {
        return bytes() <= MAX_BYTES
                && labels.stream().allMatch(label -> !label.isEmpty() && label.length() <= MAX_LABEL_BYTES);
    }

    /** Its length on the wire. */
    int bytes() {
        int bytes = 1;
        for (String label : labels) {
            bytes += 1 + label.length();
        }
        return bytes;
    }

    boolean isWithin(Name domain) {
        int own = labels.size() - domain.labels.size();
        return own >= 0 && labels.subList(own, labels.size()).equals(domain.labels);
    }

    Name child(String label) {
        List<String> longer = new ArrayList<>(labels.size() + 1);
        longer.add(label);
        longer.addAll(labels);
        return new Name(longer);
    }

    void writeTo(ByteBuffer out) {
        for (String label : labels) {
            out.put((byte) label.length()).put(label.getBytes(StandardCharsets.ISO_8859_1));
        }
        out.put((byte) 0);
    }
}

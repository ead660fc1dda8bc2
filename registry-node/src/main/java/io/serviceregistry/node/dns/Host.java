package io.serviceregistry.node.dns;

import io.netty.util.NetUtil;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Where something is: at an address, or at a name that others resolve.
 *
 * @param type A, AAAA, or CNAME for a name
 * @param text an address in hexadecimal digits, or the name
 */
record Host(RecordType type, String text) {
    private static final Pattern DIGITS = Pattern.compile("[0-9a-f]{8}|[0-9a-f]{32}");

    /** Resolves nothing. Empty for a name that DNS cannot carry. */
    static Optional<Host> of(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (address != null) {
            return ofDigits(HexFormat.of().formatHex(address));
        }
        return Name.of(host).isValid() ? Optional.of(new Host(RecordType.CNAME, host)) : Optional.empty();
    }

    static Optional<Host> ofDigits(String digits) {
        return DIGITS.matcher(digits).matches()
                ? Optional.of(new Host(digits.length() == 8 ? RecordType.A : RecordType.AAAA, digits))
                : Optional.empty();
    }

    boolean isAddress() {
        return type != RecordType.CNAME;
    }

    /** What a record of its type holds. */
    void writeTo(ByteBuffer out) {
        if (isAddress()) {
            out.put(HexFormat.of().parseHex(text));
        } else {
            Name.of(text).writeTo(out);
        }
    }
}

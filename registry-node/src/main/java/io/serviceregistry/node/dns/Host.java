package io.serviceregistry.node.dns;

import io.netty.util.NetUtil;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An IP address or a host name, as the data of a DNS record.
 *
 * @param type A or AAAA for an address, CNAME for a host name
 * @param text the address in hexadecimal digits, or the host name
 */
record Host(RecordType type, String text) {
    private static final Pattern DIGITS = Pattern.compile("[0-9a-f]{8}|[0-9a-f]{32}");

    /** Parses an IP address or host name without resolving it. Returns empty if the name is not valid in DNS. */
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

    /** Writes the host as the RDATA of a record of its type. */
    void writeTo(ByteBuffer out) {
        if (isAddress()) {
            out.put(HexFormat.of().parseHex(text));
        } else {
            Name.of(text).writeTo(out);
        }
    }
}

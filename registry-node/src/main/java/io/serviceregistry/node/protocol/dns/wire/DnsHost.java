package io.serviceregistry.node.protocol.dns.wire;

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
public record DnsHost(DnsRecordType type, String text) {
    private static final Pattern HEX_ADDRESS = Pattern.compile("[0-9a-f]{8}|[0-9a-f]{32}");

    /** Parses an IP address or host name without resolving it. Returns empty if the name is not valid in DNS. */
    public static Optional<DnsHost> of(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (address != null) {
            return ofHex(HexFormat.of().formatHex(address));
        }
        return DnsName.of(host).isValid() ? Optional.of(new DnsHost(DnsRecordType.CNAME, host)) : Optional.empty();
    }

    public static Optional<DnsHost> ofHex(String digits) {
        return HEX_ADDRESS.matcher(digits).matches()
                ? Optional.of(new DnsHost(digits.length() == 8 ? DnsRecordType.A : DnsRecordType.AAAA, digits))
                : Optional.empty();
    }

    public boolean isAddress() {
        return type != DnsRecordType.CNAME;
    }

    /** Writes the host as the RDATA of a record of its type. */
    void writeTo(ByteBuffer out) {
        if (isAddress()) {
            out.put(HexFormat.of().parseHex(text));
        } else {
            DnsName.of(text).writeTo(out);
        }
    }
}

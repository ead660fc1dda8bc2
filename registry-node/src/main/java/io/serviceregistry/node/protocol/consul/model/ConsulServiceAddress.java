package io.serviceregistry.node.protocol.consul.model;

import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed {@code Address} of a Consul service. Consul does not validate the field, so some deployments put a port or a whole URL in it.
 *
 * @param scheme the scheme in lower case, or empty if there is none
 * @param port the port, or 0 if there is none
 */
record ConsulServiceAddress(String scheme, String host, int port) {
    private static final Pattern URL = Pattern.compile(
            "(?:([A-Za-z][A-Za-z0-9+.-]*)://)?(?:\\[([0-9A-Fa-f:.]+)]|([\\w.~-]+))(?::([0-9]{1,5}))?(?:/[!-~]*)?");

    /** Parses an address. Text that is not in URL form, such as an IPv6 address without brackets, becomes the host. */
    static ConsulServiceAddress of(String address) {
        Matcher parts = URL.matcher(address);
        if (!parts.matches()) {
            return new ConsulServiceAddress("", address, 0);
        }
        return new ConsulServiceAddress(
                Objects.requireNonNullElse(parts.group(1), "").toLowerCase(Locale.ROOT),
                Objects.requireNonNullElse(parts.group(2), parts.group(3)),
                parts.group(4) == null ? 0 : Integer.parseInt(parts.group(4)));
    }
}

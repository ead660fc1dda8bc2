package io.serviceregistry.internal.consul;

import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed {@code Address} of a Consul service. Consul does not validate the field, so some deployments put a port or a whole URL in it.
 *
 * @param scheme the scheme in lower case, or empty if there is none
 * @param port the port, or 0 if there is none
 */
public record ConsulServiceAddress(String scheme, String host, int port) {
    public static final String EXPECTED_HOST = "the name or IP address of one host";

    private static final Pattern ANY_ADDRESS = Pattern.compile("0\\.0\\.0\\.0|[0:]+");
    private static final Pattern BRACKETED = Pattern.compile("^\\[(.*)]$");
    private static final Pattern HOST = Pattern.compile("[\\w.~:-]*");
    private static final Pattern WITH_PORT = Pattern.compile("[^:]*:[^:]*");
    private static final Pattern URL = Pattern.compile(
            "(?:([A-Za-z][A-Za-z0-9+.-]*)://)?(?:\\[([0-9A-Fa-f:.]+)]|([\\w.~-]+))(?::([0-9]{1,5}))?(?:/[!-~]*)?");

    /** Parses an address. Text that is not in URL form, such as an IPv6 address without brackets, becomes the host. */
    public static ConsulServiceAddress of(String address) {
        Matcher parts = URL.matcher(address);
        if (!parts.matches()) {
            return new ConsulServiceAddress("", address, 0);
        }
        return new ConsulServiceAddress(
                Objects.requireNonNullElse(parts.group(1), "").toLowerCase(Locale.ROOT),
                Objects.requireNonNullElse(parts.group(2), parts.group(3)),
                parts.group(4) == null ? 0 : Integer.parseInt(parts.group(4)));
    }

    /** Returns a host, which may be empty, without IPv6 brackets. Returns no value if the text does not name one host. */
    public static Optional<String> findHost(String address) {
        return Optional.of(BRACKETED.matcher(address.strip()).replaceFirst("$1"))
                .filter(host -> HOST.matcher(host).matches()
                        && !ANY_ADDRESS.matcher(host).matches()
                        && !WITH_PORT.matcher(host).matches());
    }

    /** Returns {@code scheme://host:port}. */
    static String uri(String scheme, String host, int port) {
        return scheme + "://" + (host.contains(":") ? '[' + host + ']' : host) + ':' + port;
    }
}

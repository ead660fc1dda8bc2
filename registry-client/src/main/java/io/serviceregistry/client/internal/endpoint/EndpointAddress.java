package io.serviceregistry.client.internal.endpoint;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The scheme, host and port of an endpoint URI. The public {@code EndpointUri} documents them. */
public record EndpointAddress(String scheme, String host, int port) {

    private static final Pattern FORM = Pattern.compile(
            "([A-Za-z][A-Za-z0-9+.-]*)://(?:[^@/?#]*@)?(?:\\[([^\\[\\]]+)]|([A-Za-z0-9._~-]+))(?::([0-9]{1,5}))?(?:[/?#].*)?");
    private static final Map<String, Integer> PORTS =
            Map.of("http", 80, "ws", 80, "https", 443, "wss", 443, "ftp", 21, "ssh", 22);
    private static final int MAX_PORT = 65_535;

    /** Parses an endpoint URI. Returns empty if it has no host, an invalid port, or no port and a scheme without a default port. */
    public static Optional<EndpointAddress> read(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String scheme = parts.group(1).toLowerCase(Locale.ROOT);
        String host = parts.group(2) == null ? parts.group(3) : parts.group(2);
        String given = parts.group(4);
        int port = given == null ? PORTS.getOrDefault(scheme, 0) : Integer.parseInt(given);
        return port < 1 || port > MAX_PORT
                ? Optional.empty()
                : Optional.of(new EndpointAddress(scheme, host.toLowerCase(Locale.ROOT), port));
    }
}

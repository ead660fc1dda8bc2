package io.serviceregistry.internal.consul;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The server that a Consul HTTP, TCP or gRPC check connects to. Nodes and agents share this parser, so that both accept the same forms.
 *
 * @param host without brackets, which Go also accepts around a name or an IPv4 address; may be empty
 * @param serverName the name for SNI and certificate verification, or empty
 * @param userInfo the percent-encoded {@code user:password} of a URL, or null
 * @param path the path and query of a URL as they were written, or the gRPC service; may be empty
 */
public record ConsulCheckTarget(
        String host,
        int port,
        boolean tls,
        boolean skipVerify,
        String serverName,
        @Nullable String userInfo,
        String path) {

    /** The fields that only some kinds of check use. As in Consul, they have no effect on another kind. */
    public static final List<String> OPTIONS = List.of(
            "Interval",
            "Timeout",
            "SuccessBeforePassing",
            "FailuresBeforeWarning",
            "FailuresBeforeCritical",
            "Method",
            "Header",
            "Body",
            "DisableRedirects",
            "TLSSkipVerify",
            "TLSServerName",
            "TCPUseTLS",
            "GRPCUseTLS",
            "H2PingUseTLS",
            "Shell",
            "OutputMaxSize");

    private static final String HOST = "(?:\\[(?<bracketed>[^\\]]+)]|(?<host>[^:/?#@\\[\\]\\s]*))";
    private static final Pattern URL = Pattern.compile("(?is)(?<scheme>https?)://(?:(?<user>[^/?#]*)@)?" + HOST
            + "(?::(?<port>[0-9]{0,5}))?(?<path>[/?][^#]*)?(?:#.*)?");
    private static final Pattern ADDRESS = Pattern.compile(HOST + ":(?<port>[0-9]{1,5})(?:/(?<path>.*))?");
    private static final int MAX_PORT = 65_535;

    /** Reads the field {@code HTTP}, or returns empty if it is not a URL with a valid port. */
    public static Optional<ConsulCheckTarget> findHttp(ConsulObject check) {
        Matcher url = URL.matcher(check.text("HTTP").strip());
        return url.matches()
                ? find(check, url, url.group("scheme").equalsIgnoreCase("https"), url.group("user"))
                : Optional.empty();
    }

    /** Reads the field {@code TCP} or {@code GRPC}, or returns empty if it is not a host with a valid port. */
    public static Optional<ConsulCheckTarget> findAddress(ConsulObject check, String field) {
        Matcher address = ADDRESS.matcher(check.text(field).strip());
        return address.matches() ? find(check, address, check.flag(field + "UseTLS"), null) : Optional.empty();
    }

    private static Optional<ConsulCheckTarget> find(
            ConsulObject check, Matcher parts, boolean tls, @Nullable String userInfo) {
        String given = Objects.requireNonNullElse(parts.group("port"), "");
        int defaultPort = tls ? 443 : 80;
        int port = given.isEmpty() ? defaultPort : Integer.parseInt(given);
        if (port < 1 || port > MAX_PORT) {
            return Optional.empty();
        }
        return Optional.of(new ConsulCheckTarget(
                Objects.requireNonNullElse(parts.group("bracketed"), parts.group("host")),
                port,
                tls,
                check.flag("TLSSkipVerify"),
                check.text("TLSServerName").strip(),
                userInfo,
                Objects.requireNonNullElse(parts.group("path"), "")));
    }

    /** Returns a description that omits the credentials and the query. */
    @Override
    public String toString() {
        return host + ':' + port;
    }
}

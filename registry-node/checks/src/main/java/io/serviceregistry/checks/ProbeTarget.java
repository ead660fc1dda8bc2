package io.serviceregistry.checks;

/**
 * The server that a probe connects to.
 *
 * @param host an IP address (IPv6 without brackets), or a host name, whose addresses the JVM caches
 * @param skipVerify true to accept any TLS certificate; otherwise it must match the host and be trusted by the {@link ProbeTls}
 * @param serverName the name for SNI and certificate verification; empty to derive it from the host
 * @param filter restricts the addresses of this target and its redirects, in addition to the filter of the engine
 */
public record ProbeTarget(
        String host, int port, boolean tls, boolean skipVerify, String serverName, AddressFilter filter) {
    public ProbeTarget(String host, int port, boolean tls, boolean skipVerify, String serverName) {
        this(host, port, tls, skipVerify, serverName, AddressFilter.ALLOW_ALL);
    }

    public ProbeTarget(String host, int port, boolean tls, boolean skipVerify) {
        this(host, port, tls, skipVerify, "");
    }

    static int defaultPort(boolean tls) {
        return tls ? 443 : 80;
    }

    String authority() {
        return bracketed() + ':' + port;
    }

    /** Returns the {@code Host} header, without a default port: a server that enforces its canonical name would redirect forever. */
    String hostHeader() {
        return port == defaultPort(tls) ? bracketed() : authority();
    }

    private String bracketed() {
        return host.contains(":") ? '[' + host + ']' : host;
    }
}

package io.serviceregistry.checks;

/**
 * Where a probe goes.
 *
 * @param host an address, IPv6 without brackets; or a name, whose answers the JVM keeps for 30 seconds
 * @param skipVerify with TLS, whether any certificate will do; else it names the host, and the JVM's trust store knows its issuer
 */
public record Target(String host, int port, boolean tls, boolean skipVerify) {
    static int defaultPort(boolean tls) {
        return tls ? 443 : 80;
    }

    String authority() {
        return bracketed() + ':' + port;
    }

    /** Omits the default port: a server that enforces its canonical host name would redirect forever. */
    String hostHeader() {
        return port == defaultPort(tls) ? bracketed() : authority();
    }

    private String bracketed() {
        return host.contains(":") ? '[' + host + ']' : host;
    }
}

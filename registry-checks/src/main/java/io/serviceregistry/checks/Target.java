package io.serviceregistry.checks;

/**
 * Where a probe goes.
 *
 * @param host an address, IPv6 without brackets; or a name, whose answers the JVM keeps for 30 seconds
 * @param skipVerify with TLS, whether any certificate will do; else it names the host, and the JVM's trust store knows its issuer
 */
public record Target(String host, int port, boolean tls, boolean skipVerify) {
    String authority() {
        return (host.contains(":") ? '[' + host + ']' : host) + ':' + port;
    }
}

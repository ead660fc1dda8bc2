package io.serviceregistry.internal.port;

/** The ports of a member that is given only by its host. */
public final class DefaultPorts {
    public static final int GRPC = 7401;
    public static final int HTTP = 7501;
    public static final int RAFT = 7601;
    public static final int PEER = 7701;

    private DefaultPorts() {}

    /**
     * Returns {@code host:port}, with an IPv6 address in brackets.
     *
     * @throws IllegalArgumentException if the host is empty or already has a port
     */
    public static String address(String host, int port) {
        if (host.isEmpty() || host.matches("([^:]*|\\[.*]):[^:]*")) {
            throw new IllegalArgumentException(
                    "host: '" + host + "' (expected: a host name or an IP address, without a port)");
        }
        return (host.contains(":") && !host.startsWith("[") ? '[' + host + ']' : host) + ':' + port;
    }
}

package io.serviceregistry.cli.text;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The gRPC address of a node, normalised so that the resolvers of gRPC and Envoy all parse it in the same way. */
public record GrpcAddress(ProxyConfigHost host, int port) {
    private static final Pattern FORM = Pattern.compile("(?:\\[(.*:.*)]|([^:]+)):([0-9]{1,5})");
    public static final int MAX_PORT = 65_535;

    /**
     * Parses {@code host:port} without a DNS lookup.
     *
     * @throws IllegalArgumentException if another program could not connect to the address
     */
    public static GrpcAddress parse(String text) {
        Matcher form = FORM.matcher(text.toLowerCase(Locale.ROOT));
        int port = form.matches() ? Integer.parseInt(form.group(3)) : 0;
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException(
                    "address: " + text + " (expected: host:port, with an IPv6 address in brackets)");
        }
        return ProxyConfigHost.parse(form.group(1) == null ? form.group(2) : form.group(1))
                .map(host -> new GrpcAddress(host, port))
                .orElseThrow(() -> new IllegalArgumentException(
                        "address: " + text + " (expected: a host name, or a unicast IP address without a zone id)"));
    }

    public boolean isIpv4() {
        return host.isIp() && !isIpv6();
    }

    public boolean isIpv6() {
        return host.text().contains(":");
    }

    public boolean isLoopback() {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host.text());
        return literal == null ? certificateName().equals("localhost") : literal.isLoopbackAddress();
    }

    /** Returns the host as it appears in a certificate, which is without a trailing dot. */
    public String certificateName() {
        return host.text().replaceFirst("\\.$", "");
    }

    @Override
    public String toString() {
        return host.withPort(port);
    }
}

package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.grpc.EndpointUri;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Waits until the server of a wrapped command listens.
 *
 * <p>Only a refused connection to a TCP endpoint shows that the server is not ready. An endpoint behind NAT, or with an unknown scheme, may
 * never accept a connection from this machine. The wait for it is limited, so that a healthy instance does not stay without traffic.
 */
final class PortReadiness {
    /** Time after which a closed port causes a warning, and an endpoint that cannot be checked counts as ready. */
    static final Duration MAX_SILENT_WAIT = Duration.ofSeconds(30);

    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;
    private static final Pattern TCP_SCHEMES = Pattern.compile("(http|grpc|ws)s?|h2c?|tcp|tls");
    private static final Pattern NON_TCP_SCHEMES = Pattern.compile(".*(udp|quic|unix).*|dtls|h3|sctp|coaps?|statsd");

    enum PortState {
        OPEN,
        REFUSED,
        UNREACHABLE
    }

    private final CliClock clock;
    private final BiFunction<String, Integer, PortState> connector;
    private final Consumer<String> log;

    PortReadiness(CliClock clock, BiFunction<String, Integer, PortState> connector, Consumer<String> log) {
        this.clock = clock;
        this.connector = connector;
        this.log = log;
    }

    /** Returns the primary endpoint, or empty if it has no TCP port or if the user has chosen a status other than UP. */
    static Optional<EndpointUri> findEndpoint(InstanceSpec spec) {
        if (spec.status() != ReportedStatus.UP || spec.endpoints().isEmpty()) {
            return Optional.empty();
        }
        return EndpointUri.read(spec.endpoints().get(0).uri())
                .filter(uri -> !NON_TCP_SCHEMES.matcher(uri.scheme()).matches());
    }

    /** Opens and closes one connection. */
    static PortState connect(String host, int port) {
        PortState state = PortState.UNREACHABLE;
        for (InetAddress address : resolve(host)) {
            try (Socket socket = new Socket()) {
                socket.setReuseAddress(true);
                socket.connect(new InetSocketAddress(address, port), CONNECT_TIMEOUT_MILLIS);
                // A socket connects to itself if the kernel picks the closed port as its source port.
                return socket.getLocalPort() == port ? PortState.REFUSED : PortState.OPEN;
            } catch (IOException e) {
                state = e instanceof ConnectException ? PortState.REFUSED : state;
            }
        }
        return state;
    }

    /** Blocks until the instance should get traffic, or until {@code cancelled} returns true. */
    void await(EndpointUri endpoint, BooleanSupplier cancelled) throws InterruptedException {
        String port = "port " + endpoint.port() + " of " + endpoint.host();
        long startNanos = clock.monotonicNanos();
        boolean warned = false;
        while (!cancelled.getAsBoolean()) {
            PortState state = connector.apply(endpoint.host(), endpoint.port());
            if (state == PortState.OPEN
                    || (state == PortState.UNREACHABLE
                            && connector.apply("localhost", endpoint.port()) == PortState.OPEN)) {
                return;
            }
            if (!warned && clock.monotonicNanos() - startNanos >= MAX_SILENT_WAIT.toNanos()) {
                if (state == PortState.UNREACHABLE
                        || !TCP_SCHEMES.matcher(endpoint.scheme()).matches()) {
                    log.accept("cannot check " + port + "; reporting UP (to skip this wait, pass --no-port-check)");
                    return;
                }
                log.accept("still STARTING, because " + port
                        + " refuses connections (correct --endpoint, or pass --no-port-check)");
                warned = true;
            }
            clock.sleep(INTERVAL);
        }
    }

    private static InetAddress[] resolve(String host) {
        try {
            return InetAddress.getAllByName(host);
        } catch (IOException e) {
            return new InetAddress[0];
        }
    }
}

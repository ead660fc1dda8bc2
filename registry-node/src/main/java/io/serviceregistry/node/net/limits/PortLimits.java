package io.serviceregistry.node.net.limits;

import com.sun.management.UnixOperatingSystemMXBean;
import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.section.LimitsConfig;
import io.serviceregistry.node.config.value.NodeTlsMode;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * The connection, call and timeout limits of the ports that share one {@link ConnectionQuota}.
 *
 * @param connections maximum number of served connections
 * @param perAddress maximum number of served connections from one IP address
 * @param handshakes maximum number of additional connections that are still in their handshake or are being rejected
 * @param calls maximum number of concurrent calls per connection
 * @param resets maximum number of stream resets per connection in {@link #RESET_WINDOW_SECONDS}
 * @param requestMemoryBytes maximum total size of partially received client requests, and also of large parsed ones
 * @param handshakeTime timeout for TLS and the first HTTP/2 SETTINGS frame or HTTP/1 headers
 * @param requestTime timeout for receiving a whole request; also the idle time before gRPC sends a keepalive ping
 * @param idleTime timeout for a connection without calls
 */
public record PortLimits(
        int connections,
        int perAddress,
        int handshakes,
        int calls,
        int resets,
        long requestMemoryBytes,
        Duration handshakeTime,
        Duration requestTime,
        Duration idleTime) {
    /** Maximum size of the headers of a request. A JWT with 200 groups of 100 characters each takes 28 KiB. */
    public static final int MAX_HEADER_BYTES = 32 << 10;

    public static final int RESET_WINDOW_SECONDS = 10;

    /**
     * Stream resets allowed per concurrent call and window. Lets every call of a full connection miss its deadline five times per second,
     * as can happen during a leader election.
     */
    private static final int RESETS_PER_CALL = 5 * RESET_WINDOW_SECONDS;

    private static final int MIN_RESETS = 1_000 * RESETS_PER_CALL;

    /** Timeout for the whole connection handshake. Netty allows 10 seconds of it for TLS. */
    private static final Duration HANDSHAKE_TIME = Duration.ofSeconds(20);

    /**
     * Timeout for receiving a request. Must exceed the processing timeout of every HTTP route, because Armeria has a single timeout for
     * request and response.
     */
    private static final Duration REQUEST_TIME = Duration.ofSeconds(30);

    private static final Duration PING_TIME = Duration.ofSeconds(10);

    /**
     * Idle timeout of client connections. Exceeds that of load balancers (typically 60 seconds, and at most Google's 10 minutes), because a
     * request fails if a load balancer reuses a connection just as the server closes it.
     */
    private static final Duration IDLE_TIME = Duration.ofSeconds(620);

    /** Extra file descriptors for connections that are being closed, and for cluster members if plaintext connections occupy all slots. */
    private static final int SPARE_FILES = 64;

    /** File descriptors that clients cannot use: up to 896 for the peer and Raft ports, the rest for JARs, selectors and Raft files. */
    private static final int RESERVED_FILES = 2_048;

    /** Clients also leave one in this many file descriptors to health check probes, up to the engine's limit. */
    private static final int FILES_PER_PROBE = 8;
    /** Heap bytes counted per connection, doubled with TLS. An idle gRPC connection was measured at 8 KiB, and at 24 KiB with TLS. */
    private static final int HEAP_PER_CONNECTION = 32 << 10;

    private static final int SLOTS_PER_HANDSHAKE = 4;
    private static final int REQUEST_MEMORY_DIVISOR = 8;

    /**
     * The limits of the {@code peer} port and of the {@code raft} port. Each member opens only a few connections. The idle timeout exceeds
     * the 30 minutes after which a gRPC client disconnects, because closing earlier would make a vote wait for a new handshake.
     */
    public static final PortLimits FOR_NODES =
            new PortLimits(256, 128, 128, 10_000, MIN_RESETS, 0, HANDSHAKE_TIME, REQUEST_TIME, Duration.ofHours(1));

    /**
     * Returns the combined limits of the client ports. The connection limit is the configured one, or else derived from the heap size, and
     * is capped by the file descriptor limit of the process.
     */
    public static PortLimits forClients(NodeConfig config) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        return forClients(config.limits(), config.tls().mode(), maxFiles(), heapBytes);
    }

    static PortLimits forClients(LimitsConfig config, NodeTlsMode mode, long files, long heapBytes) {
        long heapPerConnection = HEAP_PER_CONNECTION * (mode.acceptsTls() ? 2L : 1L);
        long probes = Math.min(HealthCheckEngine.MAX_CONCURRENT_PROBES, files / FILES_PER_PROBE);
        long free = unreserved(files) - probes - SPARE_FILES;
        long wanted = Math.max(config.maxConnections(), heapBytes / heapPerConnection);
        int fitting = (int)
                Math.max(SLOTS_PER_HANDSHAKE, Math.min(free * SLOTS_PER_HANDSHAKE / (SLOTS_PER_HANDSHAKE + 1), wanted));
        int connections = config.maxConnections() == 0 ? fitting : Math.min(config.maxConnections(), fitting);
        // One address may be a proxy for a whole fleet or a client that leaks connections, so a tenth of the slots is
        // reserved for other addresses.
        int perAddress = Math.min(config.maxConnectionsPerAddress(), connections - connections / 10);
        int calls = config.maxCallsPerConnection();
        return new PortLimits(
                connections,
                perAddress,
                fitting / SLOTS_PER_HANDSHAKE,
                calls,
                Math.max(MIN_RESETS, calls * RESETS_PER_CALL),
                heapBytes / REQUEST_MEMORY_DIVISOR,
                HANDSHAKE_TIME,
                REQUEST_TIME,
                IDLE_TIME);
    }

    /**
     * Returns the maximum number of concurrent health check probes, each of which needs a file descriptor. Probes get those that clients
     * cannot fill, and never the reserved ones, which the Raft log needs.
     */
    public static int filesForProbes(NodeConfig config) {
        return forClients(config).filesForProbes(maxFiles());
    }

    int filesForProbes(long files) {
        return (int) Math.max(1, Math.min(HealthCheckEngine.MAX_CONCURRENT_PROBES, unreserved(files) - maxSockets()));
    }

    private static long unreserved(long files) {
        return files - Math.min(RESERVED_FILES, files / 2);
    }

    private static long maxFiles() {
        long files = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : -1;
        return files > 0 ? Math.min(files, Integer.MAX_VALUE) : Integer.MAX_VALUE;
    }

    /** Returns the timeout for the acknowledgement of a keepalive ping. */
    public Duration pingTime() {
        return requestTime.compareTo(PING_TIME) < 0 ? requestTime : PING_TIME;
    }

    /** Returns the maximum number of open sockets in any state. */
    int maxSockets() {
        return connections + handshakes + SPARE_FILES;
    }
}

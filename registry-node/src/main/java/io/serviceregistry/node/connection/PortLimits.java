package io.serviceregistry.node.connection;

import com.sun.management.UnixOperatingSystemMXBean;
import io.serviceregistry.node.config.LimitsConfig;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.TlsMode;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * What the ports of one room take.
 *
 * @param connections that are served
 * @param perAddress of those, from one address
 * @param handshakes connections beside those, which have not greeted yet or are being told that there is no room
 * @param calls that one connection has open
 * @param resets of streams of one connection, in {@link #RESET_WINDOW_SECONDS}
 * @param unfinishedBytes of all requests of clients that have come in part
 * @param handshakeTime for TLS and the greeting: the settings of HTTP/2, or the first headers of HTTP/1
 * @param requestTime for a request to come whole; also the silence after which gRPC pings
 * @param idleTime for a connection without calls
 */
public record PortLimits(
        int connections,
        int perAddress,
        int handshakes,
        int calls,
        int resets,
        long unfinishedBytes,
        Duration handshakeTime,
        Duration requestTime,
        Duration idleTime) {
    public static final int MAX_HEADER_BYTES = 16 << 10;
    public static final int RESET_WINDOW_SECONDS = 10;

    /** Every call of a full connection may miss its deadline five times a second, as during an election. */
    private static final int RESETS_PER_CALL = 5 * RESET_WINDOW_SECONDS;

    private static final int LEAST_RESETS = 1_000 * RESETS_PER_CALL;

    /** Netty gives TLS ten seconds of it. */
    private static final Duration HANDSHAKE_TIME = Duration.ofSeconds(20);

    /** Above the longest that a call of any HTTP route may take by itself: the library has one time for request and answer. */
    private static final Duration REQUEST_TIME = Duration.ofSeconds(30);

    private static final Duration PING_TIME = Duration.ofSeconds(10);

    /**
     * Longer than any load balancer keeps a connection that it may use again: 60 seconds are usual, ten minutes the most that is known, of
     * Google's. One that the server closed first fails the request that is sent over it at that moment.
     */
    private static final Duration IDLE_TIME = Duration.ofSeconds(620);

    /** For connections that are being closed, and for members where plaintext has taken all seats. */
    private static final int SPARE_FILES = 64;

    /** For the two ports of nodes, 896 at most, and for jars, selectors, the log and snapshots. */
    private static final int RESERVED_FILES = 2_048;

    /** An idle connection of gRPC was measured at 8 KiB, and at 24 KiB with TLS, for which twice this is counted. */
    private static final int HEAP_PER_CONNECTION = 32 << 10;

    private static final int SEATS_PER_HANDSHAKE = 4;
    private static final int SHARE_OF_UNFINISHED = 8;

    /**
     * Of {@code peer}, and of {@code raft}. A member has a handful of connections. It leaves an idle one after 30 minutes, by gRPC's default;
     * closing it sooner would put a handshake before a vote.
     */
    public static final PortLimits OF_NODES =
            new PortLimits(256, 128, 128, 10_000, LEAST_RESETS, 0, HANDSHAKE_TIME, REQUEST_TIME, Duration.ofHours(1));

    /** Of {@code grpc} and {@code http} together: as configured, or as fit into the heap; never more than this process has files for. */
    public static PortLimits ofClients(NodeConfig config) {
        return ofClients(
                config.limits(),
                config.tls().mode(),
                maxFiles(),
                Runtime.getRuntime().maxMemory());
    }

    static PortLimits ofClients(LimitsConfig config, TlsMode mode, long files, long heapBytes) {
        long heapOfEach = HEAP_PER_CONNECTION * (mode.takesTls() ? 2L : 1L);
        long free = files - Math.min(RESERVED_FILES, files / 2) - SPARE_FILES;
        long wanted = Math.max(config.maxConnections(), heapBytes / heapOfEach);
        int fitting = (int)
                Math.max(SEATS_PER_HANDSHAKE, Math.min(free * SEATS_PER_HANDSHAKE / (SEATS_PER_HANDSHAKE + 1), wanted));
        int connections = config.maxConnections() == 0 ? fitting : Math.min(config.maxConnections(), fitting);
        // One address may be a proxy before a whole fleet, or a client that leaks: a tenth stays for the others.
        int perAddress = Math.min(config.maxConnectionsPerAddress(), connections - connections / 10);
        int calls = config.maxCallsPerConnection();
        return new PortLimits(
                connections,
                perAddress,
                fitting / SEATS_PER_HANDSHAKE,
                calls,
                Math.max(LEAST_RESETS, calls * RESETS_PER_CALL),
                heapBytes / SHARE_OF_UNFINISHED,
                HANDSHAKE_TIME,
                REQUEST_TIME,
                IDLE_TIME);
    }

    /** What clients leave, and an eighth of the reserve: probes that hang must not take the files of the log. */
    public static long filesForProbes(NodeConfig config) {
        long reserved = Math.min(RESERVED_FILES, maxFiles() / 2);
        return Math.max(0, maxFiles() - reserved - ofClients(config).files()) + reserved / 8;
    }

    private static long maxFiles() {
        long files = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : -1;
        return files > 0 ? Math.min(files, Integer.MAX_VALUE) : Integer.MAX_VALUE;
    }

    /** For the answer to a ping. */
    public Duration pingTime() {
        return requestTime.compareTo(PING_TIME) < 0 ? requestTime : PING_TIME;
    }

    /** The most sockets that are open, in whichever state. */
    int files() {
        return connections + handshakes + SPARE_FILES;
    }
}

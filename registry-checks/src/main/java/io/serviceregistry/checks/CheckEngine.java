package io.serviceregistry.checks;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs thousands of health checks on one thread, with non-blocking I/O. Thread-safe.
 *
 * <p>Each probe opens its own connection, so a service that accepts no new connections fails. Check output never quotes the service's
 * response and is the same for the same outcome, so a check cannot be used to read data that only the checker can reach.
 */
public final class CheckEngine implements AutoCloseable {
    /** Maximum number of concurrent probes, each using a socket. Further probes are queued, and their timeout starts when they run. */
    public static final int MAX_UNDER_WAY = 2_048;

    private final EventLoopGroup loops;
    private final Lookups lookups;
    private final Dialler dialler;
    private final Timetable timetable;

    /** Creates an engine with daemon threads whose names start with {@code name}. */
    public CheckEngine(String name, AddressRule rule) {
        this(name, rule, MAX_UNDER_WAY);
    }

    /** Creates an engine with a custom limit on concurrent probes, for a process that has few sockets to spare. */
    @SuppressWarnings("deprecation") // a node embedded in Spring Boot 3 runs on Netty 4.1
    public CheckEngine(String name, AddressRule rule, int maxUnderWay) {
        // Timers run on the I/O thread, so a stall that delays a response also delays its timeout.
        loops = new NioEventLoopGroup(1, new DefaultThreadFactory(name, true));
        lookups = new Lookups(new DefaultThreadFactory(name + "-names", true), InetAddress::getAllByName);
        dialler = new Dialler(loops, lookups, rule);
        timetable = new Timetable(loops.next(), System::nanoTime, new SplittableRandom(), maxUnderWay);
    }

    /** Returns a prober that passes if the port accepts a TCP connection. It sends nothing, not even a TLS handshake. */
    public Prober tcp(Target target) {
        return dialler.prober(target, (channel, finding) -> finding.complete(Finding.passing("connected")));
    }

    /** Returns a prober that sends an HTTP/1.1 request. The address filter also applies to the target of each redirect. */
    public Prober http(Target target, HttpQuestion question) {
        return dialler.prober(target, HttpProbe.talk(new HttpHop(target, question, 0), dialler.redirects()));
    }

    /** Returns a prober that passes if {@code grpc.health.v1.Health} reports SERVING. An empty service name means the whole server. */
    public Prober grpc(Target target, String service) {
        return grpc(target, service, Map.of());
    }

    /** Returns a gRPC health prober that sends the given metadata. A {@code Host} entry replaces the authority. */
    public Prober grpc(Target target, String service, Map<String, String> headers) {
        return dialler.prober(
                target, (channel, finding) -> new GrpcProbe(service, headers, finding).ask(channel, target));
    }

    /**
     * Starts a periodic health check. The first probe runs immediately, or within one interval if many checks start together.
     *
     * @param initial the status until enough consecutive probes change it
     * @param listener receives <b>every</b> result that has met its threshold, even if the status is unchanged. Called on the probe thread,
     *     so it must not block
     */
    public RunningCheck start(Prober prober, Schedule schedule, Health initial, Consumer<Finding> listener) {
        return RunningCheck.start(timetable, prober, schedule, initial, listener);
    }

    /**
     * Runs a single probe. The future fails only if local resources prevented the attempt. Cancelling it aborts the probe.
     *
     * @param last the previous result, if known; a probe that timed out last time has lower priority
     */
    public CompletableFuture<Finding> once(Prober prober, Duration timeout, @Nullable Finding last) {
        return timetable.probe(prober, timeout, last);
    }

    /** Stops all health checks and cancels their probes, without waiting for termination. */
    @Override
    public void close() {
        timetable.close();
        lookups.close();
        var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}

package io.serviceregistry.checks;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs thousands of health checks on one thread, with non-blocking I/O. Thread-safe.
 *
 * <p>Each probe opens its own connection, so a service that accepts no new connections fails. Check output never quotes the service's
 * response and is the same for the same outcome, so a check cannot be used to read data that only the checker can reach.
 */
public final class HealthCheckEngine implements AutoCloseable {
    /** Maximum number of concurrent probes, each using a socket. Further probes are queued, and their timeout starts when they run. */
    public static final int MAX_CONCURRENT_PROBES = 2_048;

    /**
     * Maximum time for which a check relies on a result that cannot be renewed, because of a failure of the checker or of DNS. Longer than
     * most such failures, which say nothing about the service.
     */
    public static final Duration MAX_RESULT_AGE = Duration.ofMinutes(10);

    private final EventLoopGroup loops;
    private final ProbeHostResolver resolver;
    private final ProbeConnector connector;
    private final ProbeScheduler scheduler;

    /** The counters of an engine, for metrics. Thread-safe. */
    public static final class ProbeCounters {
        private final LongAdder started = new LongAdder();
        private final LongAdder queued = new LongAdder();
        private final LongAdder late = new LongAdder();

        public LongAdder started() {
            return started;
        }

        /** Returns the counter of probes that are waiting for a slot. */
        public LongAdder queued() {
            return queued;
        }

        /** Returns the counter of probes that started late, or were skipped for lack of resources. */
        public LongAdder late() {
            return late;
        }
    }

    /** Creates an engine with the highest limit on concurrent probes, for a process that has no metrics. */
    public HealthCheckEngine(String name, AddressFilter rule, Consumer<String> warnings) {
        this(name, rule, MAX_CONCURRENT_PROBES, new ProbeCounters(), warnings);
    }

    /**
     * Creates an engine with daemon threads whose names start with {@code name}.
     *
     * @param warnings receives at most one message a minute while probes are late or skipped. Called on the probe thread, so it must not
     *     block
     */
    @SuppressWarnings("deprecation") // a node embedded in Spring Boot 3 runs on Netty 4.1
    public HealthCheckEngine(
            String name, AddressFilter rule, int maxConcurrent, ProbeCounters counters, Consumer<String> warnings) {
        // Timers run on the I/O thread, so a stall that delays a response also delays its timeout.
        loops = new NioEventLoopGroup(1, new DefaultThreadFactory(name, true));
        resolver = new ProbeHostResolver(name);
        connector = new ProbeConnector(loops, resolver, rule);
        scheduler = new ProbeScheduler(
                loops.next(), System::nanoTime, new SplittableRandom(), maxConcurrent, counters, warnings);
    }

    /** Returns a prober that passes if the port accepts a TCP connection. It sends nothing, not even a TLS handshake. */
    public HealthProber tcp(ProbeTarget target) {
        return connector.prober(target, (channel, result) -> result.complete(ProbeResult.passing("connected")));
    }

    /** Returns a prober that passes if the TLS handshake succeeds. The target must use TLS. */
    public HealthProber handshake(ProbeTarget target, Supplier<ProbeTls> tls) {
        return connector.prober(
                target, (channel, result) -> new TlsHandshakeProbe(result).start(channel, target, tls.get()));
    }

    /**
     * Returns a prober that sends an HTTP/1.1 request. The address filter also applies to the target of each redirect.
     *
     * @param tls called for each connection, so that a running check uses new certificates
     */
    public HealthProber http(ProbeTarget target, HttpProbeSpec request, Supplier<ProbeTls> tls) {
        return connector.prober(
                target, HttpProbe.protocol(new HttpRedirectHop(target, request, 0), connector.redirects(), tls));
    }

    /**
     * Returns a prober that passes if {@code grpc.health.v1.Health} reports SERVING.
     *
     * @param service empty for the whole server
     * @param headers the metadata to send. A {@code Host} entry replaces the authority
     */
    public HealthProber grpc(ProbeTarget target, String service, Map<String, String> headers, Supplier<ProbeTls> tls) {
        return connector.prober(
                target, (channel, result) -> new GrpcProbe(service, headers, result).start(channel, target, tls.get()));
    }

    /**
     * Starts a periodic health check. The first probe runs immediately, or within one interval if many checks start together.
     *
     * @param initial the status until enough consecutive probes change it
     * @param listener receives <b>every</b> result that has met its threshold, even if the status is unchanged. Called on the probe thread,
     *     so it must not block
     */
    public PeriodicHealthCheck start(
            HealthProber prober,
            ProbeGroup group,
            ProbeSchedule schedule,
            ProbeStatus initial,
            Consumer<ProbeResult> listener) {
        return PeriodicHealthCheck.start(scheduler, prober, group, schedule, initial, listener);
    }

    /**
     * Runs a single probe. The future fails only if local resources prevented the attempt. Cancelling it aborts the probe.
     *
     * @param status the current status of the check. If it is critical, the probe is queued like that of a long-dead target
     */
    public CompletableFuture<ProbeResult> once(
            HealthProber prober, ProbeGroup group, Duration timeout, ProbeStatus status) {
        int backoff = status == ProbeStatus.CRITICAL ? ProbeQueue.MAX_BACKOFF : 0;
        return scheduler.probe(prober, group, timeout, backoff, scheduler.nowNanos());
    }

    /** Runs a single HTTP probe like {@link #once}, but returns its status code or error. */
    public CompletableFuture<HttpOutcome> request(
            ProbeTarget target, HttpProbeSpec request, ProbeTls tls, ProbeGroup group, Duration timeout) {
        HealthProber prober = http(target, request, () -> tls);
        AtomicReference<CompletableFuture<ProbeResult>> started = new AtomicReference<>();
        HealthProber recording = () -> {
            CompletableFuture<ProbeResult> probe = prober.probe();
            started.set(probe);
            return probe;
        };
        return once(recording, group, timeout, ProbeStatus.PASSING)
                .thenApply(result ->
                        started.get() instanceof ProbeFuture probe ? probe.outcome() : HttpOutcome.NO_RESPONSE);
    }

    /** Stops all health checks and cancels their probes, without waiting for termination. */
    @Override
    public void close() {
        scheduler.close();
        resolver.close();
        var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}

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
 * Runs checks: thousands on one thread, since none waits for a service. All methods are for any thread.
 *
 * <p>Each probe has a connection of its own, so a service that takes no new connections fails. An output never quotes the
 * service, and is the same for the same finding: a check is no way to read what only the checker can reach.
 */
public final class CheckEngine implements AutoCloseable {
    /** Each holds a socket. Further probes wait, one for each check, and their time-out begins when they do. */
    public static final int MAX_UNDER_WAY = 2_048;

    private final EventLoopGroup loops;
    private final Lookups lookups;
    private final Dialler dialler;
    private final Timetable timetable;

    /** Makes an engine whose threads are daemons, and have names that begin with {@code name}. */
    public CheckEngine(String name, AddressRule rule) {
        this(name, rule, MAX_UNDER_WAY);
    }

    /** The same for a process that can spare only so many sockets. */
    @SuppressWarnings("deprecation") // a node that is embedded in Spring Boot 3 runs on its Netty 4.1
    public CheckEngine(String name, AddressRule rule, int maxUnderWay) {
        // Timers share the thread of the connections, so whatever holds up an answer makes its time-out late too.
        loops = new NioEventLoopGroup(1, new DefaultThreadFactory(name, true));
        lookups = new Lookups(new DefaultThreadFactory(name + "-names", true), InetAddress::getAllByName);
        dialler = new Dialler(loops, lookups, rule);
        timetable = new Timetable(loops.next(), System::nanoTime, new SplittableRandom(), maxUnderWay);
    }

    /** Passes when the port takes a connection. Sends nothing, not even a handshake of TLS. */
    public Prober tcp(Target target) {
        return dialler.prober(target, (channel, finding) -> finding.complete(Finding.passing("connected")));
    }

    /** Sends an HTTP/1.1 request. The address rule applies to the target of each redirect. */
    public Prober http(Target target, HttpQuestion question) {
        return dialler.prober(target, HttpProbe.talk(new HttpHop(target, question, 0), dialler.redirects()));
    }

    /** Passes when {@code grpc.health.v1.Health} says that the service is serving; an empty name means the whole server. */
    public Prober grpc(Target target, String service) {
        return grpc(target, service, Map.of());
    }

    /** The same with metadata; {@code Host} replaces the authority. */
    public Prober grpc(Target target, String service, Map<String, String> headers) {
        return dialler.prober(
                target, (channel, finding) -> new GrpcProbe(service, headers, finding).ask(channel, target));
    }

    /**
     * Probes until the check is closed: first at once, or within an interval when many checks start together.
     *
     * @param initial the status until enough probes in a row say otherwise
     * @param listener gets <b>every</b> finding that is the status of the check, changed or not; a finding below its threshold is
     *     not told. Called on the thread of all checks, so it never blocks.
     */
    public RunningCheck start(Prober prober, Schedule schedule, Health initial, Consumer<Finding> listener) {
        return RunningCheck.start(timetable, prober, schedule, initial, listener);
    }

    /**
     * Probes once. Fails only if there was no room to try. Cancel it to give up.
     *
     * @param last what was found before, if known: a probe that is likely to hang lets others go first
     */
    public CompletableFuture<Finding> once(Prober prober, Duration timeout, @Nullable Finding last) {
        return timetable.probe(prober, timeout, last);
    }

    /** Ends all checks and cancels their probes, without waiting for that. */
    @Override
    public void close() {
        timetable.close();
        lookups.close();
        var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}

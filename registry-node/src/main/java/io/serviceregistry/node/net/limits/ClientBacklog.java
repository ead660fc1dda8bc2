package io.serviceregistry.node.net.limits;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/**
 * Holds the {@link HandshakePacer} of each event loop of the client ports, and detects that the node is behind with its clients. Thread-safe.
 */
public final class ClientBacklog {

    /** The interval at which {@link #tick} must be called. */
    public static final Duration TICK = Duration.ofMillis(500);

    /** The number of ticks for which work must have waited. Counting ticks ignores a pause of the whole process. */
    static final int BEHIND_TICKS = 3;

    /** An ordinary start opens the ports sooner after the election, and the grace period of a new leader lasts longer. */
    private static final int CLOSED_PORTS_TICKS = 6;

    private final ConcurrentMap<ScheduledExecutorService, HandshakePacer> pacers = new ConcurrentHashMap<>();

    private final List<Executor> pools = new CopyOnWriteArrayList<>();
    private final Clock clock;
    private volatile BooleanSupplier starting = () -> false;
    private volatile BooleanSupplier blocksRenewals = () -> false;
    private volatile boolean behind;

    // Confined to the thread that calls tick.
    private CompletableFuture<?> probe = CompletableFuture.completedFuture(true);
    private int probeTicks;
    private int closedPortsTicks;

    public ClientBacklog(Clock clock) {
        this.clock = clock;
    }

    /**
     * Connects the backlog to its node.
     *
     * @param callPools the pools whose queues delay client calls
     * @param isStarting returns true while the node can serve no request yet
     */
    public void attach(List<Executor> callPools, BooleanSupplier isStarting) {
        pools.addAll(callPools);
        starting = isStarting;
    }

    /**
     * Counts the clients that cannot connect yet, which wait in no queue of this node.
     *
     * @param blocksRenewals returns true while leases may depend on client ports that the node has not opened
     */
    public void countClosedPorts(BooleanSupplier blocksRenewals) {
        this.blocksRenewals = blocksRenewals;
    }

    /** Adds a pool through which the calls of an optional protocol pass. */
    public void addPool(Executor pool) {
        pools.add(pool);
    }

    public HandshakePacer pacerOf(ScheduledExecutorService eventLoop) {
        return pacers.computeIfAbsent(eventLoop, loop -> new HandshakePacer(loop, this, clock));
    }

    /** Measures the backlog. Must be called by one thread. */
    public void tick() {
        if (probe.isDone()) {
            probeTicks = 0;
            // A call passes through an event loop and several pools, so their delays add up.
            probe = drain(pacers.keySet());
            for (Executor pool : pools) {
                probe = probe.thenRunAsync(() -> {}, pool);
            }
        } else {
            probeTicks++;
        }
        long waitedTicks = probeTicks;
        for (HandshakePacer pacer : pacers.values()) {
            waitedTicks = Math.max(waitedTicks, pacer.tick());
        }
        closedPortsTicks = blocksRenewals.getAsBoolean() ? closedPortsTicks + 1 : 0;
        behind = waitedTicks >= BEHIND_TICKS || closedPortsTicks >= CLOSED_PORTS_TICKS;
    }

    /** Returns true if a new connection, or a task of an event loop or pool, has been waiting for over a second, or if the ports are late. */
    public boolean isBehind() {
        return behind;
    }

    /** Returns the number of connections that wait for their handshake. */
    public int queuedHandshakes() {
        return pacers.values().stream().mapToInt(HandshakePacer::queued).sum();
    }

    boolean isStarting() {
        return starting.getAsBoolean();
    }

    /** Returns a future that completes when the pools have started all tasks that are queued now. */
    CompletableFuture<?> drainPools() {
        return drain(pools);
    }

    /** An executor that has been shut down fails its future, instead of throwing. */
    private static CompletableFuture<?> drain(Collection<? extends Executor> executors) {
        return CompletableFuture.allOf(executors.stream()
                .map(executor -> CompletableFuture.completedFuture(true).thenRunAsync(() -> {}, executor))
                .toArray(CompletableFuture<?>[]::new));
    }
}

package io.serviceregistry.node.net.limits;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Starts the handshakes of one event loop only as fast as the node finishes its other work. It starts a few in each round, and a round ends
 * when the call pools and the event loop have processed their queues. So established connections come first, and no rate needs tuning.
 *
 * <p>It alternates between the oldest and the newest waiting connection. The oldest cannot starve, and the newest has a caller that has not
 * given up yet, such as a health probe. Confined to the event loop, except for {@link #tick} and {@link #queued}.
 */
public final class HandshakePacer {

    /** Large enough that the first calls of these connections share log entries and watch messages. */
    static final int MAX_PER_ROUND = 16;

    static final int MAX_PER_SLOW_ROUND = 4;

    /** Maximum duration of a round, so that a stuck pool does not close the ports. */
    static final Duration MAX_ROUND = Duration.ofMillis(500);

    /**
     * The time in handshakes after which a round starts no more. A cold node that is short of CPU takes seconds for a full round, during
     * which the event loop reads no renewal.
     */
    static final Duration MAX_HANDSHAKE_TIME_PER_ROUND = Duration.ofMillis(200);

    private final ScheduledExecutorService eventLoop;
    private final ClientBacklog backlog;
    private final Clock clock;
    private final NavigableMap<Long, Handshake> queue = new TreeMap<>();
    private final AtomicLong ticks = new AtomicLong();
    private volatile long oldestTick = Long.MAX_VALUE;
    private volatile int queued;
    private long arrivals;
    private int startedInRound;
    private long handshakeNanosInRound;
    private boolean roundFull;
    private boolean takeOldest;
    private boolean slowStart;

    private record Handshake(Runnable start, long arrivalTick) {}

    HandshakePacer(ScheduledExecutorService eventLoop, ClientBacklog backlog, Clock clock) {
        this.eventLoop = eventLoop;
        this.backlog = backlog;
        this.clock = clock;
    }

    /**
     * Makes each round smaller, and last {@link #MAX_ROUND} while the node starts: it could only reject the calls, and their retries would delay its
     * start. Not for the event loops that serve liveness probes.
     */
    public void enableSlowStart() {
        slowStart = true;
    }

    /** Runs a handshake now or in a later round. Returns an action that cancels it. */
    public Runnable submit(Runnable handshake) {
        long arrival = arrivals++;
        queue.put(arrival, new Handshake(handshake, ticks.get()));
        startQueued();
        return () -> {
            queue.remove(arrival);
            publishQueue();
        };
    }

    /** Returns the number of calls, including this one, since the oldest waiting connection arrived, or 0 if none waits. */
    long tick() {
        return Math.max(0, ticks.incrementAndGet() - oldestTick);
    }

    int queued() {
        return queued;
    }

    private void startQueued() {
        while (!roundFull && !queue.isEmpty()) {
            takeOldest = !takeOldest;
            Handshake handshake = (takeOldest ? queue.pollFirstEntry() : queue.pollLastEntry()).getValue();
            publishQueue();
            long startNanos = clock.monotonicNanos();
            handshake.start().run();
            handshakeNanosInRound += clock.monotonicNanos() - startNanos;
            if (++startedInRound >= (isSlow() ? MAX_PER_SLOW_ROUND : MAX_PER_ROUND)
                    || handshakeNanosInRound >= MAX_HANDSHAKE_TIME_PER_ROUND.toNanos()) {
                roundFull = true;
                scheduleNextRound();
            }
        }
        publishQueue();
    }

    private void scheduleNextRound() {
        Future<?> timeout = eventLoop.schedule(this::startRound, MAX_ROUND.toNanos(), TimeUnit.NANOSECONDS);
        if (!isSlow()) {
            var unused = backlog.drainPools()
                    .thenRunAsync(
                            () -> {
                                if (timeout.cancel(false)) {
                                    // A task that the event loop schedules itself runs only after it has polled its
                                    // sockets.
                                    var next = eventLoop.schedule(this::startRound, 0, TimeUnit.NANOSECONDS);
                                }
                            },
                            eventLoop);
        }
    }

    private boolean isSlow() {
        return slowStart && backlog.isStarting();
    }

    private void startRound() {
        startedInRound = 0;
        handshakeNanosInRound = 0;
        roundFull = false;
        startQueued();
    }

    private void publishQueue() {
        queued = queue.size();
        oldestTick =
                queue.isEmpty() ? Long.MAX_VALUE : queue.firstEntry().getValue().arrivalTick();
    }
}

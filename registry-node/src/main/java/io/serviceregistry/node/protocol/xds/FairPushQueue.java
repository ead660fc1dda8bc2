package io.serviceregistry.node.protocol.xds;

import io.serviceregistry.node.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs pushes within a rate limit in bytes. Each push belongs to a flow, such as one service, and busy flows get equal shares of the bytes
 * (start-time fair queuing). So a large service with many clients hardly delays the drain of a small one. Confined to the given thread.
 */
final class FairPushQueue {
    /** The time whose bytes may be sent at once after an idle period. By default that is 5 MB, or 100 instances to 1,000 clients. */
    static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The cost of reading one item, which is about the size of an encoded instance. */
    private static final int READ_BYTES = 32;

    /** Maximum number of pushes in one task, after which the thread handles requests. */
    private static final int MAX_PUSHES_PER_TASK = 64;

    /** Maximum number of flows in which one push waits. Bounds the queue, however often a client changes its names. */
    private static final int MAX_FLOWS_PER_PUSH = 8;

    /** Sends one response. It is built only when its turn comes, so a push that waits retains no data. */
    interface Push {
        /** Sends the response if there still is one, without throwing. */
        void run();
    }

    private static final class Flow {
        final Object key;
        final Set<Push> waiting = new LinkedHashSet<>();

        /** The flow's position in the order of service: that of the queue when it became busy, plus its bytes since then. */
        long position;

        Flow(Object key, long position) {
            this.key = key;
            this.position = position;
        }
    }

    private final double nanosPerByte;
    private final Clock clock;
    private final ScheduledExecutorService thread;
    private final Map<Object, Flow> flows = new HashMap<>();
    private final Map<Push, List<Flow>> flowsByPush = new HashMap<>();
    private final Queue<Flow> order = new PriorityQueue<>(Comparator.comparingLong(flow -> flow.position));

    /** The position of the flow that was served last. */
    private long position;

    private long chargedBytes;
    private long availableAtNanos;
    private boolean scheduled;
    private volatile int size;

    FairPushQueue(long bytesPerSecond, Clock clock, ScheduledExecutorService thread) {
        this.nanosPerByte = (double) TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
        this.clock = clock;
        this.thread = thread;
        this.availableAtNanos = clock.monotonicNanos() - BURST_NANOS;
    }

    /** Queues a push. One that waits in several flows runs once, at its first turn in any of them. */
    void add(Object key, Push push) {
        List<Flow> joined = flowsByPush.computeIfAbsent(push, first -> new ArrayList<>(1));
        size = flowsByPush.size();
        if (joined.size() == MAX_FLOWS_PER_PUSH) {
            return;
        }
        Flow flow = flows.get(key);
        if (flow == null) {
            flow = new Flow(key, position);
            flows.put(key, flow);
            order.add(flow);
        }
        if (flow.waiting.add(push)) {
            joined.add(flow);
        }
        if (!scheduled) {
            scheduled = true;
            thread.execute(this::drain);
        }
    }

    /** Removes a push, if it is waiting. */
    void remove(Push push) {
        List<Flow> joined = flowsByPush.remove(push);
        if (joined != null) {
            joined.forEach(flow -> flow.waiting.remove(push));
            size = flowsByPush.size();
        }
    }

    /** Counts bytes that the running push has sent. A large push delays the following ones. */
    void charge(long bytes) {
        chargedBytes += bytes;
    }

    /** Counts the instances, services or names that the running push has read. Otherwise small responses could keep the thread busy. */
    void chargeReads(int count) {
        charge((long) READ_BYTES * count);
    }

    /** Returns the number of waiting pushes. May be called from any thread. */
    int size() {
        return size;
    }

    private void drain() {
        for (int i = 0; i < MAX_PUSHES_PER_TASK && !order.isEmpty() && waitNanos() <= 0; i++) {
            serve(order.remove());
        }
        scheduled = !order.isEmpty();
        if (scheduled) {
            var unused = thread.schedule(this::drain, Math.max(0, waitNanos()), TimeUnit.NANOSECONDS);
        }
    }

    private long waitNanos() {
        return availableAtNanos - clock.monotonicNanos();
    }

    /** Runs the first push of a flow. An emptied flow stays queued until its next turn, so that it cannot reset its position. */
    private void serve(Flow flow) {
        position = flow.position;
        if (flow.waiting.isEmpty()) {
            flows.remove(flow.key);
            return;
        }
        Push push = flow.waiting.iterator().next();
        remove(push);
        push.run();
        flow.position += 1 + chargedBytes;
        order.add(flow);
        availableAtNanos += Math.max(0, -waitNanos() - BURST_NANOS) + (long) Math.ceil(chargedBytes * nanosPerByte);
        chargedBytes = 0;
    }
}

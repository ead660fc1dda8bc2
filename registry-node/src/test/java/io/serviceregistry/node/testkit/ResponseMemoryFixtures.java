package io.serviceregistry.node.testkit;

import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.time.Clock;

/** Creates and fills response memory pools for tests. Waiting calls resume on the thread that frees their memory. */
public final class ResponseMemoryFixtures {
    private ResponseMemoryFixtures() {}

    public static ResponseMemoryPool of(long bytes, Clock clock) {
        return new ResponseMemoryPool(bytes, 1L << 30, Runnable::run, clock);
    }

    public static ResponseMemoryPool ample() {
        return of(64 << 20, new ManualClock());
    }

    /** Exhausts the memory for large responses, including any overdraft, with a response that is never sent. */
    public static MemoryReservation fillLarge(ResponseMemoryPool budget) {
        MemoryReservation others = budget.open("others", () -> {});
        others.tryReserve(1 << 30, () -> {});
        return others;
    }

    /** Exhausts the memory for the messages of streaming responses. */
    public static MemoryReservation fillStreams(ResponseMemoryPool budget) {
        MemoryReservation others = budget.open("others", () -> {});
        others.tryReservePart(1 << 30, () -> {});
        return others;
    }
}

package io.serviceregistry.node.testkit;

import io.serviceregistry.node.connection.Reservation;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.time.Clock;

/** Creates and fills response memory pools for tests. Waiting calls resume on the thread that frees their memory. */
public final class ResponseBudgets {
    private ResponseBudgets() {}

    public static ResponseBudget of(long bytes, Clock clock) {
        return new ResponseBudget(bytes, 1L << 30, Runnable::run, clock);
    }

    public static ResponseBudget ample() {
        return of(64 << 20, new ManualClock());
    }

    /** Exhausts the memory for large responses, including any overdraft, with a response that is never sent. */
    public static Reservation fillLarge(ResponseBudget budget) {
        Reservation others = budget.open("others", () -> {});
        others.tryReserve(1 << 30, () -> {});
        return others;
    }

    /** Exhausts the memory for the messages of streaming responses. */
    public static Reservation fillStreams(ResponseBudget budget) {
        Reservation others = budget.open("others", () -> {});
        others.tryReservePart(1 << 30, () -> {});
        return others;
    }
}

package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.Warmup;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An instance that is eligible for the next call, with its number of in-flight calls. Only the calls of one {@link Balancer} are counted,
 * not those of other processes.
 *
 * <p>Each new snapshot creates new candidates, but candidates of the same registration share one counter.
 *
 * <p>This class is thread-safe.
 */
public final class Candidate {

    private final Instance instance;
    private final AtomicInteger inFlight;
    private final int warmupPercent;

    Candidate(Instance instance, AtomicInteger inFlight) {
        this.instance = Objects.requireNonNull(instance, "instance");
        this.inFlight = inFlight;
        this.warmupPercent = instance.warmupPercent();
    }

    /**
     * Returns a candidate with the given number of in-flight calls, for testing a {@link PickPolicy}.
     *
     * @throws IllegalArgumentException if {@code outstanding} is negative
     */
    public static Candidate of(Instance instance, int outstanding) {
        if (outstanding < 0) {
            throw new IllegalArgumentException("outstanding: " + outstanding + " (expected: >= 0)");
        }
        return new Candidate(instance, new AtomicInteger(outstanding));
    }

    /** Returns the service instance that this candidate represents. */
    public Instance instance() {
        return instance;
    }

    /** Returns the load balancing weight of the instance, reduced during its warm-up. It is always positive. */
    public int weight() {
        return (int) Math.max(1, exactWeight() / Warmup.FULL_PERCENT);
    }

    /** Returns the weight in hundredths, so that a warm-up also reduces a weight of 1. */
    long exactWeight() {
        return (long) instance.spec().weight() * warmupPercent;
    }

    /** Returns the number of in-flight calls to the instance. */
    public int outstanding() {
        return inFlight.get();
    }

    void onCallStarted() {
        inFlight.incrementAndGet();
    }

    /** Decrements the number of in-flight calls. Must be called once for each started call. */
    void onCallFinished() {
        inFlight.decrementAndGet();
    }

    /** Returns the instance key, the weight and the number of in-flight calls, for logs. */
    @Override
    public String toString() {
        return "Candidate[" + instance.key() + ", weight=" + weight() + ", outstanding=" + outstanding() + ']';
    }
}

package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * A load balancer stage that temporarily ejects instances whose calls fail. The registry sees only an instance's heartbeats, whereas the
 * caller sees whether it responds. This is passive outlier detection by consecutive failures, as in Envoy and gRPC (proposal A50).
 *
 * <p>After the configured number of consecutive failures, an instance is ejected for a time and then returns on probation. A balancer
 * then sends it one trial call: a failure ejects it for twice as long, and a success clears its history. A
 * success also counts if its call started before the ejection. A new registration of the instance starts without history.
 *
 * <p>At most {@link OutlierLimits#maxShare} of the instances are ejected, and never all, because the caller itself is probably at fault if
 * everything fails. If more qualify, those whose ejection ends last are excluded.
 *
 * <p>State is kept only for registrations that have failed since their last success. It is dropped once the instance is absent from the
 * input and its ejection has ended, so each balancer needs its own {@code OutlierEjection}.
 *
 * <p>This class is thread-safe. While no call fails, it takes no lock and does not read the clock.
 */
public final class OutlierEjection implements Stage, CallListener {

    /** The {@link Selection#verdict} if no instance is ejected. */
    public static final String NONE_EJECTED = "none ejected";

    /** The {@link Selection#verdict} if at least one instance is ejected. */
    public static final String EJECTED = "ejected";

    private static final long CANCELLATION_BURST_NANOS = 100_000_000;

    private final OutlierLimits limits;
    private final LongSupplier nanoTime;

    private final Map<RegistrationId, EjectionState> states = new ConcurrentHashMap<>(); // modified only under the lock
    private volatile List<Instance> ejected = List.of();
    private final AtomicLong epoch = new AtomicLong();
    private volatile boolean anyEjected;
    private volatile long nextReturnNanos; // valid only while an instance is ejected
    private boolean anyCancelled;
    private long lastCancelledNanos;

    /** Creates an outlier ejection stage with the given limits and monotonic nanosecond clock, such as {@code System::nanoTime}. */
    public OutlierEjection(OutlierLimits limits, LongSupplier nanoTime) {
        this.limits = limits;
        this.nanoTime = nanoTime;
    }

    /** Returns a new outlier ejection stage with {@link OutlierLimits#DEFAULT} and the system clock. */
    public static OutlierEjection defaults() {
        return of(OutlierLimits.DEFAULT);
    }

    /** Returns a new outlier ejection stage with the given limits and the system clock. */
    public static OutlierEjection of(OutlierLimits limits) {
        return new OutlierEjection(limits, System::nanoTime);
    }

    /** Returns the instances that the most recent selection ejected. */
    public List<Instance> ejected() {
        return ejected;
    }

    @Override
    public void succeeded(Instance instance) {
        RegistrationId id = states.isEmpty() ? null : RegistrationId.of(instance);
        if (id == null || !states.containsKey(id)) {
            return;
        }
        synchronized (this) {
            EjectionState before = states.remove(id);
            if (before != null && before.isEjected(nanoTime.getAsLong())) {
                epoch.incrementAndGet();
            }
        }
    }

    @Override
    public synchronized void failed(Instance instance) {
        long now = nanoTime.getAsLong();
        RegistrationId id = RegistrationId.of(instance);
        EjectionState before = states.getOrDefault(id, EjectionState.CLEAN);
        EjectionState after = before.afterFailure(now, limits);
        states.put(id, after);
        if (after.ejections() > before.ejections()) {
            advanceEpoch(now);
        }
    }

    /** Returns whether a cancellation counts as a failure. A burst counts once, because one event may cancel the calls to all instances. */
    public synchronized boolean countCancellation() {
        long now = nanoTime.getAsLong();
        if (anyCancelled && now - lastCancelledNanos < CANCELLATION_BURST_NANOS) {
            return false;
        }
        anyCancelled = true;
        lastCancelledNanos = now;
        return true;
    }

    @Override
    public synchronized Selection select(List<Instance> instances) {
        long now = nanoTime.getAsLong();
        prune(instances, now);
        Comparator<Instance> lastToReturn =
                Comparator.comparingLong(instance -> now - stateOf(instance).untilNanos());
        List<Instance> out = instances.stream()
                .filter(instance -> stateOf(instance).isEjected(now))
                .sorted(lastToReturn)
                .toList();
        ejected = out.subList(0, Math.min(out.size(), limits.maxEjected(instances.size())));
        if (ejected.isEmpty()) {
            return new Selection(instances, NONE_EJECTED, out.size() + " of " + instances.size() + " failing");
        }
        Set<RegistrationId> gone = ejected.stream().map(RegistrationId::of).collect(Collectors.toSet());
        return new Selection(
                instances.stream()
                        .filter(instance -> !gone.contains(RegistrationId.of(instance)))
                        .toList(),
                EJECTED,
                ejected.size() + " of " + out.size() + " failing, " + instances.size() + " in total");
    }

    /** Returns the current epoch, after advancing it if an ejection has ended. */
    @Override
    public long epoch() {
        if (isEjectionEnding()) {
            synchronized (this) {
                if (isEjectionEnding()) { // rechecked under the lock
                    advanceEpoch(nanoTime.getAsLong());
                }
            }
        }
        return epoch.get();
    }

    /** Keeps further calls away from an instance on probation, so that one that still hangs costs a single timeout. */
    void onChosen(Instance instance) {
        if (states.isEmpty() || stateOf(instance).ejections() == 0) {
            return;
        }
        synchronized (this) {
            long now = nanoTime.getAsLong();
            EjectionState state = stateOf(instance);
            if (state.ejections() > 0 && !state.isEjected(now)) {
                states.put(RegistrationId.of(instance), state.afterTrialStart(now, limits));
                advanceEpoch(now);
            }
        }
    }

    /** Returns the number of registrations that have a failure history. */
    int trackedCount() {
        return states.size();
    }

    private boolean isEjectionEnding() {
        return anyEjected && nanoTime.getAsLong() - nextReturnNanos >= 0;
    }

    /** Advances the epoch because the set of ejected instances has changed, and computes when the next ejection ends. */
    private void advanceEpoch(long nowNanos) {
        long untilReturn = Long.MAX_VALUE;
        for (EjectionState state : states.values()) {
            if (state.isEjected(nowNanos)) {
                untilReturn = Math.min(untilReturn, state.untilNanos() - nowNanos);
            }
        }
        nextReturnNanos = nowNanos + untilReturn;
        anyEjected = untilReturn < Long.MAX_VALUE;
        epoch.incrementAndGet();
    }

    private void prune(List<Instance> instances, long nowNanos) {
        if (states.isEmpty()) {
            return;
        }
        Set<RegistrationId> present = instances.stream().map(RegistrationId::of).collect(Collectors.toSet());
        states.entrySet()
                .removeIf(entry ->
                        !present.contains(entry.getKey()) && !entry.getValue().isEjected(nowNanos));
    }

    private EjectionState stateOf(Instance instance) {
        return states.getOrDefault(RegistrationId.of(instance), EjectionState.CLEAN);
    }
}

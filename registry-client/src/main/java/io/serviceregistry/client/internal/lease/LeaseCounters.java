package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.ClientStats;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RenewalStatus;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the renewal results and registration outcomes of one client, including registrations that have terminated.
 *
 * <p>Updated on the scheduler's thread, and readable from any thread.
 */
public final class LeaseCounters {

    private final AtomicInteger active = new AtomicInteger();
    private final LongAdder sent = new LongAdder();
    private final LongAdder renewed = new LongAdder();
    private final LongAdder recovered = new LongAdder();
    private final LongAdder replaced = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder unanswered = new LongAdder();
    private final LongAdder rejected = new LongAdder();
    private final LongAdder closed = new LongAdder();
    private final LongAdder lost = new LongAdder();
    private final LongAdder reRegistered = new LongAdder();

    void addActive(int leases) {
        active.addAndGet(leases);
    }

    void sent(int renewals) {
        sent.add(renewals);
    }

    void recordResult(RenewalStatus status) {
        LongAdder counter = switch (status) {
            case RENEWED -> renewed;
            case RECOVERED -> recovered;
            case REPLACED -> replaced;
            case UNKNOWN -> unknown;
            case DENIED, UNRECOGNIZED -> refused; // a status of a newer schema counts as not renewed
        };
        counter.increment();
    }

    void refused(int renewals) {
        refused.add(renewals);
    }

    void unanswered(int renewals) {
        unanswered.add(renewals);
    }

    void recordTermination(RegistrationState last) {
        if (last instanceof RegistrationState.Rejected) {
            rejected.increment();
        } else {
            closed.increment();
        }
    }

    /** Counts a lease that the registry no longer has. */
    void lost() {
        lost.increment();
    }

    void reRegistered() {
        reRegistered.increment();
    }

    public ClientStats.Leases leases() {
        return new ClientStats.Leases(
                active.get(),
                sent.sum(),
                renewed.sum(),
                recovered.sum(),
                replaced.sum(),
                unknown.sum(),
                refused.sum(),
                unanswered.sum());
    }

    /** Returns the registration counts, combined with the given numbers of open registrations. */
    public ClientStats.Registrations registrations(long registering, long registered, long unreachable, long fenced) {
        return new ClientStats.Registrations(
                registering,
                registered,
                unreachable,
                fenced,
                rejected.sum(),
                closed.sum(),
                lost.sum(),
                reRegistered.sum());
    }
}

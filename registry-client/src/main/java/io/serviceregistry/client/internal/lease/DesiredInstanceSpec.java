package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The desired spec of an instance, the spec that the registry last acknowledged, and the futures that wait for the two to match.
 *
 * <p>Changes set absolute values, so several can be merged into one update, and a registration includes them all.
 *
 * <p>Confined to the scheduler's thread, except for {@link #current}.
 */
final class DesiredInstanceSpec {

    private final Executor executor;
    private final List<Waiter> waiters = new ArrayList<>();
    private volatile InstanceSpec desired;
    private long version;
    private @Nullable InstanceSpec acknowledged;

    /** The fields sent since the last acknowledgement. An update that failed may still have been applied, so their values are unknown. */
    private final Set<UpdatableField> sent = EnumSet.noneOf(UpdatableField.class);

    /** The fields that the application has set since the last update. Each is sent, because another client may have changed it. */
    private final Set<UpdatableField> assigned = EnumSet.noneOf(UpdatableField.class);

    private record Waiter(long version, CompletableFuture<Void> future) {}

    /** Completes futures on {@code executor}, because they run arbitrary application callbacks. */
    DesiredInstanceSpec(InstanceSpec initial, Executor executor) {
        this.desired = initial;
        this.executor = executor;
    }

    InstanceSpec current() {
        return desired;
    }

    /** Returns a counter that is incremented by every change. */
    long version() {
        return version;
    }

    /** Sets the desired spec. The future completes once the registry has acknowledged this spec or a later one. */
    void change(InstanceSpec wanted, List<UpdatableField> fields, CompletableFuture<Void> future) {
        assigned.addAll(fields);
        desired = wanted;
        version++;
        waiters.add(new Waiter(version, future));
    }

    /** Records that the registry has acknowledged the given spec version, and completes the futures that wait for it. */
    void acknowledged(InstanceSpec spec, long ackedVersion) {
        acknowledged = spec;
        sent.clear();
        if (ackedVersion == version) {
            assigned.clear();
        }
        for (Iterator<Waiter> all = waiters.iterator(); all.hasNext(); ) {
            Waiter waiter = all.next();
            if (waiter.version <= ackedVersion) {
                // before remove(): the waiter must stay if this throws
                executor.execute(() -> waiter.future.complete(null));
                all.remove();
            }
        }
    }

    /** Reverts to the last acknowledged spec and fails all waiters, after the registry has permanently rejected the latest spec. */
    void revert(Throwable cause) {
        if (acknowledged != null) {
            desired = acknowledged;
        }
        failWaiters(cause);
    }

    void failWaiters(Throwable cause) {
        List.copyOf(waiters).forEach(waiter -> executor.execute(() -> waiter.future.completeExceptionally(cause)));
        waiters.clear();
    }

    /**
     * Returns the update to send next, if any. It has only the fields that were set or sent since the last acknowledgement, which
     * preserves other clients' changes.
     */
    Optional<InstanceUpdate> nextUpdate(long leaseId) {
        InstanceSpec before = acknowledged;
        InstanceSpec now = desired;
        sent.addAll(assigned);
        assigned.clear();
        if (before == null || (before.equals(now) && sent.isEmpty())) {
            return Optional.empty();
        }
        InstanceUpdate update = InstanceUpdate.of(now.key(), leaseId);
        if (include(UpdatableField.STATUS, before.status() != now.status())) {
            update = update.withStatus(now.status());
        }
        if (include(UpdatableField.METADATA, !before.metadata().equals(now.metadata()))) {
            update = update.withMetadata(now.metadata());
        }
        if (include(UpdatableField.CHECKS, !before.checks().equals(now.checks()))) {
            update = update.withChecks(now.checks());
        }
        if (include(UpdatableField.WEIGHT, before.weight() != now.weight())) {
            update = update.withWeight(now.weight());
        }
        return Optional.of(update);
    }

    private boolean include(UpdatableField field, boolean changed) {
        if (changed) {
            sent.add(field);
        }
        return sent.contains(field);
    }
}

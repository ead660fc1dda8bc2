package io.serviceregistry.client.testkit;

import io.serviceregistry.client.internal.lease.RenewalListener;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A renewal listener that only records its callbacks. Confined to the thread that drives the scheduler. */
public final class RecordingRenewalListener implements RenewalListener {
    /** The lease id of each successful renewal, in order. */
    public final List<Long> renewed = new ArrayList<>();

    public final Set<Long> recovered = new HashSet<>();
    public final List<Long> replaced = new ArrayList<>();
    public final List<Long> unknown = new ArrayList<>();
    public final Map<Long, Long> renewedAt = new HashMap<>();
    public int renewals;
    public int unreachableCount;

    private final ManualScheduler scheduler;

    public RecordingRenewalListener(ManualScheduler scheduler) {
        this.scheduler = scheduler;
    }

    public long renewedAt(long leaseId) {
        return renewedAt.getOrDefault(leaseId, Long.MIN_VALUE);
    }

    @Override
    public void onRenewed(long leaseId, boolean wasLapsed) {
        renewals++;
        renewed.add(leaseId);
        renewedAt.put(leaseId, scheduler.nowNanos());
        if (wasLapsed) {
            recovered.add(leaseId);
        }
    }

    @Override
    public void onUnreachable(long leaseId, long lastRenewedNanos) {
        unreachableCount++;
    }

    @Override
    public void onReplaced(long leaseId) {
        replaced.add(leaseId);
    }

    @Override
    public void onLeaseUnknown(long leaseId) {
        unknown.add(leaseId);
    }
}

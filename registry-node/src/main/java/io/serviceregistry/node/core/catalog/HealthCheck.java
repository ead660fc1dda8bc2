package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A named health check of an instance, with its latest result.
 *
 * @param probe the probe that the cluster runs, or null if the registrant reports the results
 * @param removeAfterMillis how long the check may be critical before the instance is removed, or {@link #NEVER_REMOVE}
 * @param sinceMillis the registry time of the last status change, set by apply; {@link #NO_TIMESTAMP} in commands, and if the change happened
 *     below {@link FeatureLevel#PROBES}
 */
public record HealthCheck(
        String name,
        CheckStatus status,
        String output,
        @Nullable ProbeSpec probe,
        long removeAfterMillis,
        long sinceMillis)
        implements Fingerprint.Part {
    public static final long NEVER_REMOVE = 0;
    public static final long NO_TIMESTAMP = 0;

    /** Time allowed for a client to find a new leader and report a result: twice the usual heartbeat interval of other protocols. */
    private static final long TIME_TO_REPORT_MILLIS = 60_000;

    /** How long after the removal delay a grace period still counts. Otherwise repeated elections would keep a dead instance forever. */
    private static final long MAX_GRACE_MILLIS = 600_000;

    /** Creates a check that has no probe and never removes its instance. */
    public HealthCheck(String name, CheckStatus status, String output) {
        this(name, status, output, null, NEVER_REMOVE, NO_TIMESTAMP);
    }

    /** Returns a copy with a new result. The timestamp changes only if the status does. */
    public HealthCheck withResult(CheckStatus newStatus, String newOutput, long nowMillis) {
        return new HealthCheck(
                name, newStatus, newOutput, probe, removeAfterMillis, newStatus == status ? sinceMillis : nowMillis);
    }

    /** Returns a copy with the given time of the last status change. */
    public HealthCheck withSince(long timeMillis) {
        return new HealthCheck(name, status, output, probe, removeAfterMillis, timeMillis);
    }

    public HealthCheck withProbe(ProbeSpec other) {
        return new HealthCheck(name, status, output, other, removeAfterMillis, sinceMillis);
    }

    /** Returns the checks with a change applied to each of their probes. */
    public static List<HealthCheck> mapProbes(List<HealthCheck> checks, UnaryOperator<ProbeSpec> change) {
        return checks.stream()
                .map(check -> check.probe == null ? check : check.withProbe(change.apply(check.probe)))
                .toList();
    }

    /** Returns the feature level that a command with these checks requires. */
    public static int requiredLevel(List<HealthCheck> checks) {
        int level = FeatureLevel.FIRST;
        for (HealthCheck check : checks) {
            if (!check.isBasic()) {
                level = Math.max(level, check.probe == null ? FeatureLevel.PROBES : check.probe.requiredLevel());
            }
        }
        return level;
    }

    /** Returns true if the given probe equals this check's probe, with or without its header values redacted. Ignores their confinement. */
    public boolean hasProbe(ProbeSpec other) {
        if (probe == null) {
            return false;
        }
        ProbeSpec comparable = other.withConfinement(probe.confinedTo());
        return probe.equals(comparable) || probe.withoutSecrets().equals(comparable);
    }

    /** Returns true if the check is critical and will remove its instance unless it recovers. */
    public boolean isPendingRemoval() {
        return status == CheckStatus.CRITICAL && removeAfterMillis != NEVER_REMOVE;
    }

    /**
     * Returns the registry time at which this critical check removes its instance. Re-registering restarts the delay. No result can be
     * logged while there is no leader, so the check also gets enough time to pass after a new leader's grace period.
     */
    long removalTimeMillis(long registeredAtMillis, long graceUntilMillis, int featureLevel) {
        long fromMillis = Math.max(sinceMillis, registeredAtMillis);
        long timeToPass = probe == null ? Math.min(removeAfterMillis, TIME_TO_REPORT_MILLIS) : probe.timeToPassMillis();
        long dueMillis = fromMillis + removeAfterMillis;
        long graceEndMillis = featureLevel >= FeatureLevel.BOUNDED_CRITICAL_GRACE
                ? Math.min(graceUntilMillis, dueMillis + MAX_GRACE_MILLIS)
                : graceUntilMillis;
        return Math.max(dueMillis, Math.max(fromMillis, graceEndMillis) + timeToPass);
    }

    /** Returns true if the check uses none of the fields added in {@link FeatureLevel#PROBES}. */
    public boolean isBasic() {
        return probe == null && removeAfterMillis == NEVER_REMOVE && sinceMillis == NO_TIMESTAMP;
    }

    /** Returns the estimated heap of this check, with its entries in the indexes of checks. */
    long heapBytes() {
        return 128 + HeapSize.of(name) + HeapSize.of(output) + (probe == null ? 0 : probe.heapBytes());
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(name).add(status.number()).add(output);
        if (!isBasic()) {
            // The -1 marker is unambiguous: a check without these fields is followed by a length or a TTL, never by a
            // negative value.
            fingerprint.add(-1).add(removeAfterMillis).add(sinceMillis).add(probe != null);
        }
        if (probe != null) {
            fingerprint.add(probe);
        }
    }
}

package io.serviceregistry.node.core.model;

import org.jspecify.annotations.Nullable;

/**
 * A named check of an instance and what it last said.
 *
 * @param probe how the cluster runs it; null when the owner does
 * @param removeAfterMillis the instance is removed once the check has been critical so long; or {@link #NEVER_REMOVE}
 * @param sinceMillis the registry time of the last change of status, set by apply; {@link #UNDATED} in commands, and when that was
 *     below {@link FeatureLevel#PROBES}
 */
public record Check(
        String name,
        CheckStatus status,
        String output,
        @Nullable Probe probe,
        long removeAfterMillis,
        long sinceMillis) implements Fingerprint.Part {
    public static final long NEVER_REMOVE = 0;
    public static final long UNDATED = 0;

    /** The time that an owner gets to find a new leader and report: twice the usual interval of heartbeats in other protocols. */
    private static final long TIME_TO_REPORT_MILLIS = 60_000;

    /** One that its owner reports, and that removes nothing. */
    public Check(String name, CheckStatus status, String output) {
        this(name, status, output, null, NEVER_REMOVE, UNDATED);
    }

    /** The same check with a result of this moment. */
    public Check reported(CheckStatus newStatus, String newOutput, long nowMillis) {
        return new Check(
                name, newStatus, newOutput, probe, removeAfterMillis, newStatus == status ? sinceMillis : nowMillis);
    }

    /** The same check with another date. */
    public Check since(long timeMillis) {
        return new Check(name, status, output, probe, removeAfterMillis, timeMillis);
    }

    /** True when this is its probe: whole, or as readers see it. */
    public boolean hasProbe(Probe other) {
        return probe != null && (probe.equals(other) || probe.withoutSecrets().equals(other));
    }

    /** True while it is on its way to removing its instance. */
    public boolean threatens() {
        return status == CheckStatus.CRITICAL && removeAfterMillis != NEVER_REMOVE;
    }

    /**
     * When a check that threatens removes its instance. A new registration has the whole time again. And no result could be logged
     * while nobody led, so the check gets its chance to pass after a new leader's grace.
     */
    long removesAtMillis(long registeredAtMillis, long graceUntilMillis) {
        long fromMillis = Math.max(sinceMillis, registeredAtMillis);
        long chanceMillis =
                probe == null ? Math.min(removeAfterMillis, TIME_TO_REPORT_MILLIS) : probe.timeToPassMillis();
        return Math.max(fromMillis + removeAfterMillis, Math.max(fromMillis, graceUntilMillis) + chanceMillis);
    }

    /** True when it has nothing that came with {@link FeatureLevel#PROBES}. */
    public boolean isPlain() {
        return probe == null && removeAfterMillis == NEVER_REMOVE && sinceMillis == UNDATED;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(name).add(status.number()).add(output);
        if (!isPlain()) {
            // Whatever follows a plain check begins with a length or a TTL, never below 0.
            fingerprint.add(-1).add(removeAfterMillis).add(sinceMillis).add(probe != null);
        }
        if (probe != null) {
            fingerprint.add(probe);
        }
    }
}

package io.serviceregistry.client;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A named health check of an instance, with its latest result.
 *
 * @param name the name, unique within the instance
 * @param status the latest result
 * @param output the human-readable output of the check, at most 1,024 bytes
 * @param probe the probe that the cluster runs, or null if the registrant reports the result. While the probe and its address are
 *     unchanged, updates and re-registrations keep the status and output that the cluster observed
 * @param removeAfter how long the check may stay critical before the instance is removed, or null to never remove it
 * @param sinceMillis the registry time of the last status change, or 0 if unknown. Set by the registry and ignored by {@code equals}, so
 *     that a check that is read back equals the one that was reported
 */
public record Check(
        String name,
        CheckStatus status,
        String output,
        @Nullable Probe probe,
        @Nullable Duration removeAfter,
        long sinceMillis) {

    public Check {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(output, "output");
        if (removeAfter != null && removeAfter.toMillis() < 1) {
            throw new IllegalArgumentException("removeAfter: " + removeAfter + " (expected: >= 1 ms)");
        }
    }

    /** Creates a health check whose result the registrant reports. */
    public Check(String name, CheckStatus status, String output) {
        this(name, status, output, null, null, 0);
    }

    /** Creates a health check without output, whose result the registrant reports. */
    public Check(String name, CheckStatus status) {
        this(name, status, "");
    }

    /** Returns a health check that the cluster runs with the given probe. The check is critical until the probe passes. */
    public static Check probed(String name, Probe probe) {
        return new Check(name, CheckStatus.CRITICAL, "", Objects.requireNonNull(probe, "probe"), null, 0);
    }

    /**
     * Returns a copy of this check that removes its instance after being critical for the given time.
     *
     * @throws IllegalArgumentException if {@code removeAfter} is less than 1 ms
     */
    public Check withRemoveAfter(Duration removeAfter) {
        return new Check(name, status, output, probe, removeAfter, sinceMillis);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Check check
                && name.equals(check.name)
                && status == check.status
                && output.equals(check.output)
                && Objects.equals(probe, check.probe)
                && Objects.equals(removeAfter, check.removeAfter);
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, status, output, probe, removeAfter);
    }
}

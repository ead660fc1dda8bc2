package io.serviceregistry.client;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One named check of an instance and what it last said.
 *
 * @param name the name, unique within the instance
 * @param status the result
 * @param output what the check printed, for people; at most 1,024 bytes
 * @param probe how the cluster runs it; null when the owner reports it. While probe and address stay the same, updates and new
 *     registrations keep the status and output that the cluster found
 * @param removeAfter the instance is removed once the check has been critical so long; null means never
 * @param sinceMillis the registry time of the last change of status; 0 when it is not known. The registry sets it, so it does not count
 *     for equality: a check that is read equals the one that was reported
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

    /** A check that its owner reports. */
    public Check(String name, CheckStatus status, String output) {
        this(name, status, output, null, null, 0);
    }

    /** A check that printed nothing. */
    public Check(String name, CheckStatus status) {
        this(name, status, "");
    }

    /** A check that the cluster runs; it is critical until the probe passes. */
    public static Check probed(String name, Probe probe) {
        return new Check(name, CheckStatus.CRITICAL, "", Objects.requireNonNull(probe, "probe"), null, 0);
    }

    /** The same check, which removes its instance once it has been critical so long. */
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

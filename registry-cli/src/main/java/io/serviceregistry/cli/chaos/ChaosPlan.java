package io.serviceregistry.cli.chaos;

import io.serviceregistry.cli.compose.ContainerFault;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a chaos run.
 *
 * @param seed the seed of all random choices; it does not determine the cluster's timing
 * @param faults the number of faults to inject, 1 to 10,000, or null for as many as cover the application
 * @param kinds the kinds of fault to choose from
 * @param leases the number of instances kept registered during the run, 1 to 10,000
 * @param duration how long each fault lasts, or null for the default of its kind
 */
public record ChaosPlan(
        long seed,
        @Nullable Integer faults,
        List<ContainerFault> kinds,
        int leases,
        @Nullable Duration duration) {
    private static final int MAX = 10_000;

    public ChaosPlan {
        kinds = List.copyOf(kinds);
        if (faults != null && (faults < 1 || faults > MAX)) {
            throw new IllegalArgumentException("faults: " + faults + " (expected: 1.." + MAX + ')');
        }
        if (leases < 1 || leases > MAX) {
            throw new IllegalArgumentException("leases: " + leases + " (expected: 1.." + MAX + ')');
        }
        if (duration != null && duration.toMillis() < 1) {
            throw new IllegalArgumentException("duration: 0s (expected: at least 1ms)");
        }
        if (kinds.isEmpty()) {
            throw new IllegalArgumentException("kinds: none (expected: at least one)");
        }
    }
}

package io.serviceregistry.cli.chaos.probe;

import org.jspecify.annotations.Nullable;

/**
 * One finished call of the probe, in Unix time.
 *
 * @param error why it failed, or null if it succeeded
 * @param slow whether it succeeded, but took longer than the user's limit
 */
public record ProbeCall(
        long startMillis, long endMillis, @Nullable String error, boolean slow) {
    public boolean failed() {
        return error != null;
    }

    public long durationMillis() {
        return endMillis - startMillis;
    }
}

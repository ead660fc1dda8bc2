package io.serviceregistry.checks;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The future result of a probe, with a progress message that is appended to the output if the probe times out. Thread-safe. */
public final class PendingFinding extends CompletableFuture<Finding> {
    private volatile String soFar = "";
    private volatile @Nullable Finding atTimeout;

    /** Replaces the progress message. */
    public void note(String progress) {
        soFar = progress;
    }

    /** Returns the progress message, or an empty string if none is set. */
    public String soFar() {
        return soFar;
    }

    /** Sets the result for the case that the probe times out, because the work that remains cannot change it. */
    void settle(Finding result) {
        atTimeout = result;
    }

    Optional<Finding> findSettled() {
        return Optional.ofNullable(atTimeout);
    }
}

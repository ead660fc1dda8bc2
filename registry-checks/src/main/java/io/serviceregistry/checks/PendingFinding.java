package io.serviceregistry.checks;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The future of a probe that can say how far it has come. A time-out adds that to its output. Thread-safe. */
public final class PendingFinding extends CompletableFuture<Finding> {
    private volatile String soFar = "";
    private volatile @Nullable Finding atTimeout;

    /** Replaces what was noted before. */
    public void note(String progress) {
        soFar = progress;
    }

    /** Empty while nothing is noted. */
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

package io.serviceregistry.checks;

import java.util.concurrent.CompletableFuture;

/** The future of a probe that can say how far it has come. A time-out adds that to its output. Thread-safe. */
public final class PendingFinding extends CompletableFuture<Finding> {
    private volatile String soFar = "";

    /** Replaces what was noted before. */
    public void note(String progress) {
        soFar = progress;
    }

    /** Empty while nothing is noted. */
    public String soFar() {
        return soFar;
    }
}

package io.serviceregistry.checks;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The future result of a probe, with a progress message that is appended to the output if the probe times out. Thread-safe. */
public final class ProbeFuture extends CompletableFuture<ProbeResult> {
    private volatile String progressText = "";
    private volatile @Nullable ProbeResult atTimeout;

    public void setProgress(String progress) {
        progressText = progress;
    }

    /** Returns the progress message, or an empty string if none is set. */
    public String progressText() {
        return progressText;
    }

    /** Sets the result for the case that the probe times out, because the work that remains cannot change it. */
    void setResultOnTimeout(ProbeResult result) {
        atTimeout = result;
    }

    Optional<ProbeResult> findResultOnTimeout() {
        return Optional.ofNullable(atTimeout);
    }
}

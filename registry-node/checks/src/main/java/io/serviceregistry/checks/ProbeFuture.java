package io.serviceregistry.checks;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The future result of a probe, with a progress message that is appended to the output if the probe times out. Thread-safe. */
public final class ProbeFuture extends CompletableFuture<ProbeResult> {
    private volatile String progressText = "";
    private volatile @Nullable ProbeResult atTimeout;
    private volatile HttpOutcome outcome = HttpOutcome.NO_RESPONSE;

    public void setProgress(String progress) {
        progressText = progress;
    }

    /** Returns the progress message, or an empty string if none is set. */
    public String progressText() {
        return progressText;
    }

    /** Records the status of an HTTP response. */
    void setStatus(int status) {
        outcome = new HttpOutcome(status, null);
    }

    /** Records a failure of the connection. Does nothing once the probe has completed, because it then closes the connection itself. */
    void setError(Throwable error) {
        if (!isDone()) {
            outcome = new HttpOutcome(0, error);
        }
    }

    HttpOutcome outcome() {
        return outcome;
    }

    /** Sets the result for the case that the probe times out, because the work that remains cannot change it. */
    void setResultOnTimeout(ProbeResult result) {
        atTimeout = result;
    }

    Optional<ProbeResult> findResultOnTimeout() {
        return Optional.ofNullable(atTimeout);
    }
}

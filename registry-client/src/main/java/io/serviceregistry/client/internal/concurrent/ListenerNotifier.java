package io.serviceregistry.client.internal.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs application callbacks off the client's own threads, so that the application cannot delay lease renewals or view updates.
 *
 * @param listeners runs listener callbacks one at a time, in order
 * @param completions completes the futures given to the application, concurrently
 */
public record ListenerNotifier(Executor listeners, Executor completions) {

    private static final ClientLog log = ClientLog.of(ListenerNotifier.class);

    /** Runs a listener callback on the listener executor. If the executor rejects it, it is dropped without affecting other listeners. */
    public void dispatch(Runnable callback) {
        try {
            listeners.execute(() -> {
                try {
                    callback.run();
                } catch (RuntimeException | Error e) {
                    log.error("A listener failed", e);
                }
            });
        } catch (RejectedExecutionException e) {
            log.debug("Dropped a listener notification: {}", e.toString());
        } catch (RuntimeException | Error e) {
            log.error("The executor of a listener failed", e);
        }
    }
}

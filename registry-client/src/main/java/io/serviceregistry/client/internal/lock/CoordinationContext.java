package io.serviceregistry.client.internal.lock;

import io.serviceregistry.client.internal.call.BackgroundLoop;
import io.serviceregistry.client.internal.route.HomeRouter;

/** The parts of a client that its locks and keys use. {@code loops} runs their elections and watches. Thread-safe. */
public record CoordinationContext(
        HomeRouter router, SessionKeeper sessions, BackgroundLoop.Group loops, Runnable openCheck) {
    /** Throws if the client is closed. */
    public void requireOpen() {
        openCheck.run();
    }
}

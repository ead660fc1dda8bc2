package io.serviceregistry.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An observer of the completed calls from a client to the registry, for latency metrics and tracing. {@link RegistryClient#stats()} counts
 * calls without an observer.
 *
 * <p>The observer is invoked once per call, regardless of retries, on the thread that completes the call and before the caller receives the
 * result. Implementations must be thread-safe and must not block. Exceptions that they throw are logged.
 */
@FunctionalInterface
public interface CallObserver {

    /**
     * Called when a call to the registry has completed, successfully or not.
     *
     * @param method the name of the API method, such as {@code Register}
     * @param failure the exception that the caller receives, or null if the call succeeded
     * @param took the total duration of the call, including all attempts and the backoff between them
     */
    void ended(String method, @Nullable RegistryException failure, Duration took);
}

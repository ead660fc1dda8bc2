package io.serviceregistry.client.testkit;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Awaitility with a one-minute timeout, for busy machines. A condition that never holds waits for the whole minute. */
public final class LongAwait {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    private LongAwait() {}

    /** Replaces {@link Awaitility#await()}, which times out after ten seconds. */
    public static ConditionFactory await() {
        return Awaitility.await().atMost(LIMIT);
    }
}

package io.serviceregistry.node.net.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;

/**
 * Waits for the request memory of a port to be released, which can happen after the client has seen the call finish and after the
 * connection slot is free.
 */
public final class RequestMemoryAssertions {
    private RequestMemoryAssertions() {}

    /** Waits until no request memory is in use. Probes by reserving all of it, so no request may be in progress meanwhile. */
    public static void awaitReleased(ConnectionQuota quota) {
        long whole = quota.limits().requestMemoryBytes();
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> {
                    boolean fits = quota.addRequestBytes(whole, Long.MAX_VALUE);
                    quota.addRequestBytes(-whole, 0);
                    assertThat(fits)
                            .as("the room for unfinished requests is empty")
                            .isTrue();
                });
    }
}

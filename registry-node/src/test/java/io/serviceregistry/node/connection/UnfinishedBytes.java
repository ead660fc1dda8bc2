package io.serviceregistry.node.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;

/** What requests hold of a room. They give it back some time after their caller has seen the end, and after their seat is free. */
public final class UnfinishedBytes {
    private UnfinishedBytes() {}

    /** Tries whether the whole room can be had, so nobody else may need it meanwhile. */
    public static void awaitNone(ConnectionRoom room) {
        long whole = room.limits().unfinishedBytes();
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> {
                    boolean fits = room.hold(whole, Long.MAX_VALUE);
                    room.hold(-whole, 0);
                    assertThat(fits)
                            .as("the room for unfinished requests is empty")
                            .isTrue();
                });
    }
}

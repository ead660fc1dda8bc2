package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Objects;

/** Detects a client that sends a request as soon as it has the previous response. Delaying its responses would limit its throughput. */
public final class BusyPollingDetector {
    /** Maximum gap between a response and the next request that counts as back-to-back. Covers a round trip between regions. */
    private static final long MAX_GAP_NANOS = Duration.ofMillis(100).toNanos();

    private static final AttributeKey<Long> RESPONDED_AT =
            AttributeKey.valueOf(BusyPollingDetector.class, "RESPONDED_AT");

    private BusyPollingDetector() {}

    /** Returns true if the request closely follows the response to another one on its connection that was passed to this method. */
    public static boolean track(ServiceRequestContext ctx, Clock clock) {
        Attribute<Long> respondedAt =
                Objects.requireNonNull(ctx.log().partial().channel()).attr(RESPONDED_AT);
        Long previousNanos = respondedAt.get();
        var unused = ctx.log().whenComplete().thenRun(() -> respondedAt.set(clock.monotonicNanos()));
        return previousNanos != null && clock.monotonicNanos() - previousNanos < MAX_GAP_NANOS;
    }
}

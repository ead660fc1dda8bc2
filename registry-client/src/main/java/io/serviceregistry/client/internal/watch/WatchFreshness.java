package io.serviceregistry.client.internal.watch;

import io.serviceregistry.proto.v1.ResponseHeader;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tracks the age of a watch's instances. Updated on the scheduler's thread, and readable from any thread. */
final class WatchFreshness {

    private volatile @Nullable Long freshAtNanos;
    private volatile boolean stale;

    /** Returns the age that a header reports, or {@link Long#MAX_VALUE} if it is unknown. */
    static long ageNanos(ResponseHeader header) {
        return header.hasAgeMillis() && !header.getAgeUnknown()
                ? TimeUnit.MILLISECONDS.toNanos(header.getAgeMillis())
                : Long.MAX_VALUE;
    }

    Optional<Duration> age(long nowNanos) {
        return Optional.ofNullable(freshAtNanos).map(fresh -> Duration.ofNanos(nowNanos - fresh));
    }

    boolean isStale() {
        return stale;
    }

    /**
     * Records a snapshot. The age of a non-linearizable snapshot of an ordinary watch is unknown until the next bookmark.
     *
     * @param linearizableAtNanos the start of the stream if it requested a linearizable snapshot, or null otherwise
     */
    void onSnapshot(ResponseHeader header, @Nullable Long linearizableAtNanos, long nowNanos) {
        stale = header.getStale();
        if (header.hasCluster() && header.hasAgeMillis()) {
            // The snapshot may come from another cluster or an older mirror, so the previous age does not apply.
            long ageNanos = ageNanos(header);
            freshAtNanos = ageNanos == Long.MAX_VALUE ? null : Long.valueOf(nowNanos - ageNanos);
        } else if (linearizableAtNanos != null || header.hasCluster()) {
            freshAtNanos = linearizableAtNanos;
        }
    }

    void onBookmark(ResponseHeader header, long nowNanos) {
        stale = header.getStale();
        long ageNanos = ageNanos(header);
        Long known = freshAtNanos;
        if (ageNanos != Long.MAX_VALUE && (known == null || nowNanos - ageNanos - known > 0)) {
            freshAtNanos = nowNanos - ageNanos;
        }
    }
}

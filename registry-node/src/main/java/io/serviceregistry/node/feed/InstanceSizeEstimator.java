package io.serviceregistry.node.feed;

import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.change.ChangeSet;
import org.jspecify.annotations.Nullable;

/** Estimates the size of instances without encoding them, to bound the change log, the queues of subscribers and the size of watch messages. */
public final class InstanceSizeEstimator {
    /** Fixed overhead of an instance: its key, numeric fields and object headers. */
    public static final int FIXED_BYTES = 300;

    /** Size of the numeric fields of a probe, with the maximum number of expected status codes. */
    private static final int PROBE_BYTES = 100;

    private InstanceSizeEstimator() {}

    /**
     * Returns the estimated size of a change set in bytes, but stops counting above {@code limit}. One without instance changes counts as
     * much as a small instance.
     */
    static long of(ChangeSet set, long limit) {
        long bytes = 0;
        for (InstanceChange change : set.changes()) {
            // Only the change keeps the earlier version in memory, which is far larger than its text if that is many
            // short strings.
            InstanceView before = change.before();
            long retained = before == null ? 0 : before.instance().spec().heapBytes();
            bytes += Math.max(retained, (long) of(before) + of(change.after()));
            if (bytes > limit) {
                break;
            }
        }
        return Math.max(FIXED_BYTES, bytes);
    }

    /** Returns the estimated size of an instance in bytes: the length of its strings plus a fixed overhead. */
    public static int of(@Nullable InstanceView view) {
        if (view == null) {
            return 0;
        }
        InstanceSpec spec = view.instance().spec();
        int bytes = FIXED_BYTES + spec.textLength();
        for (HealthCheck check : spec.checks()) {
            bytes += check.name().length() + check.output().length();
            if (check.probe() != null) {
                // Watchers receive a placeholder for each header value, which may be longer than the value.
                bytes += PROBE_BYTES
                        + check.probe().textLength()
                        + check.probe().headers().size() * ProbeSpec.REDACTED.length();
            }
        }
        return bytes;
    }
}

package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates the size of instances without encoding them, to bound the change log and the size of watch messages. */
final class InstanceSizeEstimator {
    /** Fixed overhead of an instance: its key, numeric fields and object headers. */
    private static final int FIXED_BYTES = 300;

    /** Size of the numeric fields of a probe, with the maximum number of expected status codes. */
    private static final int PROBE_BYTES = 100;

    private InstanceSizeEstimator() {}

    /** Returns the estimated encoded size of a watch message, in bytes. */
    static long of(WatchMessage content, WatchFilter filter) {
        if (content instanceof WatchMessage.Snapshot snapshot) {
            return snapshot.instances().stream()
                    .mapToLong(InstanceSizeEstimator::of)
                    .sum();
        }
        if (content instanceof WatchMessage.Changes changes) {
            return changes.events().stream()
                    .mapToLong(InstanceSizeEstimator::ofEvent)
                    .sum();
        }
        return content instanceof WatchMessage.Synced
                ? (long) FIXED_BYTES * filter.services().size()
                : 0;
    }

    /** Returns the estimated size of an event in bytes. An event without an instance still carries the key. */
    static int ofEvent(WatchEvent event) {
        return Math.max(FIXED_BYTES, of(event.instance()));
    }

    /** Returns the estimated size of an instance in bytes: the length of its strings plus a fixed overhead. */
    static int of(@Nullable InstanceView view) {
        if (view == null) {
            return 0;
        }
        InstanceSpec spec = view.instance().spec();
        int bytes =
                FIXED_BYTES + spec.zone().length() + spec.origin().document().length();
        for (Endpoint endpoint : spec.endpoints()) {
            bytes += endpoint.name().length() + endpoint.uri().length();
        }
        for (Map.Entry<String, String> entry : spec.metadata().entrySet()) {
            bytes += entry.getKey().length() + entry.getValue().length();
        }
        for (String tag : spec.tags()) {
            bytes += tag.length();
        }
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

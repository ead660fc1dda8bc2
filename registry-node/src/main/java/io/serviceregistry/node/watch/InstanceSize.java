package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.Probe;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What an instance takes, roughly: to bound what is kept and what is sent at once, without encoding it. */
final class InstanceSize {
    /** Keys, numbers and objects. */
    private static final int FIXED_BYTES = 300;

    /** The numbers of a probe, with as many statuses as it may have. */
    private static final int PROBE_BYTES = 100;

    private InstanceSize() {}

    /** An estimate for a content that is about to be encoded. */
    static long of(WatchContent content, WatchFilter filter) {
        if (content instanceof WatchContent.Snapshot snapshot) {
            return snapshot.instances().stream().mapToLong(InstanceSize::of).sum();
        }
        if (content instanceof WatchContent.Changes changes) {
            return changes.events().stream().mapToLong(InstanceSize::ofEvent).sum();
        }
        return content instanceof WatchContent.Synced
                ? (long) FIXED_BYTES * filter.services().size()
                : 0;
    }

    /** An event without an instance still has its key. */
    static int ofEvent(WatchEvent event) {
        return Math.max(FIXED_BYTES, of(event.instance()));
    }

    /** The characters of its texts, and what surrounds them. */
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
        for (Check check : spec.checks()) {
            bytes += check.name().length() + check.output().length();
            if (check.probe() != null) {
                // Watchers get a word for each value, which may be the longer.
                bytes += PROBE_BYTES
                        + check.probe().characters()
                        + check.probe().headers().size() * Probe.HIDDEN.length();
            }
        }
        return bytes;
    }
}

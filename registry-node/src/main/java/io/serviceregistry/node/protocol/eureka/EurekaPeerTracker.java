package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstance;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Remembers the cancellations received from Eureka servers, and the registrations requested from them, in the last minute. Thread-safe.
 *
 * <p>A Eureka server sends each call to every node, so one node may receive a heartbeat after another has applied the cancellation that
 * follows it. The node responds with 404, receives the cancellation, and then receives the registration that the 404 requested. That
 * registration must not restore the instance.
 */
final class EurekaPeerTracker {
    private static final long RETENTION_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int MAX_INSTANCES = 20_000;

    private record PeerEvent(boolean cancelled, long dirtyMillis, long atNanos) {}

    private final BoundedCache<InstanceKey, PeerEvent> events =
            BoundedCache.withoutExpiry(MAX_INSTANCES, (key, event) -> 1);
    private final EurekaContext context;
    private final Consumer<EurekaListEntry> forwardToPeers;

    EurekaPeerTracker(EurekaContext context, Consumer<EurekaListEntry> forwardToPeers) {
        this.context = context;
        this.forwardToPeers = forwardToPeers;
    }

    /** Forwards an instance or its cancellation to the Eureka servers, in cases that the leader's regular export would not detect. */
    void forward(InstanceView view, boolean deleted) {
        forwardToPeers.accept(new EurekaListEntry(
                EurekaListEntry.Name.of(view.instance().key()), view, InstanceSpec.DEFAULT_WEIGHT, deleted));
    }

    /** Records that a Eureka server's heartbeat got 404, which requests a registration. */
    void onRegistrationRequested(InstanceKey key, long dirtyMillis) {
        if (!isCancelled(key, dirtyMillis)) {
            events.put(key, new PeerEvent(false, dirtyMillis, context.clock().monotonicNanos()));
        }
    }

    /** Records a cancellation from a Eureka server. If {@code dirtyMillis} is 0, it applies to the registration that was last requested. */
    void onCancelled(InstanceKey key, long dirtyMillis) {
        long latest =
                Math.max(dirtyMillis, find(key).map(PeerEvent::dirtyMillis).orElse(0L));
        events.put(key, new PeerEvent(true, latest, context.clock().monotonicNanos()));
    }

    boolean isCancelled(InstanceKey key, long dirtyMillis) {
        return dirtyMillis != 0
                && find(key)
                        .filter(last -> last.cancelled() && last.dirtyMillis() >= dirtyMillis)
                        .isPresent();
    }

    /**
     * Returns true if a Eureka server sent back a record that the registry exported, unless a client has since sent heartbeats for the
     * instance to that server.
     */
    boolean isEcho(InstanceKey key, EurekaInstance given) {
        return given.wasSentBy(context.clusterId())
                && find(key).filter(last -> !last.cancelled()).isEmpty();
    }

    private Optional<PeerEvent> find(InstanceKey key) {
        return events.find(key).filter(last -> context.clock().monotonicNanos() - last.atNanos() < RETENTION_NANOS);
    }
}

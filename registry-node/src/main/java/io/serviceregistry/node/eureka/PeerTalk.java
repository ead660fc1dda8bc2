package io.serviceregistry.node.eureka;

import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.InstanceView;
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
final class PeerTalk {
    private static final long MEMORY_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int MAX_INSTANCES = 20_000;

    private record Said(boolean cancelled, long dirtyMillis, long atNanos) {}

    private final Kept<InstanceKey, Said> said = new Kept<>(MAX_INSTANCES);
    private final LocalSide local;
    private final Consumer<Listed> errands;

    PeerTalk(LocalSide local, Consumer<Listed> errands) {
        this.local = local;
        this.errands = errands;
    }

    /** Forwards an instance or its cancellation to the Eureka servers, in cases that the leader's regular export would not detect. */
    void tell(InstanceView view, boolean deleted) {
        errands.accept(new Listed(Listed.Name.of(view.instance().key()), view, InstanceSpec.DEFAULT_WEIGHT, deleted));
    }

    /** Records that a Eureka server's heartbeat got 404, which requests a registration. */
    void askedFor(InstanceKey key, long dirtyMillis) {
        if (!isCancelled(key, dirtyMillis)) {
            said.put(key, new Said(false, dirtyMillis, local.clock().monotonicNanos()), 1);
        }
    }

    /** Records a cancellation from a Eureka server. If {@code dirtyMillis} is 0, it applies to the registration that was last requested. */
    void cancelled(InstanceKey key, long dirtyMillis) {
        long latest = Math.max(dirtyMillis, find(key).map(Said::dirtyMillis).orElse(0L));
        said.put(key, new Said(true, latest, local.clock().monotonicNanos()), 1);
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
        return given.wasSentBy(local.clusterId())
                && find(key).filter(last -> !last.cancelled()).isEmpty();
    }

    private Optional<Said> find(InstanceKey key) {
        return said.find(key).filter(last -> local.clock().monotonicNanos() - last.atNanos() < MEMORY_NANOS);
    }
}

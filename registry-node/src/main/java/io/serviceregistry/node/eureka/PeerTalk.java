package io.serviceregistry.node.eureka;

import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.InstanceView;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What this node and Eureka servers have said about instances in the last minute. Thread-safe.
 *
 * <p>A server sends each call to every node. One node may get a heartbeat after another has taken the cancel that follows it. It answers
 * 404, gets the cancel, and then the registration that it has asked for. That must not bring the instance back.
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

    /** Has the peers told of an instance, where the leader would see no reason to. */
    void tell(InstanceView view, boolean deleted) {
        errands.accept(new Listed(Listed.Name.of(view.instance().key()), view, InstanceSpec.DEFAULT_WEIGHT, deleted));
    }

    /** A peer's heartbeat was answered 404. */
    void askedFor(InstanceKey key, long dirtyMillis) {
        if (!isCancelled(key, dirtyMillis)) {
            said.put(key, new Said(false, dirtyMillis, local.clock().monotonicNanos()), 1);
        }
    }

    /** With 0 for a registration that is not known here, the one that was asked for is meant. */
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

    /** True for a record that the registry has sent itself, unless a process has since sent its heartbeats to the peer. */
    boolean isEcho(InstanceKey key, EurekaInstance given) {
        return given.wasSentBy(local.clusterId())
                && find(key).filter(last -> !last.cancelled()).isEmpty();
    }

    private Optional<Said> find(InstanceKey key) {
        return said.find(key).filter(last -> local.clock().monotonicNanos() - last.atNanos() < MEMORY_NANOS);
    }
}

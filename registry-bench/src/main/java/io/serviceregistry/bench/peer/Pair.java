package io.serviceregistry.bench.peer;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The registry and etcd, both running, with load on one at a time. The other is idle but not paused, because a paused cluster would hold
 * an election when it resumes.
 *
 * @param say receives progress messages
 */
record Pair(RegistryContender registry, Contender peer, Consumer<String> say) {
    /** Enough that one connection is not what is measured. */
    static final int CONNECTIONS_PER_NODE = 2;

    /** Longer than any measure, so that no lease expires. */
    static final Duration TTL = Duration.ofHours(1);

    /** Returns both clusters, the registry first. */
    List<Contender> both() {
        return List.of(registry, peer);
    }
}

package io.serviceregistry.node.replica.source;

import io.serviceregistry.internal.ReplicaFeatureLevels;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.v1.ReplicaStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Keeps the feature level at one that the replicas support, because a replica exits at a higher one. A dead replica counts only for as long
 * as the {@link ReplicaDirectory} lists it. Thread-safe and non-blocking.
 */
public final class ReplicaLevelLimit {
    /** The time that running replicas get to report to a voter that has started. It exceeds the timeout of a report that was in flight. */
    static final Duration DISCOVERY_TIME = Duration.ofSeconds(5);

    private final ReplicaDirectory directory;
    private final Clock clock;
    private volatile OptionalLong listeningSinceNanos = OptionalLong.empty();

    public ReplicaLevelLimit(ReplicaDirectory directory, Clock clock) {
        this.directory = directory;
        this.clock = clock;
    }

    /** Records that replicas can report to this voter from now on. */
    public void onListening() {
        listeningSinceNanos = OptionalLong.of(clock.monotonicNanos());
    }

    /** Returns the level to which a leader may raise the given one on its own. A new cluster has no replicas to lose. */
    public int automaticLimit(int current) {
        if (current == FeatureLevel.FIRST) {
            return Integer.MAX_VALUE;
        }
        boolean knowsReplicas = listeningSinceNanos.stream()
                .anyMatch(since -> clock.monotonicNanos() - since >= DISCOVERY_TIME.toNanos());
        return knowsReplicas
                ? directory.status().reports().stream()
                        .mapToInt(ReplicaLevelLimit::levelOf)
                        .min()
                        .orElse(Integer.MAX_VALUE)
                : current;
    }

    /** Describes a running replica that lacks the level. A silent one does not count, so that an operator need not wait for it. */
    public Optional<String> findObstacle(int level) {
        return directory.status().reports().stream()
                .filter(replica -> levelOf(replica) < level && directory.isReporting(replica.getNodeId()))
                .map(replica -> replica.getNodeId() + " supports only feature level " + levelOf(replica)
                        + " (upgrade or stop it first)")
                .findFirst();
    }

    private static int levelOf(ReplicaStatus replica) {
        return ReplicaFeatureLevels.of(replica.getVersion()).orElse(Integer.MAX_VALUE);
    }
}

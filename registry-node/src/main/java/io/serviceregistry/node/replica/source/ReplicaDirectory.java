package io.serviceregistry.node.replica.source;

import io.serviceregistry.node.api.cluster.ReplicaSetStatus;
import io.serviceregistry.node.config.cluster.ReplicasConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.replication.suspension.SuspensionEvidence;
import io.serviceregistry.node.replication.suspension.SuspensionPolicy;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.v1.ReplicaStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas that report to this voter. Every replica reports to every voter, so a new leader knows them at once. The list is not
 * stored; {@link ReplicaWaitRecorder} stores only how long to wait for a replica. Thread-safe and non-blocking.
 */
public final class ReplicaDirectory {
    public static final Duration TICK = Duration.ofMillis(100);

    /** Three report intervals. Registry time runs for this long after all replicas are lost. */
    static final Duration MAX_SILENCE = Duration.ofMillis(1_500);

    /**
     * The silence up to which a replica counts as just lost. With the grace period that follows, this covers the 6 s for which a replica
     * that is cut off stays ready, and the checks of its load balancer.
     */
    private static final Duration LOSS_PERIOD = Duration.ofMillis(4_500);

    /** How long a silent replica stays listed, and how long clients are assumed to wait for the last one. */
    static final Duration RETENTION = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaDirectory.class);

    /** Identifies a replica. The addresses include those of its machine, so they differ even if two replicas have one configuration file. */
    private record Key(String nodeId, Set<HostPort> addresses) {}

    private record Known(ReplicaStatus status, List<HostPort> addresses, long atNanos) {}

    private final int minReady;
    private final Consumer<Suspension> onShortage;
    private final Clock clock;
    private final Map<Key, Known> replicas = new LinkedHashMap<>();
    private final CompletableFuture<Void> inUse = new CompletableFuture<>();
    private volatile ReplicaSetStatus status;
    private volatile List<HostPort> addresses = List.of();
    private volatile boolean lastingShortage;
    private long neededUntilNanos;
    private long sufficientAtNanos;

    /** @param onShortage called at each tick at which too few replicas are ready, or one has just been lost */
    public ReplicaDirectory(int minReady, Consumer<Suspension> onShortage, Clock clock) {
        this.minReady = minReady;
        this.onShortage = onShortage;
        this.clock = clock;
        this.status = new ReplicaSetStatus(List.of(), minReady);
        this.neededUntilNanos = clock.monotonicNanos();
        this.sufficientAtNanos = neededUntilNanos;
        if (minReady > 0) {
            inUse.complete(null);
        }
    }

    /** Runs an action once, as soon as {@link #tick} must be called every {@link #TICK}. */
    public void whenInUse(Runnable action) {
        var unused = inUse.thenRun(action);
    }

    /** Returns the replicas as of the last tick. */
    public ReplicaSetStatus status() {
        return status;
    }

    /** Returns the addresses at which the running replicas may serve clients. */
    public List<HostPort> addresses() {
        return addresses;
    }

    boolean hasLastingShortage() {
        return lastingShortage;
    }

    /** Returns for how much longer clients are assumed to depend on replicas, if none reports from now on. */
    synchronized Duration remainingWait() {
        return Duration.ofNanos(Math.max(0, neededUntilNanos - clock.monotonicNanos()));
    }

    /** Assumes for at least the given time that clients depend on replicas. */
    synchronized void extendWait(Duration wait) {
        if (wait.compareTo(remainingWait()) > 0) {
            neededUntilNanos = clock.monotonicNanos() + wait.toNanos();
            inUse.complete(null);
        }
    }

    /** Records a report. Returns false if there are too many replicas to add this one. */
    public synchronized boolean onReport(ReplicaStatus report, List<HostPort> listening) {
        Key key = new Key(report.getNodeId(), Set.copyOf(listening));
        if (!replicas.containsKey(key)) {
            if (replicas.size() >= ReplicasConfig.MAX_REPLICAS
                    && !replicas.values().removeIf(this::isSilent)) {
                return false;
            }
            LOG.info("{} at {} has connected", report.getNodeId(), report.getGrpcAddress());
            if (isReporting(key.nodeId())) {
                LOG.warn("{} also reports from other addresses: give each replica its own node.id", key.nodeId());
            }
        }
        long nowNanos = clock.monotonicNanos();
        replicas.put(key, new Known(report, listening, nowNanos));
        if (report.hasAgeMillis()) { // A replica that has never caught up has no clients.
            extendWait(RETENTION);
        }
        inUse.complete(null);
        return true;
    }

    /** Forgets a replica that has announced its shutdown. Another one with the same id returns with its next report. */
    public synchronized void onStopping(String nodeId) {
        replicas.keySet().removeIf(key -> key.nodeId().equals(nodeId));
    }

    synchronized boolean isReporting(String nodeId) {
        return replicas.values().stream()
                .anyMatch(replica -> replica.status().getNodeId().equals(nodeId) && !isSilent(replica));
    }

    /** Updates the status, and reports a shortage or a loss. */
    public synchronized void tick() {
        long nowNanos = clock.monotonicNanos();
        replicas.values().removeIf(replica -> nowNanos - replica.atNanos() > RETENTION.toNanos());
        // A replica that has restarted at other addresses replaces its former entry.
        replicas.values()
                .removeIf(replica ->
                        isSilent(replica) && isReporting(replica.status().getNodeId()));
        status = new ReplicaSetStatus(
                replicas.values().stream()
                        .map(this::describe)
                        .sorted(Comparator.comparing(ReplicaStatus::getNodeId))
                        .toList(),
                minReady);
        addresses = replicas.values().stream()
                .filter(replica -> !isSilent(replica))
                .flatMap(replica -> replica.addresses().stream())
                .toList();
        var count = new SuspensionEvidence.ReplicaCount(
                status.readyIds().size(),
                minReady,
                nowNanos - neededUntilNanos < 0,
                Duration.ofNanos(nowNanos - sufficientAtNanos));
        lastingShortage = count.isLastingShortage();
        Suspension suspension = SuspensionPolicy.decide(count);
        if (suspension.isActive()) {
            onShortage.accept(suspension);
            return;
        }
        sufficientAtNanos = nowNanos;
        List<String> lost = replicas.values().stream()
                .filter(replica -> replica.status().hasAgeMillis() && isSilent(replica))
                .filter(replica -> nowNanos - replica.atNanos() <= LOSS_PERIOD.toNanos())
                .map(replica -> replica.status().getNodeId())
                .sorted()
                .toList();
        if (!lost.isEmpty()) {
            onShortage.accept(SuspensionPolicy.decide(new SuspensionEvidence.ReplicaLoss(lost)));
        }
    }

    private ReplicaStatus describe(Known replica) {
        if (!isSilent(replica)) {
            return replica.status().toBuilder()
                    .setReady(replica.status().getNotReadyReason().isEmpty())
                    .build();
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(clock.monotonicNanos() - replica.atNanos());
        return replica.status().toBuilder()
                .setReady(false)
                .setNotReadyReason("no report for " + seconds + " s")
                .clearSourceId()
                .clearAgeMillis()
                .build();
    }

    private boolean isSilent(Known replica) {
        return clock.monotonicNanos() - replica.atNanos() > MAX_SILENCE.toNanos();
    }
}

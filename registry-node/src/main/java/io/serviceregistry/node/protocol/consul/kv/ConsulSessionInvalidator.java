package io.serviceregistry.node.protocol.consul.kv;

import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.api.operation.LockOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.protocol.consul.catalog.ChangeRevisions;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes each Consul session whose node was deregistered, or one of whose checks became critical or was removed.
 *
 * <p>Sessions and checks are read from the same committed state, and an invalid session never becomes valid again, so even a lagging node
 * closes no session wrongly. The leader closes it at once. The other nodes do so after a delay, in case the leader fails or does not serve the
 * Consul API. Schedules nothing while idle. Confined to one thread, except for {@link #onCatalogChange}.
 */
final class ConsulSessionInvalidator {
    private static final Logger LOG = LoggerFactory.getLogger(ConsulSessionInvalidator.class);

    /** Has its own address, so that it does not share a rate limit with the bridges. */
    private static final ApiCaller CALLER =
            new ApiCaller("consul-sessions", ApiCaller.INTERNAL.timeout(), RequestCredentials.INTERNAL);

    /** How long a follower leaves a session to the leader, and the pause after a failed write. */
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    /** The pause after a scan, as a multiple of its duration. Limits scans to a tenth of a core while the catalog keeps changing. */
    private static final int PAUSE_FACTOR = 9;

    private static final long MAX_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

    /** Maximum number of concurrent writes, which must leave room in the write queue. */
    private static final int MAX_CONCURRENT_WRITES = 64;

    private final ConsulCatalogCache catalogs;
    private final LockOperations locks;
    private final ConsensusView consensus;
    private final ScheduledExecutorService thread;
    private final Clock clock;
    private final Consumer<String> otherNamespaces;
    private final AtomicBoolean scanScheduled = new AtomicBoolean();
    private volatile long pauseUntilNanos;

    /** The sessions that were valid at the last scan, by id. */
    private Map<Long, ConsulSession> valid = Map.of();

    private long scannedRevision;

    /** The ids of the invalid sessions that may still exist, and those among them that wait for a write. */
    private final Set<Long> invalid = new HashSet<>();

    private final Queue<Long> due = new ArrayDeque<>();
    private int writes;

    ConsulSessionInvalidator(
            ConsulCatalogCache catalogs,
            LockOperations locks,
            ConsensusView consensus,
            ScheduledExecutorService thread,
            Clock clock,
            Consumer<String> otherNamespaces) {
        this.otherNamespaces = otherNamespaces;
        this.catalogs = catalogs;
        this.locks = locks;
        this.consensus = consensus;
        this.thread = thread;
        this.clock = clock;
        this.pauseUntilNanos = clock.monotonicNanos();
    }

    void onCatalogChange() {
        boolean hasSessions = catalogs.findCurrent()
                .filter(catalog -> !catalog.view().locks().sessions().isEmpty())
                .isPresent();
        if (hasSessions && scanScheduled.compareAndSet(false, true)) {
            schedule(this::scan, pauseUntilNanos - clock.monotonicNanos());
        }
    }

    private void scan() {
        scanScheduled.set(false);
        long startNanos = clock.monotonicNanos();
        catalogs.findCurrent().ifPresent(this::scan);
        long endNanos = clock.monotonicNanos();
        pauseUntilNanos = endNanos + Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (endNanos - startNanos));
    }

    private void scan(ConsulCatalog catalog) {
        Map<Long, ConsulSession> stillValid = new HashMap<>();
        Map<String, Map<String, CheckStatus>> statuses = new HashMap<>();
        ChangeRevisions changes = catalog.changeRevisions();
        for (LockSession stored : catalog.view().locks().sessions().values()) {
            String namespace = stored.spec().name().namespace();
            if (!namespace.equals(catalog.namespace())) {
                if (ConsulSession.isConsulSession(stored)) {
                    otherNamespaces.accept(namespace);
                }
                continue;
            }
            if (invalid.contains(stored.id())) {
                continue;
            }
            ConsulSession known = valid.get(stored.id());
            ConsulSession session = known != null ? known : ConsulSession.of(stored);
            boolean unchanged = known != null && changes.ofNode(session.node()) <= scannedRevision;
            Optional<String> failure = unchanged
                    ? Optional.empty()
                    : session.findFailure(catalog, statuses.computeIfAbsent(session.node(), catalog::checkStatuses));
            failure.ifPresentOrElse(
                    reason -> invalidate(stored.id(), session, reason), () -> stillValid.put(stored.id(), session));
        }
        valid = stillValid;
        scannedRevision = StateVersion.of(catalog.view()).revision();
    }

    private void invalidate(long id, ConsulSession session, String reason) {
        invalid.add(id);
        if (consensus.isLeaderReady()) {
            LOG.info("Invalidating session {} of Consul node {}: {}", id, MessageEscaper.quote(session.node()), reason);
            enqueue(id);
        } else {
            schedule(() -> enqueueIfOpen(id), RETRY_NANOS + consensus.standbyNanos());
        }
    }

    /** The catalog's view does not advance when a session ends, so this reads the node's current state. */
    private void enqueueIfOpen(long id) {
        if (locks.isOpenLocally(id)) {
            enqueue(id);
        } else {
            invalid.remove(id);
        }
    }

    private void enqueue(long id) {
        due.add(id);
        startWrites();
    }

    private void startWrites() {
        while (writes < MAX_CONCURRENT_WRITES && !due.isEmpty()) {
            long id = due.remove();
            writes++;
            var unused = ConsulSessionHandler.close(locks, CALLER, catalogs.namespace(), id)
                    .whenComplete((closed, failure) -> schedule(() -> onWritten(id), 0));
        }
    }

    private void onWritten(long id) {
        writes--;
        schedule(() -> enqueueIfOpen(id), RETRY_NANOS);
        startWrites();
    }

    private void schedule(Runnable task, long delayNanos) {
        try {
            var unused = thread.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            // The node is stopping. The other nodes close the session, and so does this one after a restart.
        }
    }
}

package io.serviceregistry.node.protocol.consul.catalog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.protocol.common.ConditionalWrites;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import io.serviceregistry.node.protocol.consul.model.NodeHealthCheck;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Applies the state of each {@link StoredConsulNode} to its services, so that every protocol sees their address and health. Removes the
 * services of a node that was removed after its agent had failed, and the maintenance mode of a node whose host is gone.
 *
 * <p>A request that changes a node calls {@link #syncNode}. Lease expiries, probe results and interrupted requests are handled by
 * {@link #tick}. Both read linearizably and write conditionally, so any number of registry nodes may run them. Thread-safe and non-blocking.
 */
public final class ConsulNodeSynchronizer {

    /** Has its own address, so that it does not share a rate limit with the bridges. */
    private static final ApiCaller CALLER =
            new ApiCaller("consul-nodes", ApiCaller.INTERNAL.timeout(), RequestCredentials.INTERNAL);

    /** How long a follower leaves the work to the leader, on which the Consul API may be disabled. */
    private static final long FOLLOWER_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

    /** The pause after a round that failed. */
    private static final long RETRY_DELAY_NANOS = Duration.ofMillis(200).toNanos();

    /** Maximum number of concurrent writes, which must leave room in the write queue. */
    private static final int MAX_CONCURRENT_WRITES = 256;

    private final ConsulCatalogCache catalogs;
    private final RegistrationOperations registrations;
    private final ConsensusView consensus;
    private final Clock clock;
    private final LongSupplier registryMillis;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile long retryAtNanos;
    private long lastSyncedNanos;
    private boolean pending;

    public ConsulNodeSynchronizer(
            ConsulCatalogCache catalogs,
            RegistrationOperations registrations,
            ConsensusView consensus,
            Clock clock,
            LongSupplier registryMillis) {
        this.catalogs = catalogs;
        this.registrations = registrations;
        this.consensus = consensus;
        this.clock = clock;
        this.registryMillis = registryMillis;
        this.retryAtNanos = clock.monotonicNanos();
    }

    /** Updates the services of one node, and returns a catalog that includes all writes that completed before the call. */
    public CompletableFuture<ConsulCatalog> syncNode(String node) {
        return ConditionalWrites.retryOnConflict(() -> read().thenCompose(catalog -> {
            CompletableFuture<?> done =
                    hasEndedMaintenance(catalog, node) ? endMaintenance(catalog, node) : completedFuture(true);
            for (InstanceKey key : catalog.indexes().byNode().get(node)) {
                if (catalog.unsynced().contains(key)) {
                    done = done.thenCompose(before -> sync(catalog, key));
                }
            }
            return done.thenApply(synced -> catalog);
        }));
    }

    /** Starts a round of updates if one is due. Must be called from one thread: at every change, and periodically while any is pending. */
    void tick(ConsulCatalog catalog) {
        long nowNanos = clock.monotonicNanos();
        if (!pending) {
            lastSyncedNanos = nowNanos;
        }
        pending = !catalog.unsynced().isEmpty()
                || endedMaintenance(catalog).findAny().isPresent();
        if (pending
                && (consensus.isLeaderReady()
                        || nowNanos - lastSyncedNanos >= FOLLOWER_DELAY_NANOS + consensus.standbyNanos())
                && nowNanos - retryAtNanos >= 0
                && running.compareAndSet(false, true)) {
            var unused = syncAll().whenComplete((done, failure) -> {
                boolean failed = failure != null && !ConditionalWrites.isConflict(failure);
                retryAtNanos = clock.monotonicNanos() + (failed ? RETRY_DELAY_NANOS : 0);
                running.set(false);
            });
        }
    }

    private CompletableFuture<ConsulCatalog> read() {
        return catalogs.readForWrite(CALLER).thenApply(AuthorizedConsulCatalog::catalog);
    }

    private CompletableFuture<Void> syncAll() {
        return read().thenCompose(this::syncAll);
    }

    /** Updates a batch of services, and continues with a new read if the batch was full. */
    private CompletableFuture<Void> syncAll(ConsulCatalog catalog) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        endedMaintenance(catalog)
                .limit(MAX_CONCURRENT_WRITES)
                .forEach(node -> writes.add(endMaintenance(catalog, node)));
        int inFlight = writes.size();
        for (Iterator<InstanceKey> keys = catalog.unsynced().iterator();
                keys.hasNext() && inFlight < MAX_CONCURRENT_WRITES; ) {
            CompletableFuture<?> write = completedFuture(keys.next()).thenCompose(key -> sync(catalog, key));
            writes.add(write);
            inFlight += write.isDone() ? 0 : 1;
        }
        CompletableFuture<Void> batch = CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new));
        return inFlight < MAX_CONCURRENT_WRITES ? batch : batch.thenCompose(done -> syncAll());
    }

    private Stream<String> endedMaintenance(ConsulCatalog catalog) {
        return catalog.maintenanceEnds().keySet().stream().filter(node -> hasEndedMaintenance(catalog, node));
    }

    private boolean hasEndedMaintenance(ConsulCatalog catalog, String node) {
        return catalog.maintenanceEnds().containsKey(node)
                && catalog.hasEndedMaintenance(node, registryMillis.getAsLong());
    }

    private CompletableFuture<?> endMaintenance(ConsulCatalog catalog, String node) {
        ConsulInstance record = catalog.findStoredNode(node).orElseThrow().record();
        ConsulRegistration rest = ConsulRegistration.of(record).with(ConsulInstanceData.Maintenance.NONE);
        return rest.checks().isEmpty()
                ? registrations.deregister(CALLER, null, record.key(), record.leaseId())
                : registrations.replace(
                        CALLER,
                        rest.toDraft(record.key().service().namespace(), false),
                        record.view().instance().modifiedRevision());
    }

    private CompletableFuture<?> sync(ConsulCatalog catalog, InstanceKey key) {
        ConsulInstance service = catalog.listing(catalog.view().find(key).orElseThrow());
        ConsulInstanceData.Node before = service.document().node();
        if (service.storedNode() == null
                && before.synced() != null
                && before.synced().agentFailed()) {
            return registrations.deregister(CALLER, null, key, service.leaseId());
        }
        ConsulInstanceData.Node after = StoredConsulNode.applyTo(before, service.storedNode());
        ConsulInstanceData document = service.document().withNode(after);
        UpdateInstance update = NodeHealthCheck.update(service, document);
        try {
            if (document.host().equals(service.document().host())
                    && Objects.equals(
                            before.meta().get("zone"), document.node().meta().get("zone"))) {
                return registrations.update(CALLER, null, update);
            }
            // An update cannot change the endpoints or the zone.
            return registrations.replace(
                    CALLER,
                    ConsulRegistration.of(service).withNode(after).toDraft(catalog.namespace(), false),
                    update.expectedRevision());
        } catch (FieldValidationException tooLarge) {
            return syncHealthOnly(service, update);
        }
    }

    /** Applies only the node's health to a service that is at a size limit, and so cannot record the node's state. */
    private CompletableFuture<?> syncHealthOnly(ConsulInstance service, UpdateInstance full) {
        UpdateInstance update = new UpdateInstance(
                full.key(), full.leaseId(), full.expectedRevision(), full.status(), null, full.checks(), full.weight());
        return health(update.appliedTo(service.spec())).equals(health(service.spec()))
                ? completedFuture(true)
                : registrations.update(CALLER, null, update);
    }

    private static List<?> health(InstanceSpec spec) {
        return List.of(
                spec.status(), spec.checks().stream().map(HealthCheck::status).toList());
    }
}

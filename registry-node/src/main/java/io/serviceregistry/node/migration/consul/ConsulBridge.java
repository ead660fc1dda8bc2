package io.serviceregistry.node.migration.consul;

import io.serviceregistry.internal.sync.Reconciler;
import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.migration.bridge.BridgeRegistryAccess;
import io.serviceregistry.node.migration.bridge.BridgeStepLogger;
import io.serviceregistry.node.protocol.common.ExternalHttpClient;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Synchronizes the registry's catalog with that of a real Consul cluster, in both directions, while this node is the leader. Copies have no
 * TTL, so they keep their last state during an outage of either side. Those in the registry become DOWN after
 * {@link Reconciler#MAX_COPY_AGE}. Confined to a dedicated thread, which it blocks.
 */
public final class ConsulBridge {
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Maximum time between full comparisons, which catch changes that polling misses and retry rejected writes. */
    private static final Duration FULL_SYNC_INTERVAL = Duration.ofSeconds(15);

    private final ConsulAgentClient agent;
    private final ConsulCatalogCache catalogs;
    private final BridgeRegistryAccess registry;
    private final Reconciler<InstanceKey, InstanceSpec, ConsulInstance> imports;
    private final Reconciler<ConsulExporter.Location, ConsulInstance, String> exports;
    private final BridgeStepLogger log = new BridgeStepLogger();
    private final List<String> problems = new ArrayList<>();
    private @Nullable RemoteConsulCatalog lastRead;
    private List<String> syncedIndexes = List.of();
    private long syncedRevision;

    /** The last time at which the imported copies were current or marked as DOWN, or this node was not the leader. */
    private long importedNanos;

    /** The instances that this node has seen while the cluster {@linkplain #isRefilling is refilling}, and otherwise null. */
    private @Nullable Set<ConsulExporter.Location> seen;

    public ConsulBridge(ServerUrl url, ConsulCatalogCache catalogs, BridgeRegistryAccess registry) {
        this.agent = new ConsulAgentClient(ExternalHttpClient.forConsul(url));
        this.catalogs = catalogs;
        this.registry = registry;
        this.imports = new Reconciler<>(registry.clock()::monotonicNanos);
        this.exports = new Reconciler<>(registry.clock()::monotonicNanos);
        this.importedNanos = registry.clock().monotonicNanos();
    }

    /** Runs a synchronization round if this node is the leader and either side has changed. Never throws. */
    public void runRound() {
        boolean leads = registry.leaderTerm().getAsLong() != 0;
        if (!leads) {
            importedNanos = registry.clock().monotonicNanos();
        }
        if (!leads || !log.attempt("The bridge to Consul", "has copied both catalogs", this::sync)) {
            lastRead = null;
            imports.reset();
            if (registry.clock().monotonicNanos() - importedNanos >= Reconciler.MAX_COPY_AGE.toNanos()) {
                var unused = log.attempt(
                        "The bridge's expiry", "has marked the outdated copies from Consul as DOWN", this::failCopies);
            }
        }
    }

    /** Marks the imported copies as DOWN, which the next import reverts. */
    private List<String> failCopies() throws IOException {
        List<String> rejected = new ArrayList<>();
        registry.writeAll(
                localCatalog()
                        .all()
                        .filter(each -> each.document().copied() && each.spec().status() == DeclaredInstanceStatus.UP)
                        .collect(Collectors.toMap(
                                ConsulInstance::key,
                                each -> new UpdateInstance(
                                        each.key(),
                                        each.leaseId(),
                                        UpdateInstance.ANY,
                                        DeclaredInstanceStatus.DOWN,
                                        null,
                                        null,
                                        UpdateInstance.KEEP_WEIGHT))),
                update -> registry.operations().registrations().update(ApiCaller.INTERNAL, null, update),
                (key, failure) -> rejected.add(key + ": " + failure.getMessage()));
        if (rejected.isEmpty()) {
            importedNanos = registry.clock().monotonicNanos();
        }
        return rejected;
    }

    private List<String> sync() throws IOException {
        ConsulCatalog before = localCatalog();
        long revision = before.changeRevisions().anyInstance();
        // These indexes advance with any service or check, and the responses are small.
        List<String> indexes = List.of(
                agent.get("catalog/services").index(),
                agent.get("health/state/warning").index());
        RemoteConsulCatalog remote = lastRead;
        if (remote == null || !indexes.equals(syncedIndexes) || remote.isStale(FULL_SYNC_INTERVAL)) {
            remote = new RemoteConsulCatalog(agent, registry);
        } else if (revision == syncedRevision) {
            return problems;
        }
        problems.clear();
        problems.addAll(remote.unreadable);
        problems.addAll(imports.reconcile(new ConsulImporter(remote, localCatalog(), registry, problems::add)));
        importedNanos = registry.clock().monotonicNanos();
        seen = isRefilling(before.view()) ? Objects.requireNonNullElseGet(seen, HashSet::new) : null;
        problems.addAll(exports.reconcile(new ConsulExporter(localCatalog(), remote, registry.clusterId(), seen)));
        lastRead = remote;
        syncedIndexes = indexes;
        syncedRevision = revision;
        return problems;
    }

    /**
     * Returns true if the cluster is new. It may have replaced one that lost its data, whose instances have yet to register again. The
     * bootstrap id is the wall time of the bootstrap in microseconds.
     */
    private boolean isRefilling(CatalogView view) {
        long ageMillis = registry.clock().wallMillis() - view.bootstrapId() / 1_000;
        return view.bootstrapId() == 0
                ? StateVersion.of(view).revision() == 0
                : Math.abs(ageMillis) < Reconciler.REFILL_TIMEOUT.toMillis();
    }

    private ConsulCatalog localCatalog() {
        return BridgeRegistryAccess.await(catalogs.readForWrite(ApiCaller.INTERNAL))
                .catalog();
    }
}

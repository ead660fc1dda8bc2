package io.serviceregistry.node.sync.consul;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.protocol.common.ExternalHttpClient;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.sync.Reconciler;
import io.serviceregistry.node.sync.bridge.BridgeRegistryAccess;
import io.serviceregistry.node.sync.bridge.BridgeStepLogger;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Synchronizes the registry's catalog with that of a real Consul cluster, in both directions, while this node is the leader. Copies have no
 * TTL, so they keep their last state during an outage of either side. Confined to a dedicated thread, which it blocks.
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

    public ConsulBridge(ServerUrl url, ConsulCatalogCache catalogs, BridgeRegistryAccess registry) {
        this.agent = new ConsulAgentClient(ExternalHttpClient.forConsul(url));
        this.catalogs = catalogs;
        this.registry = registry;
        this.imports = new Reconciler<>(registry.clock());
        this.exports = new Reconciler<>(registry.clock());
    }

    /** Runs a synchronization round if this node is the leader and either side has changed. Never throws. */
    public void runRound() {
        if (registry.leaderTerm().getAsLong() == 0
                || !log.attempt("The bridge to Consul", "has copied both catalogs", this::sync)) {
            lastRead = null;
            imports.reset();
        }
    }

    private List<String> sync() throws IOException {
        long revision = localCatalog().changeRevisions().anyInstance();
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
        problems.addAll(exports.reconcile(new ConsulExporter(localCatalog(), remote, registry.clusterId())));
        lastRead = remote;
        syncedIndexes = indexes;
        syncedRevision = revision;
        return problems;
    }

    private ConsulCatalog localCatalog() {
        return BridgeRegistryAccess.await(catalogs.readForWrite(ApiCaller.INTERNAL))
                .catalog();
    }
}

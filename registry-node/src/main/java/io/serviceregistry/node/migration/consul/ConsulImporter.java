package io.serviceregistry.node.migration.consul;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.internal.sync.Reconciler;
import io.serviceregistry.internal.sync.SyncInventory;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.migration.bridge.BridgeRegistryAccess;
import io.serviceregistry.node.protocol.consul.ConsulRegistrationHandler;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulServiceNames;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Copies the services of a real Consul into the registry, marked as {@linkplain ConsulInstanceData#copied copied}. Used for one round.
 *
 * <p>Consul's servers may restart with an empty catalog, which their agents then refill. To detect that, the bridge registers a marker node
 * in Consul, and suspects data loss while the marker is missing.
 */
record ConsulImporter(
        RemoteConsulCatalog remote, ConsulCatalog local, BridgeRegistryAccess registry, Consumer<String> problems)
        implements Reconciler.Adapter<InstanceKey, InstanceSpec, ConsulInstance> {
    @Override
    public SyncInventory<InstanceKey, InstanceSpec> source() {
        return SyncInventory.of(
                remote.originals.stream()
                        .map(original ->
                                original.toDraft(local.namespace(), true).build()),
                InstanceSpec::key,
                any -> false, // the remote catalog has separated the copies, whose keys differ
                key -> remote.failedServices.contains(
                        ConsulServiceNames.toConsul(key.service().service())));
    }

    @Override
    public SyncInventory<InstanceKey, ConsulInstance> target() {
        return SyncInventory.of(
                local.all(), ConsulInstance::key, each -> each.document().copied(), null);
    }

    @Override
    public boolean isUpToDate(ConsulInstance copy, InstanceSpec original) {
        InstanceSpec spec = copy.spec();
        return spec.origin().equals(original.origin())
                && spec.metadata().equals(original.metadata())
                && spec.status() == original.status()
                && statuses(spec.checks()).equals(statuses(original.checks()));
    }

    @Override
    public void put(Map<InstanceKey, InstanceSpec> originals, BiConsumer<InstanceKey, String> rejected)
            throws IOException {
        RegistrationOperations registrations = registry.operations().registrations();
        registry.writeAll(
                originals,
                spec -> ConsulRegistrationHandler.replace(registrations, ApiCaller.INTERNAL, local, spec.toBuilder()),
                (key, failure) -> rejected.accept(key, String.valueOf(failure.getMessage())));
    }

    @Override
    public void remove(Map<InstanceKey, ConsulInstance> copies, BiConsumer<InstanceKey, String> rejected)
            throws IOException {
        registry.writeAll(
                copies,
                copy -> registry.operations()
                        .registrations()
                        .deregister(ApiCaller.INTERNAL, null, copy.key(), copy.leaseId()),
                (key, failure) -> rejected.accept(key, String.valueOf(failure.getMessage())));
    }

    @Override
    public boolean suspectsDataLoss(int missing, int copies) throws IOException {
        return !remote.hasNode(ConsulExporter.markerNode(registry.clusterId()));
    }

    @Override
    public boolean trustSource() throws IOException {
        String marker = ConsulExporter.markerNode(registry.clusterId());
        ObjectNode node = ConsulExporter.node(marker, "registry.invalid", registry.clusterId());
        return remote.put("catalog/register", node, reason -> problems.accept(marker + ": " + reason));
    }

    private static List<CheckStatus> statuses(List<HealthCheck> checks) {
        return checks.stream().map(HealthCheck::status).toList();
    }
}

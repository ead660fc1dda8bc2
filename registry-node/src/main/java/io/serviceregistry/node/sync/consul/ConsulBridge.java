package io.serviceregistry.node.sync.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.validation.UnvalidatedInstance;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.consul.ConsulCatalogQueries;
import io.serviceregistry.node.protocol.consul.ConsulJsonBuilder;
import io.serviceregistry.node.protocol.consul.ConsulRegistrationHandler;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Synchronizes the registry's catalog with that of a real Consul cluster, in both directions, while this node is the leader. Confined to a
 * dedicated thread, which it blocks.
 *
 * <p>Each round compares the current catalogs, so a new leader needs no state from the previous one. Copies are marked on both sides: a
 * copy is never copied back, and only copies are replaced or removed. Entries that cannot be read on both sides are left unchanged. Copies
 * have no TTL, so they keep their last state during an outage of either side.
 *
 * <p>Consul's servers may restart with an empty catalog, which their agents then refill. To detect that, the bridge registers a marker node
 * in Consul, and removes no local copies while the marker is missing.
 */
public final class ConsulBridge {
    /** How long Consul's agents get to refill an emptied catalog. They resync every minute, or every three in a cluster of 512 agents. */
    static final Duration REFILL_TIMEOUT = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(ConsulBridge.class);
    public static final ApiCaller INTERNAL_CALLER =
            new ApiCaller("", Duration.ofSeconds(10), RequestCredentials.INTERNAL);

    /** Consul paths that are polled to detect changes. Their indexes advance with any service or check, and their responses are small. */
    private static final List<String> CHANGE_INDICATORS = List.of("catalog/services", "health/state/warning");

    /** Maximum time between full comparisons, which catch changes that polling misses and retry rejected writes. */
    private static final Duration FULL_SYNC_INTERVAL = Duration.ofSeconds(15);

    /** Maximum number of concurrent registry writes: enough to be batched into one log entry, but too few to fill a write queue. */
    private static final int MAX_CONCURRENT_WRITES = 64;

    private final ConsulAgentClient agent;
    private final ConsulCatalogCache catalogs;
    private final RegistrationOperations registrations;
    private final String clusterId;
    private final BooleanSupplier isLeader;
    private final Clock clock;
    private final List<String> problems = new ArrayList<>();
    private List<String> syncedIndexes = List.of();
    private long lastReadAtNanos;
    private long syncedRevision;
    private @Nullable RemoteConsulCatalog lastRead;
    private @Nullable Long emptiedAtNanos;
    private String lastLogged = "";

    public ConsulBridge(
            ConsulAgentClient agent,
            ConsulCatalogCache catalogs,
            RegistrationOperations registrations,
            String clusterId,
            BooleanSupplier isLeader,
            Clock clock) {
        this.agent = agent;
        this.catalogs = catalogs;
        this.registrations = registrations;
        this.clusterId = clusterId;
        this.isLeader = isLeader;
        this.clock = clock;
    }

    /** Runs a synchronization round if this node is the leader and a round is due. Never throws. */
    public void tick() {
        try {
            if (isLeader.getAsBoolean()) {
                syncIfDue();
                return;
            }
        } catch (IOException | ExecutionException | RuntimeException e) {
            logIfChanged(
                    LOG::warn,
                    "Failed to synchronize with Consul; keeping all copied instances: " + ApiErrors.cause(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        lastRead = null;
        emptiedAtNanos = null;
    }

    private void syncIfDue() throws IOException, ExecutionException, InterruptedException {
        long revision = localCatalog().changeRevisions().anyInstance();
        List<String> indexes = new ArrayList<>();
        for (String path : CHANGE_INDICATORS) {
            indexes.add(agent.get(path).index());
        }
        RemoteConsulCatalog remote = lastRead;
        if (remote == null
                || !indexes.equals(syncedIndexes)
                || clock.monotonicNanos() - lastReadAtNanos >= FULL_SYNC_INTERVAL.toNanos()) {
            remote = RemoteConsulCatalog.read(agent, clusterId);
            lastRead = remote;
            lastReadAtNanos = clock.monotonicNanos();
        } else if (revision == syncedRevision) {
            return;
        }

        problems.clear();
        problems.addAll(remote.unreadable());
        importInstances(remote, localCatalog());
        exportInstances(localCatalog(), remote);
        syncedIndexes = indexes;
        syncedRevision = revision;
        if (problems.isEmpty()) {
            logIfChanged(LOG::info, "The bridge to Consul has copied both catalogs");
        } else {
            logIfChanged(
                    LOG::warn,
                    "The bridge to Consul skipped " + problems.size() + " entries, such as " + problems.get(0));
        }
    }

    private ConsulCatalog localCatalog() throws ExecutionException, InterruptedException {
        return catalogs.readForWrite(INTERNAL_CALLER).get().catalog();
    }

    private void importInstances(RemoteConsulCatalog remote, ConsulCatalog local)
            throws IOException, InterruptedException {
        Map<InstanceKey, ConsulInstance> obsolete = new HashMap<>();
        local.all()
                .filter(listing ->
                        listing.document().copied() && !remote.failedServices().contains(listing.name()))
                .forEach(copy -> obsolete.put(copy.key(), copy));
        Map<InstanceKey, Supplier<CompletableFuture<?>>> writes = new LinkedHashMap<>();
        for (ConsulRegistration original : remote.originals()) {
            UnvalidatedInstance draft = original.toDraft(local.namespace(), true);
            ConsulInstance copy = obsolete.remove(draft.key());
            if (copy == null ? local.view().find(draft.key()).isEmpty() : differs(copy.spec(), draft)) {
                writes.put(
                        draft.key(),
                        () -> ConsulRegistrationHandler.replace(registrations, INTERNAL_CALLER, local, draft));
            }
        }
        if (verifyCatalogIntact(obsolete.isEmpty())) {
            obsolete.forEach((key, copy) ->
                    writes.put(key, () -> registrations.deregister(INTERNAL_CALLER, null, key, copy.leaseId())));
        }
        write(writes);
    }

    private static boolean differs(InstanceSpec copy, UnvalidatedInstance draft) {
        return !copy.origin().equals(draft.origin())
                || !copy.metadata().equals(draft.metadata())
                || copy.status() != draft.status()
                || !copy.checks().stream()
                        .map(HealthCheck::status)
                        .toList()
                        .equals(draft.checks().stream().map(HealthCheck::status).toList());
    }

    /**
     * Returns true if the bridge's marker node exists in Consul, so that removals are safe. Otherwise restores the marker once the agents
     * have had time to refill the catalog, or if nothing would be removed. Called after the catalog was read, so that data loss during the
     * read is detected too.
     */
    private boolean verifyCatalogIntact(boolean nothingToRemove) throws IOException {
        String node = ExportedConsulService.markerNode(clusterId);
        if (agent.get("catalog/node/" + node).json().hasNonNull("Node")) {
            emptiedAtNanos = null;
            return true;
        }
        long sinceNanos = Objects.requireNonNullElse(emptiedAtNanos, clock.monotonicNanos());
        emptiedAtNanos = sinceNanos;
        if (nothingToRemove || clock.monotonicNanos() - sinceNanos >= REFILL_TIMEOUT.toNanos()) {
            put("catalog/register", node, ExportedConsulService.node(node, "registry.invalid", clusterId));
        } else {
            problems.add("removals, which are deferred until Consul's agents have refilled its catalog");
        }
        return false;
    }

    private void write(Map<InstanceKey, Supplier<CompletableFuture<?>>> writes)
            throws IOException, InterruptedException {
        Semaphore permits = new Semaphore(MAX_CONCURRENT_WRITES);
        Set<String> failures = Collections.synchronizedSet(new TreeSet<>());
        for (var write : writes.entrySet()) {
            permits.acquire();
            requireLeadership();
            var unused = completedFuture(write)
                    .thenCompose(each -> each.getValue().get())
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            failures.add(write.getKey() + ": "
                                    + ApiErrors.cause(failure).getMessage());
                        }
                        permits.release();
                    });
        }
        permits.acquire(MAX_CONCURRENT_WRITES);
        problems.addAll(failures);
    }

    private void exportInstances(ConsulCatalog local, RemoteConsulCatalog remote) throws IOException {
        Map<ExportedConsulService.Location, String> obsolete = new HashMap<>(remote.copies());
        Set<String> consulNodes = remote.originals().stream()
                .map(each -> each.node().name().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        Set<String> used = new HashSet<>();
        for (ConsulInstance listing : local.all()
                .filter(each -> isExportable(each) && !remote.failedServices().contains(each.name()))
                .toList()) {
            ExportedConsulService export = ExportedConsulService.of(local, listing, clusterId);
            used.add(export.location().node());
            if (consulNodes.contains(export.location().node())) {
                problems.add(
                        listing.key() + ": the node name " + export.location().node() + " is already in use in Consul");
            } else if (!ExportedConsulService.fingerprint(export.body()).equals(obsolete.remove(export.location()))) {
                put("catalog/register", listing.key(), export.body());
            }
        }
        for (ExportedConsulService.Location location : obsolete.keySet()) {
            // Deregistering the last copy on an external Consul node removes the whole node.
            ObjectNode node = ConsulJsonBuilder.object().put("Node", location.node());
            put(
                    "catalog/deregister",
                    location,
                    used.contains(location.node()) || !remote.failedServices().isEmpty()
                            ? node.put("ServiceID", location.id())
                            : node);
        }
    }

    private static boolean isExportable(ConsulInstance listing) {
        ConsulInstanceData document = listing.document();
        return !document.copied()
                && !document.node().meta().containsKey(ExportedConsulService.BRIDGE_META_KEY)
                && !document.host().isEmpty()
                && !listing.name().equalsIgnoreCase(ConsulCatalogQueries.CONSUL_SERVICE);
    }

    /** Sends a write to Consul. A rejection is recorded and not thrown, so that it does not block the other entries. */
    private void put(String path, Object subject, JsonNode body) throws IOException {
        requireLeadership();
        try {
            agent.put(path, body);
            lastRead = null;
        } catch (ConsulApiException e) {
            problems.add(subject + ": " + e.getMessage());
        }
    }

    private void requireLeadership() throws IOException {
        if (!isLeader.getAsBoolean() || Thread.currentThread().isInterrupted()) {
            throw new IOException("this node is no longer the leader");
        }
    }

    private void logIfChanged(Consumer<String> log, String message) {
        if (!message.equals(lastLogged)) {
            log.accept(MessageEscaper.escapeMessage(message));
        }
        lastLogged = message;
    }
}

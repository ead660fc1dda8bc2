package io.serviceregistry.node.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.auth.Credentials;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.node.service.InstanceDraft;
import io.serviceregistry.node.service.Registrations;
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
final class Bridge {
    /** How long Consul's agents get to refill an emptied catalog. They resync every minute, or every three in a cluster of 512 agents. */
    static final Duration REFILL = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(Bridge.class);
    static final Caller SELF = new Caller("", Duration.ofSeconds(10), Credentials.OF_THIS_NODE);

    /** Consul paths that are polled to detect changes. Their indexes advance with any service or check, and their responses are small. */
    private static final List<String> SIGNS = List.of("catalog/services", "health/state/warning");

    /** Maximum time between full comparisons, which catch changes that polling misses and retry rejected writes. */
    private static final Duration ROUND_AT_LEAST_EVERY = Duration.ofSeconds(15);

    /** Maximum number of concurrent registry writes: enough to be batched into one log entry, but too few to fill a write queue. */
    private static final int MAX_WRITES_AT_ONCE = 64;

    private final RemoteAgent agent;
    private final Catalogs catalogs;
    private final Registrations registrations;
    private final String clusterId;
    private final BooleanSupplier leads;
    private final Clock clock;
    private final List<String> troubles = new ArrayList<>();
    private List<String> compared = List.of();
    private long comparedAtNanos;
    private long comparedRevision;
    private @Nullable RemoteCatalog lastRead;
    private @Nullable Long emptiedAtNanos;
    private String said = "";

    Bridge(
            RemoteAgent agent,
            Catalogs catalogs,
            Registrations registrations,
            String clusterId,
            BooleanSupplier leads,
            Clock clock) {
        this.agent = agent;
        this.catalogs = catalogs;
        this.registrations = registrations;
        this.clusterId = clusterId;
        this.leads = leads;
        this.clock = clock;
    }

    /** Runs a synchronization round if this node is the leader and a round is due. Never throws. */
    void tick() {
        try {
            if (leads.getAsBoolean()) {
                roundIfDue();
                return;
            }
        } catch (IOException | ExecutionException | RuntimeException e) {
            say(LOG::warn, "Failed to synchronize with Consul; keeping all copied instances: " + Failures.cause(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        lastRead = null;
        emptiedAtNanos = null;
    }

    private void roundIfDue() throws IOException, ExecutionException, InterruptedException {
        long revision = here().marks().anything();
        List<String> signs = new ArrayList<>();
        for (String path : SIGNS) {
            signs.add(agent.get(path).index());
        }
        RemoteCatalog there = lastRead;
        if (there == null
                || !signs.equals(compared)
                || clock.monotonicNanos() - comparedAtNanos >= ROUND_AT_LEAST_EVERY.toNanos()) {
            there = RemoteCatalog.read(agent, clusterId);
            lastRead = there;
            comparedAtNanos = clock.monotonicNanos();
        } else if (revision == comparedRevision) {
            return;
        }

        troubles.clear();
        troubles.addAll(there.unreadable());
        bring(there, here());
        send(here(), there);
        compared = signs;
        comparedRevision = revision;
        if (troubles.isEmpty()) {
            say(LOG::info, "The bridge to Consul has copied both catalogs");
        } else {
            say(LOG::warn, "The bridge to Consul skipped " + troubles.size() + " entries, such as " + troubles.get(0));
        }
    }

    private Catalog here() throws ExecutionException, InterruptedException {
        return catalogs.readToWrite(SELF).get().catalog();
    }

    private void bring(RemoteCatalog there, Catalog here) throws IOException, InterruptedException {
        Map<InstanceKey, Listing> left = new HashMap<>();
        here.all()
                .filter(listing ->
                        listing.document().copied() && !there.unknown().contains(listing.name()))
                .forEach(copy -> left.put(copy.key(), copy));
        Map<InstanceKey, Supplier<CompletableFuture<?>>> writes = new LinkedHashMap<>();
        for (Registration original : there.originals()) {
            InstanceDraft draft = original.toDraft(here.namespace(), true);
            Listing copy = left.remove(draft.key());
            if (copy == null ? here.view().find(draft.key()).isEmpty() : differs(copy.spec(), draft)) {
                writes.put(draft.key(), () -> ServiceWrites.replace(registrations, SELF, here, draft));
            }
        }
        if (isWhole(left.isEmpty())) {
            left.forEach(
                    (key, copy) -> writes.put(key, () -> registrations.deregister(SELF, null, key, copy.leaseId())));
        }
        write(writes);
    }

    private static boolean differs(InstanceSpec copy, InstanceDraft draft) {
        return !copy.origin().equals(draft.origin())
                || !copy.metadata().equals(draft.metadata())
                || copy.status() != draft.status()
                || !copy.checks().stream()
                        .map(Check::status)
                        .toList()
                        .equals(draft.checks().stream().map(Check::status).toList());
    }

    /**
     * Returns true if the bridge's marker node exists in Consul, so that removals are safe. Otherwise restores the marker once the agents
     * have had time to refill the catalog, or if nothing would be removed. Called after the catalog was read, so that data loss during the
     * read is detected too.
     */
    private boolean isWhole(boolean missesNothing) throws IOException {
        String node = Export.ownNode(clusterId);
        if (agent.get("catalog/node/" + node).json().hasNonNull("Node")) {
            emptiedAtNanos = null;
            return true;
        }
        long sinceNanos = Objects.requireNonNullElse(emptiedAtNanos, clock.monotonicNanos());
        emptiedAtNanos = sinceNanos;
        if (missesNothing || clock.monotonicNanos() - sinceNanos >= REFILL.toNanos()) {
            put("catalog/register", node, Export.node(node, "registry.invalid", clusterId));
        } else {
            troubles.add("removals, which are deferred until Consul's agents have refilled its catalog");
        }
        return false;
    }

    private void write(Map<InstanceKey, Supplier<CompletableFuture<?>>> writes)
            throws IOException, InterruptedException {
        Semaphore places = new Semaphore(MAX_WRITES_AT_ONCE);
        Set<String> failures = Collections.synchronizedSet(new TreeSet<>());
        for (var write : writes.entrySet()) {
            places.acquire();
            requireLead();
            var unused = completedFuture(write)
                    .thenCompose(each -> each.getValue().get())
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            failures.add(write.getKey() + ": "
                                    + Failures.cause(failure).getMessage());
                        }
                        places.release();
                    });
        }
        places.acquire(MAX_WRITES_AT_ONCE);
        troubles.addAll(failures);
    }

    private void send(Catalog here, RemoteCatalog there) throws IOException {
        Map<Export.Place, String> left = new HashMap<>(there.copies());
        Set<String> foreign = there.originals().stream()
                .map(each -> each.node().name().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        Set<String> used = new HashSet<>();
        for (Listing listing : here.all()
                .filter(each -> isSent(each) && !there.unknown().contains(each.name()))
                .toList()) {
            Export export = Export.of(here, listing, clusterId);
            used.add(export.place().node());
            if (foreign.contains(export.place().node())) {
                troubles.add(
                        listing.key() + ": the node name " + export.place().node() + " is already in use in Consul");
            } else if (!Export.stamp(export.body()).equals(left.remove(export.place()))) {
                put("catalog/register", listing.key(), export.body());
            }
        }
        for (Export.Place place : left.keySet()) {
            // Deregistering the last copy on an external Consul node removes the whole node.
            ObjectNode node = Shapes.object().put("Node", place.node());
            put(
                    "catalog/deregister",
                    place,
                    used.contains(place.node()) || !there.unknown().isEmpty()
                            ? node.put("ServiceID", place.id())
                            : node);
        }
    }

    private static boolean isSent(Listing listing) {
        Document document = listing.document();
        return !document.copied()
                && !document.node().meta().containsKey(Export.MARK)
                && !document.host().isEmpty()
                && !listing.name().equalsIgnoreCase(CatalogQueries.CONSUL);
    }

    /** Sends a write to Consul. A rejection is recorded and not thrown, so that it does not block the other entries. */
    private void put(String path, Object what, JsonNode body) throws IOException {
        requireLead();
        try {
            agent.put(path, body);
            lastRead = null;
        } catch (Refusal e) {
            troubles.add(what + ": " + e.getMessage());
        }
    }

    private void requireLead() throws IOException {
        if (!leads.getAsBoolean() || Thread.currentThread().isInterrupted()) {
            throw new IOException("this node is no longer the leader");
        }
    }

    private void say(Consumer<String> log, String news) {
        if (!news.equals(said)) {
            log.accept(Quoted.message(news));
        }
        said = news;
    }
}

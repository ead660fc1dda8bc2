package io.serviceregistry.node.migration.eureka;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.internal.sync.Reconciler;
import io.serviceregistry.internal.sync.SyncInventory;
import io.serviceregistry.node.api.view.AuthorizedNamespaceView;
import io.serviceregistry.node.migration.bridge.BridgeRegistryAccess;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstance;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry.Name;
import io.serviceregistry.node.protocol.eureka.model.EurekaMapper;
import io.serviceregistry.node.protocol.eureka.model.EurekaStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Copies the registry's own instances to one Eureka server, marked with the cluster id. The server's list is stale and large, so the state
 * that was last sent stands in for it, and heartbeats detect where the server differs. Blocking; confined to its {@link EurekaBridge}.
 */
final class EurekaExporter implements Reconciler.Adapter<Name, EurekaListEntry, EurekaExporter.SentInstance> {
    /** Number of calls per replication batch. A batch of the largest instances stays below one megabyte. */
    private static final int BATCH_SIZE = 32;

    /** Eureka's default heartbeat interval, on which its self-preservation bases the expected number of renewals. */
    private static final Duration MAX_HEARTBEAT_INTERVAL = Duration.ofSeconds(30);

    /** How long a cancellation is retried. After that, the instance is left to the Eureka server's own eviction. */
    private static final Duration CANCEL_TIMEOUT = Duration.ofMinutes(10);

    /** An instance as it was last sent to the Eureka server. Unless it is {@code confirmed}, the server may or may not have it. */
    record SentInstance(EurekaListEntry listed, boolean confirmed, Set<Name> overriddenWith, long heartbeatAtNanos) {}

    private final EurekaPeerClient peer;
    private final BridgeRegistryAccess registry;
    private final Reconciler<Name, EurekaListEntry, SentInstance> reconciler;
    private final Map<Name, SentInstance> sent = new HashMap<>();
    private Map<Name, EurekaListEntry> all = Map.of();
    private SharedEurekaInstanceIds ids = new SharedEurekaInstanceIds(List.of());

    /** Creates an exporter. The {@code removed} instances will be cancelled on the server, unless they have been registered again. */
    EurekaExporter(EurekaPeerClient peer, BridgeRegistryAccess registry, Stream<EurekaListEntry> removed) {
        this.peer = peer;
        this.registry = registry;
        this.reconciler = new Reconciler<>(registry.clock()::monotonicNanos);
        removed.forEach(listed -> track(listed, false));
    }

    /** Sets the registry's state for the following calls. */
    void update(AuthorizedNamespaceView view) {
        all = EurekaListEntry.byName(view.instances(any -> true));
        ids = new SharedEurekaInstanceIds(all.values());
        sent.values().removeIf(last -> !all.containsKey(last.listed().name()) && isOverdue(last, CANCEL_TIMEOUT));
    }

    List<String> reconcile() throws IOException {
        return reconciler.reconcile(this);
    }

    /** Sends the current state of these instances, or their cancellation, even if they are copies. Returns the rejections. */
    List<String> forward(List<EurekaListEntry> changed, AuthorizedNamespaceView view) throws IOException {
        update(view);
        List<String> rejections =
                register(changed.stream().filter(each -> !each.deleted()).map(EurekaListEntry::name));
        cancel(
                changed.stream().filter(each -> each.deleted() && !all.containsKey(each.name())),
                (name, reason) -> rejections.add(name + ": " + reason));
        return rejections;
    }

    /** Stops tracking the instances whose clients have moved to the Eureka server, and sends it their status overrides. */
    List<String> handOver() throws IOException {
        List<EurekaListEntry> moved = sent.keySet().stream()
                .map(all::get)
                .filter(now -> now != null && !now.isLocal())
                .toList();
        try {
            return register(moved.stream()
                    .filter(SharedEurekaInstanceIds::isDisabledByOverride)
                    .map(EurekaListEntry::name));
        } finally {
            moved.forEach(listed -> sent.remove(listed.name()));
        }
    }

    /**
     * Sends the heartbeats that are due. An instance of another protocol has no real timestamp, so it always loses against a record that a
     * Eureka client left under the same id; that record is cancelled, so that the next registration succeeds.
     */
    List<String> renew() throws IOException {
        for (List<SentInstance> batch : batches(sent.values().stream()
                .filter(last -> all.containsKey(last.listed().name()) && isOverdue(last, Duration.ZERO)))) {
            Map<Name, Integer> statuses =
                    send(batch.stream().map(SentInstance::listed).toList(), "Heartbeat");
            for (SentInstance last : batch) {
                EurekaListEntry listed = last.listed();
                int status = statuses.getOrDefault(listed.name(), HTTP_OK);
                boolean shadowed = status == HTTP_CONFLICT
                        && !EurekaMapper.isEurekaRegistered(listed.instance())
                        && listed.view().isOffered();
                if (shadowed) {
                    var unused = send(List.of(listed), "Cancel");
                }
                boolean confirmed = last.confirmed() && status != HTTP_NOT_FOUND && !shadowed;
                sent.put(
                        listed.name(),
                        new SentInstance(listed, confirmed, last.overriddenWith(), nextHeartbeatNanos(listed)));
            }
        }
        return List.of();
    }

    @Override
    public SyncInventory<Name, EurekaListEntry> source() {
        return SyncInventory.of(all.values().stream(), EurekaListEntry::name, listed -> !listed.isLocal(), null);
    }

    @Override
    public SyncInventory<Name, SentInstance> target() {
        return new SyncInventory<>(Map.of(), sent, null);
    }

    @Override
    public boolean isUpToDate(SentInstance copy, EurekaListEntry original) {
        return copy.confirmed()
                && copy.listed().version().equals(original.version())
                && copy.overriddenWith().equals(ids.overriddenWith(original));
    }

    /**
     * Registers instances. The Eureka server keeps overrides across registrations, so each is set or deleted first, unless it belongs to
     * another instance with the same id.
     */
    @Override
    public void put(Map<Name, EurekaListEntry> originals, BiConsumer<Name, String> rejected) throws IOException {
        for (List<EurekaListEntry> batch : batches(originals.values().stream())) {
            batch.forEach(listed -> track(listed, false));
            var overridable = batch.stream().filter(listed -> !ids.hasOverriddenCopy(listed));
            Map<Name, Integer> overrides = send(overridable.toList(), this::overrideCall);
            Map<Name, Integer> statuses = send(batch, listed -> EurekaPeerClient.call("Register", toRegister(listed)));
            for (EurekaListEntry listed : batch) {
                Name name = listed.name();
                track(listed, isDone(name, overrides, rejected) && isDone(name, statuses, rejected));
            }
        }
    }

    @Override
    public void remove(Map<Name, SentInstance> copies, BiConsumer<Name, String> rejected) throws IOException {
        cancel(copies.values().stream().map(SentInstance::listed), rejected);
    }

    private List<String> register(Stream<Name> names) throws IOException {
        Map<Name, EurekaListEntry> current = new TreeMap<>();
        names.forEach(name -> current.computeIfAbsent(name, all::get));
        List<String> rejections = new ArrayList<>();
        put(current, (name, reason) -> rejections.add(name + ": " + reason));
        return rejections;
    }

    /** Cancels instances. Eureka cancels by id regardless of timestamps, so a heartbeat goes first: a 409 shows a newer record, which stays. */
    private void cancel(Stream<EurekaListEntry> instances, BiConsumer<Name, String> rejected) throws IOException {
        for (List<EurekaListEntry> batch : batches(instances)) {
            Map<Name, Integer> heartbeats = send(batch, "Heartbeat");
            var unchanged =
                    batch.stream().filter(each -> heartbeats.getOrDefault(each.name(), HTTP_OK) != HTTP_CONFLICT);
            Map<Name, Integer> statuses = send(unchanged.toList(), "Cancel");
            batch.stream()
                    .map(EurekaListEntry::name)
                    .filter(name -> isDone(name, statuses, rejected))
                    .forEach(sent::remove);
        }
    }

    private ObjectNode overrideCall(EurekaListEntry listed) {
        EurekaInstance instance = toRegister(listed);
        return EurekaPeerClient.call(
                instance.override() == EurekaStatus.UNKNOWN ? "DeleteStatusOverride" : "StatusUpdate", instance);
    }

    /**
     * Returns an instance as it is registered. An override is sent as a plain status, which the server accepts from a peer and does not apply
     * to other instances with the same id. Only a copy with a unique id gets a real override, because its client registers with the server.
     */
    private EurekaInstance toRegister(EurekaListEntry listed) {
        EurekaInstance entry = listed.isLocal() ? listed.toEureka().sentBy(registry.clusterId()) : listed.toEureka();
        return listed.isLocal() || ids.isShared(listed)
                ? entry.withStatus(entry.status(), EurekaStatus.UNKNOWN)
                : entry;
    }

    private Map<Name, Integer> send(List<EurekaListEntry> batch, String action) throws IOException {
        return send(batch, listed -> EurekaPeerClient.call(action, listed.toEureka()));
    }

    /** Sends one call for each instance, and returns their HTTP statuses. */
    private Map<Name, Integer> send(List<EurekaListEntry> batch, Function<EurekaListEntry, ObjectNode> call)
            throws IOException {
        Iterator<Integer> statuses =
                peer.send(batch.stream().map(call).toList()).iterator();
        Map<Name, Integer> byName = new HashMap<>();
        batch.forEach(listed -> byName.put(listed.name(), statuses.next()));
        return byName;
    }

    /** Returns true if an instance's call succeeded or was not needed. Otherwise reports the rejection. */
    private static boolean isDone(Name name, Map<Name, Integer> statuses, BiConsumer<Name, String> rejected) {
        int status = statuses.getOrDefault(name, HTTP_OK);
        boolean done = status / 100 == 2 || status == HTTP_NOT_FOUND;
        if (!done) {
            rejected.accept(name, "Eureka returned status " + status);
        }
        return done;
    }

    /** Records that an instance was sent. Only a confirmed registration postpones the next heartbeat. */
    private void track(EurekaListEntry listed, boolean confirmed) {
        SentInstance last = sent.get(listed.name());
        long atNanos = last == null || confirmed ? nextHeartbeatNanos(listed) : last.heartbeatAtNanos();
        sent.put(listed.name(), new SentInstance(listed, confirmed, ids.overriddenWith(listed), atNanos));
    }

    private boolean isOverdue(SentInstance last, Duration by) {
        return registry.clock().monotonicNanos() - last.heartbeatAtNanos() >= by.toNanos();
    }

    private long nextHeartbeatNanos(EurekaListEntry listed) {
        EurekaInstance instance = EurekaMapper.instance(listed.instance());
        Duration interval = Collections.min(
                List.of(instance.renewalInterval(), instance.ttl().dividedBy(3), MAX_HEARTBEAT_INTERVAL));
        return registry.clock().monotonicNanos() + interval.toNanos();
    }

    private static <T> List<List<T>> batches(Stream<T> items) {
        List<T> all = items.toList();
        return IntStream.iterate(0, from -> from < all.size(), from -> from + BATCH_SIZE)
                .mapToObj(from -> all.subList(from, Math.min(all.size(), from + BATCH_SIZE)))
                .toList();
    }
}

package io.serviceregistry.node.migration.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.internal.sync.Reconciler;
import io.serviceregistry.internal.sync.SyncInventory;
import io.serviceregistry.node.protocol.consul.ConsulCatalogQueries;
import io.serviceregistry.node.protocol.consul.ConsulJsonBuilder;
import io.serviceregistry.node.protocol.consul.ConsulResponses;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import java.io.IOException;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies the registry's instances into a real Consul. They are placed on external nodes that are marked with the cluster id, because a
 * Consul agent removes unknown services from its own node. A copy is compared by its {@link #fingerprint}. Used for one round.
 */
final class ConsulExporter implements Reconciler.Adapter<ConsulExporter.Location, ConsulInstance, String> {
    /** The node metadata key that marks the Consul nodes created by the bridge. Its value is the registry's cluster id. */
    static final String BRIDGE_META_KEY = "registry-bridge";

    /** Consul rejects a longer metadata value. */
    private static final int MAX_META_VALUE_BYTES = 512;

    /** The key breaks ties, so that every round chooses the same instance. */
    private static final Comparator<ConsulInstance> NODE_SOURCE_ORDER =
            ConsulInstance.BY_TRUST.thenComparing(ConsulInstance::key);

    /** The node name and service id of an exported instance in Consul. */
    record Location(String node, String id) {}

    private final ConsulCatalog local;
    private final RemoteConsulCatalog remote;
    private final String clusterId;
    private final SyncInventory<Location, ConsulInstance> source;

    /** The instance that describes each exported node. Consul stores a node once, so all copies on it must send the same fields. */
    private final Map<String, ConsulInstance> nodeSources;

    /**
     * @param seen if not null, only the copies at these locations may be removed. The locations of the current instances are added to it
     */
    ConsulExporter(ConsulCatalog local, RemoteConsulCatalog remote, String clusterId, @Nullable Set<Location> seen) {
        this.local = local;
        this.remote = remote;
        this.clusterId = clusterId;
        this.source = SyncInventory.of(
                local.all().filter(ConsulExporter::isExportable),
                this::location,
                ConsulExporter::isCopy,
                seen == null ? null : at -> !seen.contains(at));
        this.nodeSources = source.originals().entrySet().stream()
                .collect(Collectors.toMap(
                        each -> each.getKey().node(), Map.Entry::getValue, BinaryOperator.maxBy(NODE_SOURCE_ORDER)));
        if (seen != null) {
            seen.addAll(source.originals().keySet());
        }
    }

    @Override
    public SyncInventory<Location, ConsulInstance> source() {
        return source;
    }

    @Override
    public SyncInventory<Location, String> target() {
        return new SyncInventory<>(Map.of(), remote.copies, key -> {
            ConsulInstance original = source.originals().get(key);
            return original != null && remote.failedServices.contains(original.name());
        });
    }

    @Override
    public boolean isUpToDate(String copy, ConsulInstance original) {
        return copy.equals(fingerprint(registration(original)));
    }

    @Override
    public void put(Map<Location, ConsulInstance> originals, BiConsumer<Location, String> rejected) throws IOException {
        Set<String> foreignNodes = remote.originals.stream()
                .map(each -> each.node().name().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        for (ConsulInstance original : originals.values()) {
            Location at = location(original);
            if (foreignNodes.contains(at.node())) {
                rejected.accept(at, "the node name is already in use in Consul");
            } else {
                remote.put("catalog/register", registration(original), reason -> rejected.accept(at, reason));
            }
        }
    }

    @Override
    public void remove(Map<Location, String> copies, BiConsumer<Location, String> rejected) throws IOException {
        Set<String> used = Stream.concat(source.originals().keySet().stream(), remote.copies.keySet().stream())
                .filter(at -> !copies.containsKey(at))
                .map(Location::node)
                .collect(Collectors.toSet());
        for (Location at : copies.keySet()) {
            // Without a ServiceID, Consul removes the whole node, which is right for its last copy.
            ObjectNode body = ConsulJsonBuilder.object().put("Node", at.node());
            if (used.contains(at.node()) || !remote.failedServices.isEmpty()) {
                body.put("ServiceID", at.id());
            }
            remote.put("catalog/deregister", body, reason -> rejected.accept(at, reason));
        }
    }

    /** Returns the name of the marker node that the bridge registers in Consul to detect that the catalog was lost. */
    static String markerNode(String clusterId) {
        return "registry-" + clusterId;
    }

    static ObjectNode node(String name, String address, String clusterId) {
        ObjectNode json = ConsulJsonBuilder.object().put("Node", name).put("Address", address);
        json.putObject("NodeMeta").put(BRIDGE_META_KEY, clusterId);
        return json;
    }

    /** Returns a text that is equal for a registration body and the resulting Consul entry, regardless of the fields that Consul adds. */
    static String fingerprint(JsonNode json) {
        String checkId = "service:" + json.at("/Service/ID").asText();
        for (JsonNode check : json.path("Checks")) {
            if (check.path("CheckID").asText().equals(checkId)) {
                return check.path("Status").asText() + ' ' + check.path("Notes").asText();
            }
        }
        return "";
    }

    private static boolean isExportable(ConsulInstance instance) {
        return !instance.document().host().isEmpty()
                && !instance.name().equalsIgnoreCase(ConsulCatalogQueries.CONSUL_SERVICE);
    }

    /** Returns true if this bridge imported the instance, or if the bridge of another cluster exported it to this registry. */
    private static boolean isCopy(ConsulInstance instance) {
        return instance.document().copied() || instance.document().node().meta().containsKey(BRIDGE_META_KEY);
    }

    private Location location(ConsulInstance instance) {
        return new Location(
                (markerNode(clusterId) + '-' + instance.node()).toLowerCase(Locale.ROOT),
                instance.isConsulRegistered() && !instance.isGuest()
                        ? instance.id()
                        : instance.name() + ':' + instance.id());
    }

    /** Returns the body of {@code catalog/register} for an instance. */
    private ObjectNode registration(ConsulInstance instance) {
        Location at = location(instance);
        String host = instance.document().host();
        String address = instance.document().service().address();
        ObjectNode service = ConsulJsonBuilder.definition(local, instance)
                .put("ID", at.id())
                .put("Address", address.isEmpty() ? host : address);
        addValidMeta(instance.meta(), service.putObject("Meta"));
        ObjectNode body = exportedNode(at.node(), nodeSources.getOrDefault(at.node(), instance))
                .set("Service", service);
        UUID digest = UUID.nameUUIDFromBytes(ConsulResponses.bytes(body));
        body.putArray("Checks")
                .addObject()
                .put("CheckID", "service:" + at.id())
                .put("ServiceID", at.id())
                .put("Name", "Status in the registry")
                .put("Status", ConsulInstance.statusName(instance.status()))
                .put("Notes", "Copy " + digest);
        return body;
    }

    /** Returns the node of an instance under another name, with the addresses and metadata by which Consul's readers select it. */
    private ObjectNode exportedNode(String name, ConsulInstance instance) {
        ConsulInstanceData.Node original = instance.nodeData();
        ObjectNode json =
                node(name, original.address().isEmpty() ? instance.document().host() : original.address(), clusterId);
        addValidMeta(original.meta(), json.withObjectProperty("NodeMeta"));
        new TreeMap<>(original.taggedAddresses()).forEach(json.putObject("TaggedAddresses")::put);
        return json;
    }

    /** Adds the entries that Consul accepts, and keeps those that the target already has. */
    private static void addValidMeta(Map<String, String> meta, ObjectNode target) {
        new TreeMap<>(meta).forEach((key, value) -> {
            if (target.size() < ConsulRegistration.MAX_META
                    && !target.has(key)
                    && ConsulRegistration.META_KEY.matcher(key).matches()
                    && value.getBytes(UTF_8).length <= MAX_META_VALUE_BYTES) {
                target.put(key, value);
            }
        });
    }
}

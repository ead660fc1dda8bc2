package io.serviceregistry.node.sync.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.protocol.consul.ConsulJsonBuilder;
import io.serviceregistry.node.protocol.consul.ConsulResponses;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * A registry instance as the bridge registers it in a real Consul. It is placed on an external node that is marked with the cluster id,
 * because a Consul agent removes unknown services from its own node.
 *
 * @param body the request body for {@code catalog/register}
 */
public record ExportedConsulService(Location location, ObjectNode body) {
    /** The node metadata key that marks the Consul nodes created by the bridge. Its value is the registry's cluster id. */
    static final String BRIDGE_META_KEY = "registry-bridge";

    // The metadata keys that Consul accepts. It rejects a service whose metadata violates this pattern or the two
    // limits below.
    public static final Pattern META_KEY = Pattern.compile("(?!consul-)[\\w-]{1,128}");
    private static final int MAX_META_VALUE_BYTES = 512;
    public static final int MAX_META = 64;

    /** The node name and service id of an exported instance in Consul. */
    record Location(String node, String id) {}

    static ExportedConsulService of(ConsulCatalog catalog, ConsulInstance listing, String clusterId) {
        Location location = new Location(
                (markerNode(clusterId) + '-' + listing.node()).toLowerCase(Locale.ROOT),
                listing.isConsulRegistered() && !listing.isGuest()
                        ? listing.id()
                        : listing.name() + ':' + listing.id());
        String host = listing.document().host();
        String address = listing.document().service().address();
        ObjectNode service = ConsulJsonBuilder.definition(catalog, listing)
                .put("ID", location.id())
                .put("Address", address.isEmpty() ? host : address);
        ObjectNode meta = service.putObject("Meta");
        listing.meta().entrySet().stream()
                .filter(pair -> META_KEY.matcher(pair.getKey()).matches()
                        && pair.getValue().getBytes(UTF_8).length <= MAX_META_VALUE_BYTES)
                .limit(MAX_META)
                .forEach(pair -> meta.put(pair.getKey(), pair.getValue()));
        ObjectNode body = node(location.node(), host, clusterId);
        body.set("Service", service);
        body.putArray("Checks")
                .addObject()
                .put("CheckID", "service:" + location.id())
                .put("ServiceID", location.id())
                .put("Name", "Status in the registry")
                .put("Status", ConsulInstance.statusName(listing.status()))
                .put("Notes", "Copy " + UUID.nameUUIDFromBytes(ConsulResponses.bytes(service)));
        return new ExportedConsulService(location, body);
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

    /**
     * Returns a fingerprint that is equal for a registration body and the resulting Consul entry, regardless of the fields that Consul
     * adds.
     */
    static String fingerprint(JsonNode json) {
        for (JsonNode check : json.path("Checks")) {
            if (check.path("CheckID")
                    .asText()
                    .equals("service:" + json.at("/Service/ID").asText())) {
                return check.path("Status").asText() + ' ' + check.path("Notes").asText();
            }
        }
        return "";
    }
}

package io.serviceregistry.node.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * A registry instance as the bridge registers it in a real Consul. It is placed on an external node that is marked with the cluster id,
 * because a Consul agent removes unknown services from its own node.
 *
 * @param body the request body for {@code catalog/register}
 */
record Export(Place place, ObjectNode body) {
    /** The node metadata key that marks the Consul nodes created by the bridge. Its value is the registry's cluster id. */
    static final String MARK = "registry-bridge";

    // The metadata keys that Consul accepts. It rejects a service whose metadata violates this pattern or the two
    // limits below.
    static final Pattern META_KEY = Pattern.compile("(?!consul-)[\\w-]{1,128}");
    private static final int MAX_META_VALUE_BYTES = 512;
    static final int MAX_META = 64;

    /** The node name and service id of an exported instance in Consul. */
    record Place(String node, String id) {}

    static Export of(Catalog catalog, Listing listing, String clusterId) {
        Place place = new Place(
                (ownNode(clusterId) + '-' + listing.node()).toLowerCase(Locale.ROOT),
                listing.isOfThisDoor() && !listing.isGuest() ? listing.id() : listing.name() + ':' + listing.id());
        String host = listing.document().host();
        String address = listing.document().service().address();
        ObjectNode service = Shapes.definition(catalog, listing)
                .put("ID", place.id())
                .put("Address", address.isEmpty() ? host : address);
        ObjectNode meta = service.putObject("Meta");
        listing.meta().entrySet().stream()
                .filter(pair -> META_KEY.matcher(pair.getKey()).matches()
                        && pair.getValue().getBytes(UTF_8).length <= MAX_META_VALUE_BYTES)
                .limit(MAX_META)
                .forEach(pair -> meta.put(pair.getKey(), pair.getValue()));
        ObjectNode body = node(place.node(), host, clusterId);
        body.set("Service", service);
        body.putArray("Checks")
                .addObject()
                .put("CheckID", "service:" + place.id())
                .put("ServiceID", place.id())
                .put("Name", "Status in the registry")
                .put("Status", Listing.word(listing.status()))
                .put("Notes", "Copy " + UUID.nameUUIDFromBytes(Answers.bytes(service)));
        return new Export(place, body);
    }

    /** Returns the name of the marker node that the bridge registers in Consul to detect that the catalog was lost. */
    static String ownNode(String clusterId) {
        return "registry-" + clusterId;
    }

    static ObjectNode node(String name, String address, String clusterId) {
        ObjectNode json = Shapes.object().put("Node", name).put("Address", address);
        json.putObject("NodeMeta").put(MARK, clusterId);
        return json;
    }

    /**
     * Returns a fingerprint that is equal for a registration body and the resulting Consul entry, regardless of the fields that Consul
     * adds.
     */
    static String stamp(JsonNode json) {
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

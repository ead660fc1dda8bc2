package io.serviceregistry.node.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * An instance as the bridge registers it in Consul. It stands on an external node that bears the cluster's mark: an agent would remove
 * from its own node what it does not know.
 *
 * @param body of {@code catalog/register}
 */
record Export(Place place, ObjectNode body) {
    /** The key of the node's metadata; its value is the id of the cluster. */
    static final String MARK = "registry-bridge";

    // Consul refuses a service for metadata beyond these.
    static final Pattern META_KEY = Pattern.compile("(?!consul-)[\\w-]{1,128}");
    private static final int MAX_META_VALUE_BYTES = 512;
    static final int MAX_META = 64;

    /** Where a copy is. */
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

    /** The node by which the bridge knows a catalog again. */
    static String ownNode(String clusterId) {
        return "registry-" + clusterId;
    }

    static ObjectNode node(String name, String address, String clusterId) {
        ObjectNode json = Shapes.object().put("Node", name).put("Address", address);
        json.putObject("NodeMeta").put(MARK, clusterId);
        return json;
    }

    /** Equal for a body and the entry that Consul makes of it, whatever Consul adds. */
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

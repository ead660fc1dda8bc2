package io.serviceregistry.node.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.core.model.Instance;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Builds the JSON objects of Consul API responses. Arrays and maps are never {@code null}. */
record Shapes(String datacenter) {
    private static final JsonMapper JSON = new JsonMapper();

    static ObjectNode object() {
        return JSON.createObjectNode();
    }

    /** Returns the JSON of a Consul node. The registry does not store nodes separately, so their indexes are always 1. */
    ObjectNode node(Document.Node node) {
        ObjectNode json = object().put(
                        "ID",
                        UUID.nameUUIDFromBytes(node.name().getBytes(UTF_8)).toString())
                .put("Node", node.name())
                .put("Address", node.address())
                .put("Datacenter", datacenter);
        // The kiwi Consul client finds no instances without a wan address.
        json.putObject("TaggedAddresses").put("lan", node.address()).put("wan", node.address());
        node.meta().forEach(json.putObject("Meta")::put);
        return json.put("CreateIndex", 1).put("ModifyIndex", 1);
    }

    ObjectNode service(Catalog catalog, Listing listing) {
        return indexed(definition(catalog, listing).put("Datacenter", datacenter), listing);
    }

    /** Returns a service definition in the form that {@code catalog/register} accepts. */
    static ObjectNode definition(Catalog catalog, Listing listing) {
        Document.Service service = listing.document().service();
        Weights weights = catalog.weights(listing);
        ObjectNode json = object().put("ID", service.id())
                .put("Service", listing.name())
                .put("Kind", "")
                .put("Address", service.address())
                .put("Port", service.port())
                .put("EnableTagOverride", service.tagOverride());
        service.tags().forEach(json.putArray("Tags")::add);
        listing.meta().forEach(json.putObject("Meta")::put);
        json.putObject("Weights").put("Passing", weights.passing()).put("Warning", weights.warning());
        ObjectNode tagged = json.putObject("TaggedAddresses");
        service.taggedAddresses()
                .forEach((name, at) ->
                        tagged.putObject(name).put("Address", at.host()).put("Port", at.port()));
        return json;
    }

    /** Returns an element of {@code catalog/service}, which combines the node and the service in one object. */
    ObjectNode row(Catalog catalog, Listing listing) {
        ObjectNode json = node(listing.document().node());
        json.set("NodeMeta", json.remove("Meta"));
        definition(catalog, listing)
                .properties()
                .forEach(field -> json.set("Service" + field.getKey().replace("Service", "Name"), field.getValue()));
        return indexed(json, listing);
    }

    /** Returns an element of {@code health/service}. */
    ObjectNode health(Catalog catalog, Listing listing) {
        ObjectNode json = object();
        json.set("Node", node(listing.document().node()));
        json.set("Service", service(catalog, listing));
        checks(Stream.of(listing)).forEach(json.putArray("Checks")::add);
        return json;
    }

    /** Returns the JSON of the instances' checks. A node's maintenance check appears once, even if several of its instances have it. */
    static Stream<ObjectNode> checks(Stream<Listing> listings) {
        Set<String> away = new HashSet<>();
        return listings.flatMap(listing -> listing.checks().stream()
                .filter(check -> !isOfNode(check) || away.add(listing.node()))
                .map(check -> check(listing, check)));
    }

    static ObjectNode byField(String field, Stream<ObjectNode> rows) {
        ObjectNode json = object();
        rows.forEach(row -> json.set(row.path(field).asText(), row));
        return json;
    }

    static ObjectNode check(Listing listing, Listing.Shown check) {
        Document.Label label = check.label();
        boolean ofNode = isOfNode(check);
        ObjectNode json = object().put("Node", listing.node())
                .put("CheckID", label.id())
                .put("Name", label.name())
                .put("Status", Listing.word(check.status()))
                .put("Notes", label.notes())
                .put("Output", check.output())
                .put("ServiceID", ofNode ? "" : listing.id())
                .put("ServiceName", ofNode ? "" : listing.name())
                .put("Type", label.type());
        (ofNode ? List.<String>of() : listing.document().service().tags()).forEach(json.putArray("ServiceTags")::add);
        json.putObject("Definition");
        return indexed(json, listing);
    }

    static boolean isOfNode(Listing.Shown check) {
        return check.label().type().equals(Listing.MAINTENANCE)
                && check.label().id().equals(Listing.NODE_MAINTENANCE);
    }

    private static ObjectNode indexed(ObjectNode json, Listing listing) {
        Instance instance = listing.view().instance();
        return json.put("CreateIndex", Topic.indexOf(instance.registeredRevision()))
                .put("ModifyIndex", Topic.indexOf(instance.modifiedRevision()));
    }
}

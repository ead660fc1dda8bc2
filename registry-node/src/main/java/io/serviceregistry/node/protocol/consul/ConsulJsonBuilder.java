package io.serviceregistry.node.protocol.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.util.NetUtil;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryTopic;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.model.CatalogCheckSecrets;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulWeights;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Builds the JSON objects of Consul API responses. Arrays and maps are never {@code null}.
 *
 * @param peer true if the request selected the datacenter as a peer, so that nodes, services and checks have a {@code PeerName}
 * @param namespace the {@code Namespace} of services and checks, or empty to omit it as Consul without namespaces does
 */
public record ConsulJsonBuilder(String datacenter, boolean peer, String namespace) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final List<String> NETWORKS = List.of("lan", "wan");

    public ConsulJsonBuilder(String datacenter) {
        this(datacenter, false, "");
    }

    /** Returns a builder for the same namespace in a datacenter. */
    ConsulJsonBuilder in(String other, boolean isPeer) {
        return new ConsulJsonBuilder(other, isPeer, namespace);
    }

    /** Adds the {@code PeerName} and the {@code Namespace} to a service or check, if there are any. */
    ObjectNode withScope(ObjectNode json) {
        return withPeer(withNamespace(json));
    }

    ObjectNode withNamespace(ObjectNode json) {
        return namespace.isEmpty() ? json : json.put("Namespace", namespace);
    }

    private ObjectNode withPeer(ObjectNode json) {
        return peer ? json.put("PeerName", datacenter) : json;
    }

    public static ObjectNode object() {
        return JSON.createObjectNode();
    }

    /** Returns the JSON of the Consul node of an instance. The indexes of a node that is not stored are 1. */
    ObjectNode node(ConsulInstance listing) {
        ConsulInstanceData.Node node = listing.nodeData();
        ObjectNode json = object().put("ID", nodeId(node))
                .put("Node", node.name())
                .put("Address", node.address())
                .put("Datacenter", datacenter);
        // The kiwi Consul client finds no instances without a wan address.
        ObjectNode tagged =
                json.putObject("TaggedAddresses").put("lan", node.address()).put("wan", node.address());
        node.taggedAddresses().forEach(tagged::put);
        if (!node.external()) {
            for (String network : NETWORKS) {
                JsonNode address = tagged.path(network);
                findFamily(address.asText()).ifPresent(family -> tagged.putIfAbsent(network + family, address));
            }
        }
        node.meta().forEach(withPeer(json).putObject("Meta")::put);
        StoredConsulNode stored = listing.storedNode();
        return stored == null ? json.put("CreateIndex", 1).put("ModifyIndex", 1) : withIndexes(json, stored.record());
    }

    /** Returns the id of a node, or one that is derived from its name if it has none. */
    static String nodeId(ConsulInstanceData.Node node) {
        return node.id().isEmpty()
                ? UUID.nameUUIDFromBytes(node.name().getBytes(UTF_8)).toString()
                : node.id();
    }

    ObjectNode service(ConsulCatalog catalog, ConsulInstance listing) {
        return withIndexes(withScope(definition(catalog, listing)).put("Datacenter", datacenter), listing);
    }

    /** Returns a service definition in the form that {@code catalog/register} accepts. */
    public static ObjectNode definition(ConsulCatalog catalog, ConsulInstance listing) {
        ConsulInstanceData.Service service = listing.document().service();
        ConsulWeights weights = catalog.weights(listing);
        ObjectNode json = object().put("ID", service.id())
                .put("Service", listing.name())
                .put("Kind", "")
                .put("Address", service.address())
                .put("Port", service.port())
                .put("EnableTagOverride", service.tagOverride());
        listing.tags().forEach(json.putArray("Tags")::add);
        listing.meta().forEach(json.putObject("Meta")::put);
        json.putObject("Weights").put("Passing", weights.passing()).put("Warning", weights.warning());
        ObjectNode tagged = json.putObject("TaggedAddresses");
        if (listing.followsNode() && !listing.document().node().external()) {
            findFamily(service.address())
                    .ifPresent(family -> NETWORKS.forEach(network -> tagged.putObject(network + family)
                            .put("Address", service.address())
                            .put("Port", service.port())));
        }
        service.taggedAddresses()
                .forEach((name, at) ->
                        tagged.putObject(name).put("Address", at.host()).put("Port", at.port()));
        service.ports()
                .forEach(each -> json.withArray("Ports")
                        .addObject()
                        .put("Name", each.name())
                        .put("Port", each.port())
                        .put("Default", each.primary()));
        if (!service.socketPath().isEmpty()) {
            json.put("SocketPath", service.socketPath());
        }
        if (!service.region().isEmpty() || !service.zone().isEmpty()) {
            json.putObject("Locality").put("Region", service.region()).put("Zone", service.zone());
        }
        return json;
    }

    /** Returns the suffix of the tagged addresses that a Consul agent adds for an IP address, or empty for any other text. */
    private static Optional<String> findFamily(String address) {
        if (NetUtil.isValidIpV4Address(address)) {
            return Optional.of("_ipv4");
        }
        return NetUtil.isValidIpV6Address(address) ? Optional.of("_ipv6") : Optional.empty();
    }

    /** Returns an element of {@code catalog/service}, which combines the node and the service in one object. */
    ObjectNode catalogRow(ConsulCatalog catalog, ConsulInstance listing) {
        ObjectNode json = node(listing);
        json.set("NodeMeta", json.remove("Meta"));
        definition(catalog, listing)
                .properties()
                .forEach(field -> json.set("Service" + field.getKey().replace("Service", "Name"), field.getValue()));
        return withIndexes(withNamespace(json), listing);
    }

    /** Returns an element of {@code health/service}. */
    ObjectNode health(ConsulCatalog catalog, ConsulInstance listing) {
        ObjectNode json = object();
        json.set("Node", node(listing));
        json.set("Service", service(catalog, listing));
        checks(Stream.of(listing)).map(this::withScope).forEach(json.putArray("Checks")::add);
        return json;
    }

    /** Returns the JSON of the instances' checks. A node's check appears once, even if several of its instances have it. */
    static Stream<ObjectNode> checks(Stream<ConsulInstance> listings) {
        Set<List<String>> nodeChecks = new HashSet<>();
        return listings.flatMap(listing -> listing.checks().stream()
                .filter(check -> !check.ofNode()
                        || nodeChecks.add(List.of(listing.node(), check.label().id())))
                .map(check -> check(listing, check)));
    }

    static ObjectNode byField(String field, Stream<ObjectNode> rows) {
        ObjectNode json = object();
        rows.forEach(catalogRow -> json.set(catalogRow.path(field).asText(), catalogRow));
        return json;
    }

    static ObjectNode check(ConsulInstance listing, ConsulInstance.CheckState check) {
        ConsulInstanceData.CheckLabel label = check.label();
        boolean nodeCheck = check.ofNode();
        ObjectNode json = object().put("Node", listing.node())
                .put("CheckID", label.id())
                .put("Name", label.name())
                .put("Status", ConsulInstance.statusName(check.status()))
                .put("Notes", label.notes())
                .put("Output", check.output())
                .put("ServiceID", nodeCheck ? "" : listing.id())
                .put("ServiceName", nodeCheck ? "" : listing.name())
                .put("Type", label.type());
        (nodeCheck ? List.<String>of() : listing.tags()).forEach(json.putArray("ServiceTags")::add);
        json.set("Definition", CatalogCheckSecrets.hide(label.definition()));
        StoredConsulNode stored = listing.storedNode();
        return withIndexes(json, nodeCheck && stored != null ? stored.record() : listing);
    }

    private static ObjectNode withIndexes(ObjectNode json, ConsulInstance listing) {
        Instance instance = listing.view().instance();
        return json.put("CreateIndex", BlockingQueryTopic.indexOf(instance.registeredRevision()))
                .put("ModifyIndex", BlockingQueryTopic.indexOf(instance.modifiedRevision()));
    }
}

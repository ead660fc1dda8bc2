package io.serviceregistry.node.protocol.consul.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.serviceregistry.internal.consul.ConsulMapping;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The Consul-specific fields of an instance. They are stored as JSON in the instance's {@link ProtocolSpecificData}, so the component names are a storage
 * format: components may be added, but never renamed.
 *
 * @param copied true if the bridge copied the instance from a real Consul
 * @param extraMeta the entries of {@code Meta} that do not fit into the instance's metadata
 */
public record ConsulInstanceData(
        Node node,
        Service service,
        List<CheckLabel> checks,
        Maintenance maintenance,
        boolean copied,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> extraMeta) {
    public static final String PROTOCOL = ConsulOriginFields.PROTOCOL;

    private static final Pattern NODE_AND_ID = Pattern.compile("([^/]+)/(.+)");
    private static final Pattern PERCENT_ENCODED = Pattern.compile("(?:%\\p{XDigit}{2})+");
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    /** Parsed documents, weighed by their length. A write reads an instance's document several times in a row. */
    private static final BoundedCache<String, ConsulInstanceData> RECENT =
            BoundedCache.expiring(64 << 10, (document, parsed) -> document.length());

    public ConsulInstanceData {
        extraMeta = Objects.requireNonNullElse(extraMeta, Map.of()); // null if absent in the stored JSON
    }

    /**
     * A Consul node: a host of services, within which service ids are unique.
     *
     * @param guest true if the registrant of the service lacked the permission for the node's name
     * @param external true if the service or node was registered through {@code catalog/register}, and not through an agent endpoint
     * @param id the node's UUID, or empty if none was given
     * @param synced the state of the {@link StoredConsulNode} that was last applied to the service, or null if the node is not stored
     */
    public record Node(
            String name,
            String address,
            Map<String, String> meta,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean guest,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean external,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String id,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> taggedAddresses,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            SyncedState synced) {

        private static final Pattern ID = Pattern.compile("|\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

        public Node {
            id = Objects.requireNonNullElse(id, ""); // null if absent in the stored JSON
            taggedAddresses = Objects.requireNonNullElse(taggedAddresses, Map.of());
        }

        public Node(String name, String address, Map<String, String> meta) {
            this(name, address, meta, false, false, "", Map.of(), null);
        }

        /** Parses the fields of a node. {@code metaField} is the name of the field that contains its metadata. */
        public static Node read(String name, ConsulJsonObject body, String metaField) {
            if (!ID.matcher(body.text("ID")).matches()) {
                throw ConsulApiException.invalid(
                        "Bad node ID: " + MessageEscaper.quote(body.text("ID")) + " (expected: a UUID)");
            }
            return new Node(
                    name,
                    ConsulRegistration.host("node", body.text("Address")),
                    body.map(metaField, ConsulJsonObject::text),
                    false,
                    false,
                    body.text("ID"),
                    body.map("TaggedAddresses", ConsulJsonObject::text),
                    null);
        }

        public Node asGuest(boolean isGuest) {
            return new Node(name, address, meta, isGuest, external, id, taggedAddresses, synced);
        }

        public Node asExternal(boolean isExternal) {
            return new Node(name, address, meta, guest, isExternal, id, taggedAddresses, synced);
        }

        public Node withAddress(String other) {
            return new Node(name, other, meta, guest, external, id, taggedAddresses, synced);
        }

        public Node withId(String other) {
            return new Node(name, address, meta, guest, external, other, taggedAddresses, synced);
        }

        public Node withMeta(Map<String, String> other) {
            return new Node(name, address, other, guest, external, id, taggedAddresses, synced);
        }

        public Node withSynced(@Nullable SyncedState other) {
            return new Node(name, address, meta, guest, external, id, taggedAddresses, other);
        }

        /** Returns this node with the fields that a heartbeat contains replaced. */
        public Node updatedBy(ConsulJsonObject heartbeat) {
            Node given = read(name, heartbeat, "NodeMeta");
            return new Node(
                    name,
                    given.address.isEmpty() ? address : given.address,
                    heartbeat.isPresent("NodeMeta") ? given.meta : meta,
                    false,
                    false,
                    given.id.isEmpty() ? id : given.id,
                    heartbeat.isPresent("TaggedAddresses") ? given.taggedAddresses : taggedAddresses,
                    null);
        }
    }

    /**
     * The state of a stored Consul node, as one of its services records it.
     *
     * @param digest identifies the node's fields and check results. A new digest changes the service, and so wakes its blocking queries
     * @param status the worst status of the node's checks
     * @param cause the id of the check that has this status
     * @param agentFailed true if the node's agent has stopped sending heartbeats
     */
    public record SyncedState(String digest, CheckStatus status, String cause, boolean agentFailed) {}

    /** A Consul service exactly as it was registered: {@code address} may be empty, and {@code tags} keep their order and spaces. */
    public record Service(
            String id,
            String address,
            int port,
            List<String> tags,
            int passing,
            int warning,
            boolean tagOverride,
            Map<String, HostPort> taggedAddresses,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<NamedPort> ports,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String region,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String zone,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String socketPath) {

        public Service {
            ports = Objects.requireNonNullElse(ports, List.of()); // null if absent in the stored JSON
            region = Objects.requireNonNullElse(region, "");
            zone = Objects.requireNonNullElse(zone, "");
            socketPath = Objects.requireNonNullElse(socketPath, "");
        }

        /** Creates a service without named ports, a locality or a socket. */
        public Service(
                String id,
                String address,
                int port,
                List<String> tags,
                int passing,
                int warning,
                boolean tagOverride,
                Map<String, HostPort> taggedAddresses) {
            this(id, address, port, tags, passing, warning, tagOverride, taggedAddresses, List.of(), "", "", "");
        }

        Service withWeightsOf(Service other) {
            return new Service(
                    id,
                    address,
                    port,
                    tags,
                    other.passing,
                    other.warning,
                    tagOverride,
                    taggedAddresses,
                    ports,
                    region,
                    zone,
                    socketPath);
        }

        String host(Node node) {
            return ConsulMapping.host(address, node.address());
        }
    }

    /** An element of a service's {@code Ports}. {@code primary} is Consul's {@code Default}. */
    public record NamedPort(String name, int port, boolean primary) {}

    /**
     * The Consul-specific attributes of a health check.
     *
     * @param type {@code ttl}, {@code http}, {@code tcp} or {@code grpc}; empty for a check that only records a status
     * @param added true if the check was registered separately from its service
     * @param ttlMillis the TTL if the check is expired by {@code TtlCheckTimers} and not by the instance's lease; otherwise 0
     * @param beats identifies the last start of such a timer, or is 0 if it started with the lease; see {@link ConsulInstance#timerStart}
     * @param definition the {@code Definition} that {@code catalog/register} gave, as JSON, or empty
     */
    public record CheckLabel(
            String id,
            String name,
            String notes,
            String type,
            boolean added,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long ttlMillis,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long beats,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String definition) {

        public static final String TTL = "ttl";

        public CheckLabel {
            definition = Objects.requireNonNullElse(definition, ""); // null if absent in the stored JSON
        }

        public CheckLabel(String id, String name, String notes, String type, boolean added) {
            this(id, name, notes, type, added, 0, 0, "");
        }

        public boolean hasTimer() {
            return ttlMillis != 0;
        }

        CheckLabel withTimer(long otherTtlMillis, long otherBeats) {
            return new CheckLabel(id, name, notes, type, added, otherTtlMillis, otherBeats, definition);
        }

        /** Returns the name of this check in the registry. */
        String key(int position) {
            return ConsulMapping.checkName(type, position);
        }
    }

    /** The reasons for the maintenance mode of a service and of its Consul node. An empty reason means not in maintenance. */
    public record Maintenance(String ofService, String ofNode) {
        public static final Maintenance NONE = new Maintenance("", "");

        public DeclaredInstanceStatus status() {
            return equals(NONE) ? DeclaredInstanceStatus.UP : DeclaredInstanceStatus.OUT_OF_SERVICE;
        }
    }

    private static ConsulInstanceData parse(InstanceSpec spec) {
        try {
            return JSON.readValue(spec.origin().document(), ConsulInstanceData.class);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("invalid Consul origin document of " + spec.key(), e);
        }
    }

    /**
     * Returns the Consul fields of an instance. For an instance registered through another protocol, derives them from its first endpoint,
     * whose host becomes the Consul node.
     */
    public static ConsulInstanceData of(InstanceSpec spec) {
        if (spec.origin().protocol().equals(PROTOCOL)) {
            return RECENT.get(spec.origin().document(), any -> true, () -> parse(spec));
        }
        Optional<ParsedEndpoint> first =
                spec.endpoints().stream().findFirst().map(each -> ParsedEndpoint.of(each.uri()));
        String host = first.map(ParsedEndpoint::host).orElse("");
        return new ConsulInstanceData(
                new Node(host.isEmpty() ? "unknown" : host, host, Map.of()),
                new Service(
                        spec.key().instanceId(),
                        host,
                        first.map(ParsedEndpoint::port).orElse(0),
                        spec.tags(),
                        1,
                        1,
                        false,
                        Map.of()),
                List.of(),
                Maintenance.NONE,
                false,
                Map.of());
    }

    /**
     * Returns the Consul fields of a mirrored instance, which has no origin document. If its id has the form {@code NODE/ID} that the Consul
     * API gives to instances, it keeps the node name and the service id that it has in its own cluster.
     */
    public static ConsulInstanceData ofMirrored(InstanceSpec spec) {
        ConsulInstanceData data = of(spec);
        Matcher id = NODE_AND_ID.matcher(spec.key().instanceId());
        if (!id.matches()) {
            return data;
        }
        Service own = data.service;
        return new ConsulInstanceData(
                new Node(percentDecode(id.group(1)), data.node.address(), Map.of()),
                new Service(percentDecode(id.group(2)), own.address(), own.port(), own.tags(), 1, 1, false, Map.of()),
                List.of(),
                Maintenance.NONE,
                false,
                Map.of());
    }

    private static String percentDecode(String text) {
        return PERCENT_ENCODED
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(URLDecoder.decode(found.group(), UTF_8)));
    }

    public ProtocolSpecificData toOrigin() {
        try {
            return new ProtocolSpecificData(PROTOCOL, JSON.writeValueAsString(this));
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a copy in which the timer of the given TTL check has another start. */
    ConsulInstanceData withTimerStart(CheckLabel label, long start) {
        List<CheckLabel> restarted = checks.stream()
                .map(each -> each.equals(label) ? label.withTimer(label.ttlMillis(), start) : each)
                .toList();
        return new ConsulInstanceData(node, service, restarted, maintenance, copied, extraMeta);
    }

    public ConsulInstanceData with(Maintenance other) {
        return new ConsulInstanceData(node, service, checks, other, copied, extraMeta);
    }

    /**
     * Returns a copy on another node. The node's metadata is omitted if the document would be too large and the node is stored, because
     * reads then take the metadata from there.
     */
    public ConsulInstanceData withNode(Node other) {
        ConsulInstanceData moved = new ConsulInstanceData(other, service, checks, maintenance, copied, extraMeta);
        return other.synced() == null
                        || other.meta().isEmpty()
                        || moved.toOrigin().document().getBytes(UTF_8).length <= ProtocolSpecificData.MAX_DOCUMENT_BYTES
                ? moved
                : withNode(other.withMeta(Map.of()));
    }

    /** Returns the host at which clients reach the service. */
    public String host() {
        return service.host(node);
    }
}

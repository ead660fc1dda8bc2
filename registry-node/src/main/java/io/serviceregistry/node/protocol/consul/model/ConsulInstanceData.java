package io.serviceregistry.node.protocol.consul.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.consul.catalog.ConsulNodeOwnership;
import io.serviceregistry.node.protocol.consul.catalog.TtlCheckTimers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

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

    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    public ConsulInstanceData {
        extraMeta = Objects.requireNonNullElse(extraMeta, Map.of()); // null if absent in the stored JSON
    }

    /**
     * A Consul node: a host of services, within which service ids are unique.
     *
     * @param guest true if the registrant lacked the permission for the node's name; see {@link ConsulNodeOwnership}
     */
    public record Node(
            String name,
            String address,
            Map<String, String> meta,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean guest) {
        public Node(String name, String address, Map<String, String> meta) {
            this(name, address, meta, false);
        }

        public Node asGuest(boolean isGuest) {
            return new Node(name, address, meta, isGuest);
        }
    }

    /** A Consul service exactly as it was registered: {@code address} may be empty, and {@code tags} keep their order and spaces. */
    public record Service(
            String id,
            String address,
            int port,
            List<String> tags,
            int passing,
            int warning,
            boolean tagOverride,
            Map<String, HostPort> taggedAddresses) {
        String host(Node node) {
            return address.isEmpty()
                    ? node.address()
                    : ConsulServiceAddress.of(address).host();
        }
    }

    /**
     * The Consul-specific attributes of a health check.
     *
     * @param type {@code ttl}, {@code http}, {@code tcp} or {@code grpc}; empty for a check that only records a status
     * @param added true if the check was registered separately from its service, and so survives re-registration
     * @param ttlMillis the TTL if the check is expired by {@link TtlCheckTimers} and not by the instance's lease; otherwise 0
     * @param beats the number of heartbeats of a check that has such a timer
     */
    public record CheckLabel(
            String id,
            String name,
            String notes,
            String type,
            boolean added,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long ttlMillis,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long beats) {
        public static final String TTL = "ttl";

        public CheckLabel(String id, String name, String notes, String type, boolean added) {
            this(id, name, notes, type, added, 0, 0);
        }

        public boolean hasTimer() {
            return ttlMillis != 0;
        }

        CheckLabel withTimer(long otherTtlMillis, long otherBeats) {
            return new CheckLabel(id, name, notes, type, added, otherTtlMillis, otherBeats);
        }

        /** Returns the name of this check in the registry, whose check names allow fewer characters than Consul's check ids. */
        String key(int position) {
            return (type.isEmpty() ? "check" : type) + (position == 0 ? "" : "-" + (position + 1));
        }
    }

    /** The reasons for the maintenance mode of a service and of its Consul node. An empty reason means not in maintenance. */
    public record Maintenance(String ofService, String ofNode) {
        static final Maintenance NONE = new Maintenance("", "");

        public DeclaredInstanceStatus status() {
            return equals(NONE) ? DeclaredInstanceStatus.UP : DeclaredInstanceStatus.OUT_OF_SERVICE;
        }
    }

    /**
     * Returns the Consul fields of an instance. For an instance registered through another protocol, derives them from its first endpoint,
     * whose host becomes the Consul node.
     */
    public static ConsulInstanceData of(InstanceSpec spec) {
        if (spec.origin().protocol().equals(PROTOCOL)) {
            try {
                return JSON.readValue(spec.origin().document(), ConsulInstanceData.class);
            } catch (JsonProcessingException e) {
                throw new IllegalStateException("invalid Consul origin document of " + spec.key(), e);
            }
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

    public ProtocolSpecificData toOrigin() {
        return new ProtocolSpecificData(PROTOCOL, JSON.valueToTree(this).toString());
    }

    /** Returns a copy with the heartbeat count of the given TTL check incremented. */
    ConsulInstanceData withHeartbeat(CheckLabel label) {
        List<CheckLabel> counted = checks.stream()
                .map(each -> each.equals(label) ? label.withTimer(label.ttlMillis(), label.beats() + 1) : each)
                .toList();
        return new ConsulInstanceData(node, service, counted, maintenance, copied, extraMeta);
    }

    public ConsulInstanceData with(Maintenance other) {
        return new ConsulInstanceData(node, service, checks, other, copied, extraMeta);
    }

    /** Returns the host at which clients reach the service. */
    public String host() {
        return service.host(node);
    }
}

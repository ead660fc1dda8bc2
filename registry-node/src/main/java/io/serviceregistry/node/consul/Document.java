package io.serviceregistry.node.consul;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.Origin;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.service.EndpointUri;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The Consul-specific fields of an instance. They are stored as JSON in the instance's {@link Origin}, so the component names are a storage
 * format: components may be added, but never renamed.
 *
 * @param copied true if the bridge copied the instance from a real Consul
 * @param extraMeta the entries of {@code Meta} that do not fit into the instance's metadata
 */
record Document(
        Node node,
        Service service,
        List<Label> checks,
        Maintenance maintenance,
        boolean copied,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> extraMeta) {
    static final String DOOR = "consul";

    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    Document {
        extraMeta = Objects.requireNonNullElse(extraMeta, Map.of()); // null if absent in the stored JSON
    }

    /**
     * A Consul node: a host of services, within which service ids are unique.
     *
     * @param guest true if the registrant lacked the permission for the node's name; see {@link NodeClaims}
     */
    record Node(
            String name,
            String address,
            Map<String, String> meta,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean guest) {
        Node(String name, String address, Map<String, String> meta) {
            this(name, address, meta, false);
        }

        Node asGuest(boolean isGuest) {
            return new Node(name, address, meta, isGuest);
        }
    }

    /** A Consul service exactly as it was registered: {@code address} may be empty, and {@code tags} keep their order and spaces. */
    record Service(
            String id,
            String address,
            int port,
            List<String> tags,
            int passing,
            int warning,
            boolean tagOverride,
            Map<String, Address> taggedAddresses) {
        String host(Node node) {
            return address.isEmpty()
                    ? node.address()
                    : ServiceAddress.of(address).host();
        }
    }

    /**
     * The Consul-specific attributes of a health check.
     *
     * @param type {@code ttl}, {@code http}, {@code tcp} or {@code grpc}; empty for a check that only records a status
     * @param added true if the check was registered separately from its service, and so survives re-registration
     * @param ttlMillis the TTL if the check is expired by {@link TtlTimers} and not by the instance's lease; otherwise 0
     * @param beats the number of heartbeats of a check that has such a timer
     */
    record Label(
            String id,
            String name,
            String notes,
            String type,
            boolean added,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long ttlMillis,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long beats) {
        static final String TTL = "ttl";

        Label(String id, String name, String notes, String type, boolean added) {
            this(id, name, notes, type, added, 0, 0);
        }

        boolean hasTimer() {
            return ttlMillis != 0;
        }

        Label withTimer(long otherTtlMillis, long otherBeats) {
            return new Label(id, name, notes, type, added, otherTtlMillis, otherBeats);
        }

        /** Returns the name of this check in the registry, whose check names allow fewer characters than Consul's check ids. */
        String key(int position) {
            return (type.isEmpty() ? "check" : type) + (position == 0 ? "" : "-" + (position + 1));
        }
    }

    /** The reasons for the maintenance mode of a service and of its Consul node. An empty reason means not in maintenance. */
    record Maintenance(String ofService, String ofNode) {
        static final Maintenance NONE = new Maintenance("", "");

        Status status() {
            return equals(NONE) ? Status.UP : Status.OUT_OF_SERVICE;
        }
    }

    /**
     * Returns the Consul fields of an instance. For an instance registered through another protocol, derives them from its first endpoint,
     * whose host becomes the Consul node.
     */
    static Document of(InstanceSpec spec) {
        if (spec.origin().door().equals(DOOR)) {
            try {
                return JSON.readValue(spec.origin().document(), Document.class);
            } catch (JsonProcessingException e) {
                throw new IllegalStateException("invalid Consul origin document of " + spec.key(), e);
            }
        }
        Optional<EndpointUri> first = spec.endpoints().stream().findFirst().map(each -> EndpointUri.of(each.uri()));
        String host = first.map(EndpointUri::host).orElse("");
        return new Document(
                new Node(host.isEmpty() ? "unknown" : host, host, Map.of()),
                new Service(
                        spec.key().instanceId(),
                        host,
                        first.map(EndpointUri::port).orElse(0),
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

    Origin toOrigin() {
        return new Origin(DOOR, JSON.valueToTree(this).toString());
    }

    /** Returns a copy with the heartbeat count of the given TTL check incremented. */
    Document afterBeat(Label label) {
        List<Label> counted = checks.stream()
                .map(each -> each.equals(label) ? label.withTimer(label.ttlMillis(), label.beats() + 1) : each)
                .toList();
        return new Document(node, service, counted, maintenance, copied, extraMeta);
    }

    Document with(Maintenance other) {
        return new Document(node, service, checks, other, copied, extraMeta);
    }

    /** Returns the host at which clients reach the service. */
    String host() {
        return service.host(node);
    }
}

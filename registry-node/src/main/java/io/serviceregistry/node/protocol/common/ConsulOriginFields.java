package io.serviceregistry.node.protocol.common;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.serviceregistry.internal.InstanceSanitizer;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.common.NodeNamespace;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The fields that other protocols read from the origin document of an instance that was registered through the Consul API.
 *
 * @param nodeAddress the address of the instance's Consul node; may be empty
 * @param nodeMeta the metadata of the instance's Consul node
 * @param guest true if the registrant lacked the permission for the node's name
 * @param passing the registered Consul weight while all checks pass
 * @param warning the registered Consul weight while a check is in the warning state
 */
public record ConsulOriginFields(
        String nodeAddress, Map<String, String> nodeMeta, boolean guest, int passing, int warning) {

    /** The origin protocol of instances that were registered through the Consul API. */
    public static final String PROTOCOL = "consul";

    /** The service whose instances store Consul nodes. It is in the {@linkplain #nodeNamespace node namespace}. */
    public static final String NODE_SERVICE = "_nodes";

    /** The name of the service that represents Consul's own servers, which are the members of this cluster. */
    public static final String SERVER_SERVICE = "consul";

    /** Consul's largest weight in registry units. It exceeds the largest weight that an instance can store. */
    private static final int MAX_WEIGHT = 65_535 * InstanceSpec.DEFAULT_WEIGHT;

    private static final JsonMapper JSON = new JsonMapper();

    /** Returns the namespace that stores the Consul nodes of a namespace. */
    public static String nodeNamespace(String namespace) {
        return NodeNamespace.of(namespace);
    }

    /** Returns true if the instance stores a Consul node of the given namespace. */
    public static boolean isNodeRecord(InstanceSpec spec, String namespace) {
        ServiceKey service = spec.key().service();
        return service.service().equals(NODE_SERVICE)
                && service.namespace().equals(nodeNamespace(namespace))
                && spec.origin().protocol().equals(PROTOCOL);
    }

    /** Returns the namespace of the Consul node that an instance stores, or empty if it stores none. */
    public static Optional<String> findNamespaceOfNode(InstanceSpec spec) {
        int prefix = nodeNamespace("").length();
        return Optional.of(spec.key().service().namespace())
                .filter(stored -> stored.length() > prefix)
                .map(stored -> stored.substring(prefix))
                .filter(namespace -> isNodeRecord(spec, namespace));
    }

    /** Returns the Consul fields of an instance, or empty if it was registered through another protocol. */
    public static Optional<ConsulOriginFields> of(InstanceSpec spec) {
        if (!spec.origin().protocol().equals(PROTOCOL)) {
            return Optional.empty();
        }
        try {
            JsonNode json = JSON.readTree(spec.origin().document());
            Map<String, String> meta = new TreeMap<>();
            json.at("/node/meta")
                    .properties()
                    .forEach(pair -> meta.put(pair.getKey(), pair.getValue().asText()));
            return Optional.of(new ConsulOriginFields(
                    json.at("/node/address").asText(),
                    meta,
                    json.at("/node/guest").asBoolean(),
                    json.at("/service/passing").asInt(),
                    json.at("/service/warning").asInt()));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("invalid Consul origin document of " + spec.key(), e);
        }
    }

    /**
     * Returns the weight of an instance in registry units. While a check is in the warning state, the weight is scaled by the registered
     * ratio of Consul's {@code Warning} to {@code Passing} weight, and may be 0.
     */
    public static int effectiveWeight(InstanceSpec spec) {
        boolean warns = spec.checks().stream().anyMatch(check -> check.status() == CheckStatus.WARNING);
        boolean capped = spec.weight() == InstanceSanitizer.weight(Long.MAX_VALUE);
        ConsulOriginFields given = warns || capped ? of(spec).orElse(null) : null;
        if (given == null) {
            return spec.weight();
        }
        long weight = capped ? Math.max(spec.weight(), given.passing * InstanceSpec.DEFAULT_WEIGHT) : spec.weight();
        if (warns) {
            weight = given.warning == 0 ? 0 : Math.max(1, weight * given.warning / given.passing);
        }
        return (int) Math.min(MAX_WEIGHT, weight);
    }
}

package io.serviceregistry.node.protocol.eureka.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.internal.InstanceSanitizer;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.validation.DerivedMetadata;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.protocol.common.ProtocolInstanceImporter;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Maps between Eureka instances and registry instances. Status and metadata map to the registry's own fields, so that every protocol can
 * change them. All other fields, and metadata that violates the registry's rules, are stored in the origin document.
 */
public final class EurekaMapper {
    private static final String CLIENT_ORIGIN = "eureka";
    private static final String PEER_ORIGIN = "eureka-peer";
    private static final Set<String> SECURE_SCHEMES = Set.of("https", "grpcs", "wss");
    private static final Pattern UNSAFE_IN_ID = Pattern.compile("[^!-~]+");
    private static final ObjectMapper JSON = new ObjectMapper();

    /** An instance in canonical form with all fields that {@link #fromOtherProtocol} sets. Copying it is much faster than parsing. */
    private static final ObjectNode TEMPLATE = template();

    private EurekaMapper() {}

    /** Returns the registry key of a Eureka instance. Characters that instance ids do not allow are percent-encoded. */
    public static InstanceKey key(String namespace, String app, String id) {
        String encodedId = UNSAFE_IN_ID
                .matcher(id)
                .replaceAll(found -> URLEncoder.encode(found.group(), UTF_8).replace("+", "%20"));
        return InstanceKey.of(namespace, EurekaAppNames.toService(app), encodedId);
    }

    public static boolean isEurekaRegistered(Instance instance) {
        return isCopy(instance) || instance.spec().origin().protocol().equals(CLIENT_ORIGIN);
    }

    public static boolean isCopy(Instance instance) {
        return instance.spec().origin().protocol().equals(PEER_ORIGIN);
    }

    /**
     * Converts a Eureka instance for registration. The TTL is twice the lease duration, because a Eureka server keeps a renewed lease that
     * long, and clients whose heartbeat interval equals the duration depend on that. As in Eureka, an expired instance is removed at once.
     * A duration above the registry's maximum TTL means that the client sends no heartbeats.
     */
    public static InstanceSpec.Builder draft(InstanceKey key, EurekaInstance instance) {
        SortedMap<String, String> all = instance.metadata();
        SortedMap<String, String> valid = InstanceSanitizer.metadata(all);
        Map<String, String> rest = new TreeMap<>(all);
        rest.keySet().removeAll(valid.keySet());
        String amazonZone =
                instance.json().at("/dataCenterInfo/metadata/availability-zone").asText();
        long durationMillis = instance.ttl().toMillis();
        long ttlMillis = Math.min(2 * durationMillis, InstanceValidator.MAX_TTL_MILLIS);
        return InstanceSpec.builder(key)
                .endpoints(endpoints(instance.json()))
                .metadata(valid)
                .tags(InstanceSanitizer.tags(
                        Stream.of(all.getOrDefault("tags", "").split(",")).map(String::strip)))
                .zone(InstanceSanitizer.zone(
                        all.getOrDefault("zone", amazonZone).strip()))
                .weight(weight(instance))
                .status(instance.status().registryStatus())
                .ttlMillis(durationMillis > InstanceValidator.MAX_TTL_MILLIS ? InstanceSpec.NO_TTL : ttlMillis)
                .removeAfterMillis(0)
                .origin(new ProtocolSpecificData(
                        instance.copy() ? PEER_ORIGIN : CLIENT_ORIGIN,
                        instance.withMetadata(rest).json().toString()));
    }

    /** Returns the normalized data of an instance from a backup, or throws {@link FieldValidationException} if no client could register it. */
    public static ProtocolSpecificData validateImport(InstanceSpec spec) {
        EurekaInstance instance;
        try {
            instance = EurekaInstanceParser.parse(JSON.readTree(spec.origin().document()));
        } catch (JsonProcessingException e) {
            throw FieldValidationException.describing(
                    ProtocolInstanceImporter.DOCUMENT_FIELD, "malformed JSON", "a Eureka instance");
        }
        var unused = EurekaVipIndex.aliasesOf(instance); // enforces the limit on VIPs
        ServiceKey service = spec.key().service();
        if (!key(service.namespace(), instance.app(), instance.id())
                .equals(key(service.namespace(), service.service(), spec.key().instanceId()))) {
            throw FieldValidationException.describing(
                    ProtocolInstanceImporter.DOCUMENT_FIELD, "another app or instanceId", "those of " + spec.key());
        }
        return new ProtocolSpecificData(CLIENT_ORIGIN, instance.json().toString());
    }

    /** Returns the weight in registry units. Eureka's default weight of 1 maps to the registry's default weight. */
    static int weight(EurekaInstance instance) {
        return InstanceSanitizer.weight(instance.weight() * InstanceSpec.DEFAULT_WEIGHT);
    }

    /**
     * Converts a registry instance to Eureka's form, without applying the registry's status overrides or lease expiry. An instance
     * registered through another protocol must have an endpoint.
     */
    public static EurekaInstance instance(Instance instance) {
        if (!isEurekaRegistered(instance)) {
            return fromOtherProtocol(instance);
        }
        InstanceSpec spec = instance.spec();
        EurekaInstance stored = new EurekaInstance(document(spec), isCopy(instance)).plusMetadata(spec.metadata());
        return stored.status().registryStatus() == spec.status()
                ? stored
                : stored.withStatus(EurekaStatus.of(spec.status().effective()), EurekaStatus.UNKNOWN);
    }

    /**
     * Returns true if the instance is UP and the heartbeat has the stored timestamp or none (0); false is inconclusive. This fast path for
     * heartbeats avoids parsing the origin document, whose last field is the timestamp.
     */
    public static boolean isUpToDate(Instance instance, long dirtyMillis) {
        InstanceSpec spec = instance.spec();
        return spec.status() == DeclaredInstanceStatus.UP
                && (dirtyMillis == 0
                        || spec.origin().document().endsWith(",\"lastDirtyTimestamp\":\"" + dirtyMillis + "\"}"));
    }

    private static ObjectNode document(InstanceSpec spec) {
        try {
            return (ObjectNode) JSON.readTree(spec.origin().document());
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("invalid Eureka origin document of " + spec.key(), e);
        }
    }

    /** Returns the endpoints, starting with the one that Eureka clients use: the host name, with the secure port if it is enabled. */
    private static List<Endpoint> endpoints(JsonNode json) {
        List<Endpoint> endpoints = new ArrayList<>(endpointsAt(json, "hostName"));
        endpointsAt(json, "ipAddr").stream()
                .findFirst()
                .filter(byAddress -> !endpoints.contains(byAddress))
                .ifPresent(byAddress -> endpoints.add(new Endpoint("ip", byAddress.uri())));
        return endpoints;
    }

    private static List<Endpoint> endpointsAt(JsonNode json, String hostField) {
        String host = json.path(hostField).asText().replaceAll("^\\[|]$", "");
        return Stream.concat(
                        endpoint("https", host, json.path("securePort")), endpoint("http", host, json.path("port")))
                .toList();
    }

    /** Returns the endpoint for a port, if it is enabled and valid. Spring registers with port 0 before its random port is assigned. */
    private static Stream<Endpoint> endpoint(String scheme, String host, JsonNode port) {
        String uri =
                scheme + "://" + new ParsedEndpoint(scheme, host, port.path("$").asInt()).hostAndPort();
        return port.path("@enabled").asBoolean() && ParsedEndpoint.isValid(uri)
                ? Stream.of(new Endpoint(scheme, uri))
                : Stream.empty();
    }

    /**
     * Converts an instance that was registered through another protocol. Its revision serves as {@code lastDirtyTimestamp}, because it is
     * the same on every node and increases with each change.
     */
    private static EurekaInstance fromOtherProtocol(Instance instance) {
        InstanceSpec spec = instance.spec();
        String service = spec.key().service().service();
        ParsedEndpoint first = ParsedEndpoint.of(spec.endpoints().get(0).uri());
        boolean secure = SECURE_SCHEMES.contains(first.scheme());
        ObjectNode json = TEMPLATE.deepCopy()
                .put("instanceId", spec.key().instanceId())
                .put("app", EurekaAppNames.toApp(service))
                .put("hostName", first.host())
                .put("ipAddr", first.host())
                .put("vipAddress", service)
                .put("secureVipAddress", service)
                .put("lastDirtyTimestamp", Long.toString(instance.modifiedRevision()));
        json.putObject("port").put("$", first.port()).put("@enabled", Boolean.toString(!secure));
        json.putObject("securePort").put("$", first.port()).put("@enabled", Boolean.toString(secure));
        Map<String, String> entries = new TreeMap<>();
        DerivedMetadata.forEach(spec, entries::put);
        spec.metadata().forEach(entries::put);
        if (!spec.zone().isEmpty()) {
            entries.put("zone", spec.zone());
        }
        if (!spec.tags().isEmpty()) {
            entries.put("tags", String.join(",", spec.tags()));
        }
        ObjectNode metadata = EurekaInstanceParser.metadata(entries);
        json.set("metadata", metadata);
        addUrls(json, new ParsedEndpoint(secure ? "https" : "http", first.host(), first.port()), metadata);
        return new EurekaInstance(json, false);
    }

    private static ObjectNode template() {
        ObjectNode json = JSON.createObjectNode();
        Stream.of(
                        "app",
                        "hostName",
                        "ipAddr",
                        "vipAddress",
                        "secureVipAddress",
                        "homePageUrl",
                        "statusPageUrl",
                        "healthCheckUrl",
                        "secureHealthCheckUrl")
                .forEach(field -> json.put(field, field));
        json.putObject("dataCenterInfo").put("name", "MyOwn");
        return EurekaInstanceParser.parse(json).json();
    }

    /** Adds the URLs that every Spring Cloud Netflix instance has, with its defaults. Spring Boot Admin fails on an instance without them. */
    private static void addUrls(ObjectNode json, ParsedEndpoint home, JsonNode metadata) {
        String scheme = metadata.path("management.scheme").asText(home.scheme()).strip();
        String host = home.hostAndPort().substring(0, home.hostAndPort().lastIndexOf(':'));
        String path = metadata.path("management.context-path").asText("/actuator");
        String actuator = scheme + "://" + metadata.path("management.address").asText(host) + ':'
                + metadata.path("management.port").asInt(home.port()) + (path.startsWith("/") ? "" : "/") + path
                + (path.isEmpty() || path.endsWith("/") ? "" : "/");
        json.put("homePageUrl", home.scheme() + "://" + home.hostAndPort() + '/');
        json.put("statusPageUrl", actuator + "info");
        json.put("healthCheckUrl", actuator + "health");
        if (scheme.equals("https")) {
            json.put("secureHealthCheckUrl", actuator + "health");
        } else {
            json.remove("secureHealthCheckUrl");
        }
    }
}

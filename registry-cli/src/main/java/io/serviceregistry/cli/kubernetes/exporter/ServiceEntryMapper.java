package io.serviceregistry.cli.kubernetes.exporter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.util.NetUtil;
import io.serviceregistry.cli.kubernetes.exporter.ExportedEndpointMapper.Mapped;
import io.serviceregistry.cli.kubernetes.model.KubePort;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Maps the instances of an exported Service to an Istio ServiceEntry. Istio rejects a whole entry for one invalid value. */
final class ServiceEntryMapper {
    /** The limit of Istio's schema. */
    static final int MAX_ENDPOINTS = 4_096;

    private static final String REGION_KEY = "region";

    /** A label's name or value. It has no prefix, so an instance cannot set labels such as {@code security.istio.io/tlsMode}. */
    private static final Pattern LABEL = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?");

    private static final Pattern PROTOCOL =
            Pattern.compile("(?i)(grpc-web|grpc|http2|https|http|tls|tcp|mongo|mysql|redis)(-.*)?");
    private static final Map<String, String> STANDARD_APP_PROTOCOLS =
            Map.of("kubernetes.io/h2c", "http2", "kubernetes.io/ws", "http", "kubernetes.io/wss", "https");

    /** SMTP, DNS, MySQL and MongoDB, for which Istio skips protocol detection in a Service, but not in a ServiceEntry. */
    private static final Set<Integer> PLAIN_TCP_PORTS = Set.of(25, 53, 3306, 27_017);

    /** Istio routes these by host name. Without an address, any other port captures all connections to its port number. */
    private static final Set<String> ROUTED_BY_HOST = Set.of("HTTP", "HTTP2", "GRPC", "GRPC-WEB", "HTTPS", "TLS");

    // 241.0.0.0/8 and 2001:2:0:f1::/64 are reserved, and far from the addresses that Istio allocates.
    private static final byte[] IPV4_PREFIX = {(byte) 241};
    private static final byte[] IPV6_PREFIX = {0x20, 0x01, 0, 2, 0, 0, 0, (byte) 0xf1};

    private final ExportedEndpointMapper endpoints;
    private final KubeBridgeSettings.Istio istio;

    ServiceEntryMapper(ExportedEndpointMapper endpoints, KubeBridgeSettings.Istio istio) {
        this.endpoints = endpoints;
        this.istio = istio;
    }

    /** Returns the parts of the entry. An endpoint has no conditions, so only the instances that should get traffic are listed. */
    Map<ServiceEntryPart, JsonNode> map(KubeService service, Collection<Instance> instances, Consumer<String> skipped) {
        ServiceEntryPart header = ServiceEntryPart.headerOf(service.name());
        List<KubePort> ports = tcpPorts(service.ports());
        if (ports.isEmpty()) {
            skipped.accept(header + ": the Service has no TCP port");
            return Map.of();
        }
        for (KubePort port : ports) {
            if (service.clusterIps().isEmpty()
                    && !ROUTED_BY_HOST.contains(findProtocol(port).orElse(""))) {
                skipped.accept(header + ": it would capture all connections to port " + port.number()
                        + ", because the Service is headless; give the Service a cluster IP,"
                        + " or set the port's appProtocol to http, kubernetes.io/h2c, https or tls");
                return Map.of();
            }
        }
        List<Mapped> usable = new ArrayList<>();
        // The export of the slices reports the unusable addresses.
        for (Mapped each : endpoints.select(service, instances, reason -> {})) {
            // For a port that an endpoint lacks, Istio would connect to the Service's port number.
            Map<String, List<KubePort>> complete = new HashMap<>(each.ports());
            complete.values().removeIf(own -> tcpPorts(own).size() < ports.size());
            if (complete.isEmpty()) {
                skipped.accept("instance " + each.instance().key() + " for " + header
                        + ": it does not have all TCP ports of the Service at one address");
            } else if (ExportedEndpointMapper.isCandidate(each.instance())) {
                usable.add(new Mapped(each.instance(), complete));
            }
        }
        if (ExportedEndpointMapper.excludesPreserved(usable)) {
            usable.removeIf(each -> each.instance().held());
        }
        if (usable.size() > MAX_ENDPOINTS) {
            skipped.accept("some instances for " + header + ": Istio accepts at most " + MAX_ENDPOINTS + " endpoints");
        }
        Map<ServiceEntryPart, JsonNode> parts = new LinkedHashMap<>();
        parts.put(header, header(service, ports));
        usable.stream()
                .limit(MAX_ENDPOINTS)
                .forEach(each -> each.ports().forEach((address, own) -> {
                    JsonNode endpoint = endpoint(each.instance().spec(), address, tcpPorts(own), skipped);
                    parts.putIfAbsent(ServiceEntryPart.endpointOf(service.name(), endpoint), endpoint);
                }));
        return parts;
    }

    private JsonNode header(KubeService service, List<KubePort> ports) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put(ServiceEntryPart.OWNER_FIELD, service.uid())
                .put("location", "MESH_EXTERNAL")
                .put("resolution", "STATIC");
        json.putArray("hosts").add(service.name().name() + '.' + service.name().namespace() + '.' + istio.domain());
        ArrayNode addresses = json.putArray("addresses");
        service.clusterIps().forEach(clusterIp -> addresses.add(virtualAddress(clusterIp)));
        service.exportOptions()
                .exportTo()
                .forEach(
                        each -> json.withArray(ServiceEntryPart.EXPORT_TO_FIELD).add(each));
        ArrayNode list = json.putArray("ports");
        for (KubePort port : ports) {
            ObjectNode each = list.addObject().put("name", portName(port)).put("number", port.number());
            findProtocol(port).ifPresent(protocol -> each.put("protocol", protocol));
        }
        return json;
    }

    /**
     * Replaces the prefix of a cluster IP. Kubernetes keeps the rest unique and stable within a Service range, so the bridge needs no
     * allocator. The cluster IP itself would conflict with the Service's own listener in the proxy.
     */
    private static String virtualAddress(InetAddress clusterIp) {
        byte[] address = clusterIp.getAddress();
        byte[] prefix = clusterIp instanceof Inet4Address ? IPV4_PREFIX : IPV6_PREFIX;
        System.arraycopy(prefix, 0, address, 0, prefix.length);
        if (Arrays.equals(address, clusterIp.getAddress())) {
            address[prefix.length - 1]++; // the Service range has this prefix
        }
        return NetUtil.bytesToIpAddress(address);
    }

    private JsonNode endpoint(InstanceSpec spec, String address, List<KubePort> ports, Consumer<String> skipped) {
        ObjectNode json =
                JsonNodeFactory.instance.objectNode().put("address", address).put("weight", spec.weight());
        ports.forEach(port -> json.withObject("/ports").put(portName(port), port.number()));
        spec.metadata().forEach((key, value) -> {
            if (isLabel(key) && (value.isEmpty() || isLabel(value))) {
                json.withObject("/labels").put(key, value);
            }
        });
        String locality = locality(spec, skipped);
        return locality.isEmpty() ? json : json.put("locality", locality);
    }

    /** Returns "region/zone". Istio compares zones only within a region, so a zone without a region gives no locality. */
    private String locality(InstanceSpec spec, Consumer<String> skipped) {
        String named = spec.metadata().getOrDefault(REGION_KEY, "").strip();
        if (!named.isEmpty() && !isLabel(named)) {
            // The default region would make a remote instance look local.
            skipped.accept("the locality of instance " + spec.key() + ": its metadata entry " + REGION_KEY
                    + " is invalid (expected: a Kubernetes label value, such as eu-west-1)");
            return "";
        }
        String region = named.isEmpty() ? istio.region() : named;
        return region.isEmpty() || spec.zone().isEmpty() ? region : region + '/' + spec.zone();
    }

    /** Returns the protocol that Istio gives this port of the Service, or empty if it detects the protocol. */
    private static Optional<String> findProtocol(KubePort port) {
        String declared = STANDARD_APP_PROTOCOLS.getOrDefault(port.appProtocol(), port.appProtocol());
        Matcher known = PROTOCOL.matcher(declared.isEmpty() ? port.name() : declared);
        if (known.matches()) {
            return Optional.of(known.group(1).toUpperCase(Locale.ROOT));
        }
        return PLAIN_TCP_PORTS.contains(port.number()) ? Optional.of("TCP") : Optional.empty();
    }

    private static boolean isLabel(String text) {
        return LABEL.matcher(text).matches();
    }

    private static String portName(KubePort port) {
        return port.name().isEmpty() ? ExportedEndpointMapper.PRIMARY_PORT_NAME : port.name();
    }

    private static List<KubePort> tcpPorts(List<KubePort> ports) {
        return ports.stream().filter(port -> port.protocol().equals("TCP")).toList();
    }
}

package io.serviceregistry.cli.kubernetes.importer;

import io.serviceregistry.cli.kubernetes.model.KubeEndpoint;
import io.serviceregistry.cli.kubernetes.model.KubeEndpointSlice;
import io.serviceregistry.cli.kubernetes.model.KubePort;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.ReportedStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Maps the endpoints of a Kubernetes Service to registry instances. The result does not depend on how they are spread over slices. */
final class ImportedInstanceMapper {
    static final String NAMESPACE_KEY = "kubernetes.namespace";
    static final String SERVICE_KEY = "kubernetes.service";
    private static final String NODE_KEY = "kubernetes.node";

    // The registry's limits.
    private static final int MAX_ENDPOINTS = 16;
    private static final int MAX_ENDPOINT_NAME_LENGTH = 64;

    private static final Pattern SCHEME = Pattern.compile("[a-z][a-z0-9+.-]*");
    private static final Set<String> SCHEMES_IN_PORT_NAMES = Set.of("http", "https", "grpc");
    private static final Map<String, String> STANDARD_APP_PROTOCOLS =
            Map.of("kubernetes.io/h2c", "http", "kubernetes.io/ws", "ws", "kubernetes.io/wss", "wss");
    private static final List<ReportedStatus> BEST_STATUS_FIRST =
            List.of(ReportedStatus.UP, ReportedStatus.DRAINING, ReportedStatus.DOWN);

    private record Occurrence(KubeEndpointSlice slice, KubeEndpoint endpoint) {}

    private final KubeBridgeSettings settings;

    ImportedInstanceMapper(KubeBridgeSettings settings) {
        this.settings = settings;
    }

    /** Returns the key of the instance for a pod name or an address. */
    InstanceKey key(KubeService service, String endpointId) {
        String namespace = service.name().namespace();
        return new InstanceKey(
                settings.registryNamespace(namespace),
                service.registryService(),
                settings.instanceId(namespace, endpointId));
    }

    /** Returns the Kubernetes namespace in a result of {@link #key}, or an empty string if another client has chosen the id. */
    static String kubeNamespace(InstanceKey key) {
        String[] parts = key.instanceId().split("/", 3);
        return parts.length > 1 ? parts[1] : "";
    }

    /**
     * Returns the instance for a pod name or an address, or empty if no slice lists it. If several slices do, as during a move or for a
     * dual-stack pod, the best status counts.
     */
    Optional<InstanceSpec> map(KubeService service, Collection<KubeEndpointSlice> slices, String endpointId) {
        List<Occurrence> occurrences = new ArrayList<>();
        for (KubeEndpointSlice slice : slices) {
            if (!slice.ownedByBridge() && !slice.ports().isEmpty()) {
                slice.endpoints()
                        .getOrDefault(endpointId, List.of())
                        .forEach(each -> occurrences.add(new Occurrence(slice, each)));
            }
        }
        if (occurrences.isEmpty()) {
            return Optional.empty();
        }
        occurrences.sort(Comparator.comparing((Occurrence each) -> BEST_STATUS_FIRST.indexOf(status(each.endpoint())))
                .thenComparing(each -> each.endpoint().address()));
        KubeEndpoint best = occurrences.get(0).endpoint();
        occurrences.removeIf(each -> !each.endpoint().podUid().equals(best.podUid()));
        return Optional.of(new InstanceSpec(
                key(service, endpointId),
                endpoints(service, occurrences),
                metadata(service, best),
                service.attributes().tags(),
                best.zone(),
                service.attributes().weight(),
                status(best),
                List.of(),
                LeasePolicy.withoutTtl()));
    }

    /** Uses {@code serving} rather than {@code ready}, which is always true for a Service with {@code publishNotReadyAddresses}. */
    private static ReportedStatus status(KubeEndpoint endpoint) {
        if (!endpoint.serving()) {
            return ReportedStatus.DOWN;
        }
        return endpoint.terminating() ? ReportedStatus.DRAINING : ReportedStatus.UP;
    }

    private Map<String, String> metadata(KubeService service, KubeEndpoint endpoint) {
        Map<String, String> metadata = new TreeMap<>(service.attributes().metadata());
        metadata.put(KubeBridgeSettings.SOURCE_KEY, settings.source());
        metadata.put(NAMESPACE_KEY, service.name().namespace());
        metadata.put(SERVICE_KEY, service.name().name());
        metadata.compute(NODE_KEY, (any, annotated) -> endpoint.node().isEmpty() ? null : endpoint.node());
        return metadata;
    }

    private static List<Endpoint> endpoints(KubeService service, List<Occurrence> occurrences) {
        List<String> types = service.ipv6First()
                ? List.of(KubeEndpointSlice.IPV6, KubeEndpointSlice.IPV4, KubeEndpointSlice.FQDN)
                : List.of(KubeEndpointSlice.IPV4, KubeEndpointSlice.IPV6, KubeEndpointSlice.FQDN);
        Map<String, Endpoint> endpoints = new LinkedHashMap<>();
        for (String type : types) {
            List<Occurrence> ofType = occurrences.stream()
                    .filter(each -> each.slice().addressType().equals(type))
                    .toList();
            if (ofType.isEmpty()) {
                continue;
            }
            String address = ofType.get(0).endpoint().address();
            String host = type.equals(KubeEndpointSlice.IPV6) ? '[' + address + ']' : address;
            String suffix = endpoints.isEmpty() ? "" : type.toLowerCase(Locale.ROOT);
            for (KubePort port : ports(service, ofType, address)) {
                String name = port.name() + (port.name().isEmpty() || suffix.isEmpty() ? "" : "-") + suffix;
                if (endpoints.size() < MAX_ENDPOINTS && name.length() <= MAX_ENDPOINT_NAME_LENGTH) {
                    endpoints.putIfAbsent(name, new Endpoint(name, scheme(port) + "://" + host + ':' + port.number()));
                }
            }
        }
        return List.copyOf(endpoints.values());
    }

    /** Returns the ports of an address in the order of the Service, because the order within a slice is arbitrary. */
    private static List<KubePort> ports(KubeService service, List<Occurrence> occurrences, String address) {
        List<String> order = service.ports().stream().map(KubePort::name).toList();
        return occurrences.stream()
                .filter(each -> each.endpoint().address().equals(address))
                .flatMap(each -> each.slice().ports().stream())
                .sorted(Comparator.comparing((KubePort port) ->
                                order.contains(port.name()) ? order.indexOf(port.name()) : order.size())
                        .thenComparing(KubePort::name)
                        .thenComparing(KubePort::number))
                .toList();
    }

    private static String scheme(KubePort port) {
        String declared = STANDARD_APP_PROTOCOLS.getOrDefault(
                port.appProtocol(), port.appProtocol().toLowerCase(Locale.ROOT));
        if (!declared.isEmpty() && SCHEME.matcher(declared).matches()) {
            return declared;
        }
        String prefix = port.name().split("-", 2)[0];
        return SCHEMES_IN_PORT_NAMES.contains(prefix) ? prefix : port.protocol().toLowerCase(Locale.ROOT);
    }
}

package io.serviceregistry.cli.kubernetes.exporter;

import io.netty.util.NetUtil;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubePort;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.grpc.EndpointUri;
import io.serviceregistry.internal.CidrBlock;
import io.serviceregistry.internal.TrafficRule;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Maps registry instances to the endpoints and ports of a Kubernetes Service. */
final class ExportedEndpointMapper {
    /** The name of the port for an unnamed primary endpoint, in an object that the bridge creates. */
    static final String PRIMARY_PORT_NAME = "default";

    private static final int MAX_CREATED_PORTS = 16;

    private record Target(String address, int port, String scheme) {}

    private record Candidate(List<KubePort> ports, ExportedEndpoint state) {}

    /** An instance with its exportable ports by address. */
    record Mapped(Instance instance, Map<String, List<KubePort>> ports) {}

    private final KubeBridgeSettings settings;

    ExportedEndpointMapper(KubeBridgeSettings settings) {
        this.settings = settings;
    }

    /** Returns the endpoints of a Service, and reports each instance or address that cannot be exported. */
    Map<ExportKey, ExportedEndpoint> map(
            KubeService service, Collection<Instance> instances, Consumer<String> skipped) {
        Map<String, List<Candidate>> byAddress = new LinkedHashMap<>();
        List<Mapped> mapped = select(service, instances, skipped);
        boolean liveOnly = excludesPreserved(mapped);
        for (Mapped each : mapped) {
            Instance instance = each.instance();
            boolean serving = !(liveOnly && instance.held());
            ExportedEndpoint state = new ExportedEndpoint(
                    serving && isCandidate(instance),
                    serving,
                    !isCandidate(instance),
                    instance.spec().zone(),
                    service.uid());
            each.ports()
                    .forEach((address, ports) -> byAddress
                            .computeIfAbsent(address, any -> new ArrayList<>())
                            .add(new Candidate(ports, state)));
        }
        Map<ExportKey, ExportedEndpoint> endpoints = new LinkedHashMap<>();
        byAddress.forEach((address, candidates) -> withoutConflicts(candidates)
                .forEach(each -> endpoints.put(new ExportKey(service.name(), address, each.ports()), each.state())));
        return endpoints;
    }

    /** Returns the live, retained and draining instances that match the Service's selector and at least one of its ports. */
    List<Mapped> select(KubeService service, Collection<Instance> instances, Consumer<String> skipped) {
        List<Mapped> mapped = new ArrayList<>();
        for (Instance instance : instances) {
            if (isExportable(instance) && service.exportOptions().selects(instance.spec())) {
                mapped.add(new Mapped(
                        instance,
                        portsByAddress(
                                service,
                                instance,
                                reason -> skipped.accept("instance " + instance.key() + " for Service " + service.name()
                                        + ": " + reason))));
            }
        }
        mapped.removeIf(each -> each.ports().isEmpty());
        return mapped;
    }

    /** Includes a retained instance that is not healthy, because a Service may select none of the live ones. */
    static boolean isCandidate(Instance instance) {
        return instance.healthy() || instance.retained();
    }

    static boolean excludesPreserved(List<Mapped> mapped) {
        return TrafficRule.excludesPreserved(
                mapped.stream()
                        .map(Mapped::instance)
                        .filter(ExportedEndpointMapper::isCandidate)
                        .toList(),
                Instance::held);
    }

    /** Returns the ports for a new Service, which is empty if the instances have nothing to export. */
    List<KubePort> servicePorts(Collection<Instance> instances, Consumer<String> skipped) {
        List<KubePort> ports = new ArrayList<>();
        for (Instance instance : instances) {
            List<Endpoint> endpoints = isExportable(instance) ? endpointsByAddress(instance) : List.of();
            for (int i = 0; i < endpoints.size() && ports.size() < MAX_CREATED_PORTS; i++) {
                Endpoint endpoint = endpoints.get(i);
                boolean unnamedPrimary = i == 0 && endpoint.name().isEmpty();
                String name = unnamedPrimary ? PRIMARY_PORT_NAME : portName(endpoint);
                target(endpoint, reason -> skipped.accept("instance " + instance.key() + ": " + reason))
                        .map(target -> new KubePort(
                                name, target.port(), protocol(target.scheme()), appProtocol(target.scheme())))
                        .filter(port -> KubeName.isDnsLabel(name))
                        .ifPresent(port -> addPort(ports, port, unnamedPrimary));
            }
        }
        return ports;
    }

    /** Returns the address families of the exportable endpoints. */
    Set<String> addressTypes(Collection<Instance> instances) {
        return instances.stream()
                .filter(this::isExportable)
                .flatMap(instance -> endpointsByAddress(instance).stream())
                .flatMap(endpoint -> target(endpoint, reason -> {}).stream())
                .map(target -> ExportKey.addressTypeOf(target.address()))
                .collect(Collectors.toSet());
    }

    /**
     * Returns the endpoints to list for the instances at one address. Istio keeps an arbitrary one of them, so an unready one could hide a
     * ready one. Linkerd loses a socket that leaves one of two slices, so each socket belongs to one endpoint.
     */
    private static List<Candidate> withoutConflicts(List<Candidate> candidates) {
        if (candidates.stream().anyMatch(each -> each.state().ready())) {
            candidates.removeIf(each -> !each.state().ready());
        }
        candidates.sort(Comparator.comparing((Candidate each) -> !each.state().serving())
                .thenComparingInt(each -> -each.ports().size()));
        Set<KubePort> taken = new HashSet<>();
        List<Candidate> listed = new ArrayList<>();
        for (Candidate each : candidates) {
            List<KubePort> free =
                    each.ports().stream().filter(port -> !taken.contains(port)).toList();
            if (taken.addAll(free)) {
                listed.add(new Candidate(free, each.state()));
            }
        }
        return listed;
    }

    /** Adds a port unless it collides with another one. If instances disagree on a port's protocol, leaves it to detection. */
    private static void addPort(List<KubePort> ports, KubePort port, boolean first) {
        ports.replaceAll(other ->
                other.name().equals(port.name()) && !other.appProtocol().equals(port.appProtocol())
                        ? new KubePort(other.name(), other.number(), other.protocol(), "")
                        : other);
        if (ports.stream().noneMatch(other -> collide(port, other))) {
            ports.add(first ? 0 : ports.size(), port);
        }
    }

    private static String protocol(String scheme) {
        String name = scheme.toUpperCase(Locale.ROOT);
        return name.equals("UDP") || name.equals("SCTP") ? name : "TCP";
    }

    /**
     * Returns a value that both Istio and Linkerd understand; Linkerd would treat "grpc" as opaque TCP. The scheme "http" is left to
     * detection, because it also stands for HTTP/2 without TLS.
     */
    private static String appProtocol(String scheme) {
        return switch (scheme.toLowerCase(Locale.ROOT)) {
            case "", "http", "ws", "udp", "sctp" -> "";
            case "grpc", "h2c", "http2" -> "kubernetes.io/h2c";
            case "https", "grpcs", "wss" -> "https";
            default -> "tcp";
        };
    }

    private boolean isExportable(Instance instance) {
        return (isCandidate(instance) || instance.status() == EffectiveStatus.DRAINING)
                && !settings.source().equals(instance.spec().metadata().get(KubeBridgeSettings.SOURCE_KEY));
    }

    private Map<String, List<KubePort>> portsByAddress(
            KubeService service, Instance instance, Consumer<String> skipped) {
        Map<String, List<KubePort>> ports = new LinkedHashMap<>();
        List<Endpoint> endpoints = endpointsByAddress(instance);
        boolean matched = false;
        for (KubePort port : service.ports()) {
            boolean first = port.equals(service.ports().get(0));
            Optional<Endpoint> endpoint = endpoints.stream()
                    .filter(each -> !port.name().isEmpty() && portName(each).equals(port.name()))
                    .findFirst()
                    .or(() -> endpoints.stream()
                            .findFirst()
                            .filter(primary -> first
                                    && (port.name().isEmpty() || primary.name().isEmpty())));
            matched |= endpoint.isPresent();
            endpoint.flatMap(each -> target(each, skipped))
                    .filter(target -> hasFamilyOf(service, target, skipped))
                    .ifPresent(target -> ports.computeIfAbsent(target.address(), any -> new ArrayList<>())
                            .add(port.withNumber(target.port())));
        }
        if (!matched) {
            skipped.accept("none of its endpoints has the name of a port of the Service");
        }
        return ports;
    }

    /** The meshes, unlike kube-proxy, would use an address of another family, to which the callers may have no route. */
    private static boolean hasFamilyOf(KubeService service, Target target, Consumer<String> skipped) {
        String type = ExportKey.addressTypeOf(target.address());
        if (!service.hasAddressType(type)) {
            skipped.accept(target.address() + " is an " + type + " address, and the Service's ipFamilies lack " + type);
            return false;
        }
        return true;
    }

    /**
     * Returns the endpoints of an instance. If it has one named "ip", where the Eureka API stores the IP address, that address replaces the
     * host name of the primary endpoint in every endpoint that has it.
     */
    private static List<Endpoint> endpointsByAddress(Instance instance) {
        List<Endpoint> endpoints = instance.spec().endpoints();
        Optional<EndpointUri> ip = endpoints.stream()
                .filter(each -> each.name().equals("ip"))
                .findFirst()
                .flatMap(each -> EndpointUri.read(each.uri()));
        Optional<String> hostName = instance.primaryEndpoint()
                .flatMap(primary -> EndpointUri.read(primary.uri()))
                .map(EndpointUri::host)
                .filter(host -> CidrBlock.findAddress(host).isEmpty());
        if (ip.isEmpty() || hostName.isEmpty()) {
            return endpoints;
        }
        return endpoints.stream()
                .map(each -> EndpointUri.read(each.uri())
                        .filter(uri -> uri.host().equals(hostName.get()))
                        .map(uri -> new Endpoint(
                                each.name(),
                                uri.scheme() + "://"
                                        + NetUtil.toSocketAddressString(ip.get().host(), uri.port())))
                        .orElse(each))
                .toList();
    }

    /** Returns the address of an endpoint if it may be exported. The API server rejects a whole slice for one invalid address. */
    private Optional<Target> target(Endpoint endpoint, Consumer<String> skipped) {
        EndpointUri uri = EndpointUri.read(endpoint.uri()).orElse(null);
        InetAddress address =
                uri == null ? null : CidrBlock.findAddress(uri.host()).orElse(null);
        if (uri == null || address == null) {
            skipped.accept((uri == null ? "its host" : uri.host()) + " is not an IP address");
        } else if (address.isLoopbackAddress()
                || address.isAnyLocalAddress()
                || address.isLinkLocalAddress()
                || address.isMulticastAddress()) {
            skipped.accept(uri.host() + " is a loopback, unspecified, link-local or multicast address");
        } else if (settings.export().allowedNetworks().stream().noneMatch(network -> network.contains(address))) {
            skipped.accept(uri.host() + " is outside --allow-cidr");
        } else {
            return Optional.of(new Target(NetUtil.toAddressString(address), uri.port(), uri.scheme()));
        }
        return Optional.empty();
    }

    private static String portName(Endpoint endpoint) {
        return endpoint.name().toLowerCase(Locale.ROOT).replace('_', '-').replace('.', '-');
    }

    private static boolean collide(KubePort port, KubePort other) {
        return port.name().equals(other.name())
                || (port.number() == other.number() && port.protocol().equals(other.protocol()));
    }
}

package io.serviceregistry.client.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The gRPC socket addresses of a list of instances, as far as their host names have been resolved.
 *
 * @param groups one address group per resolved instance, in the order of the instances
 * @param lookupPending whether the first DNS lookup of any host is still in progress
 */
record InstanceAddresses(Map<Instance, EquivalentAddressGroup> groups, boolean lookupPending) {

    private static final ClientLog log = ClientLog.of(InstanceAddresses.class);

    /** Returns the addresses of the instances' endpoints with the given name, using cached DNS results. Never blocks. */
    static InstanceAddresses of(List<Instance> instances, String endpointName, AsyncHostCache hosts) {
        Map<Instance, EndpointUri> endpoints = new LinkedHashMap<>();
        instances.forEach(
                instance -> endpoint(instance, endpointName).ifPresent(found -> endpoints.put(instance, found)));
        AsyncHostCache.Result known =
                hosts.resolve(endpoints.values().stream().map(EndpointUri::host).collect(Collectors.toSet()));
        Map<Instance, EquivalentAddressGroup> groups = new LinkedHashMap<>();
        endpoints.forEach((instance, endpoint) -> {
            List<InetAddress> addresses = known.addresses().getOrDefault(endpoint.host(), List.of());
            if (!addresses.isEmpty()) {
                groups.put(instance, new EquivalentAddressGroup(at(addresses, endpoint.port()), attributes(instance)));
            }
        });
        return new InstanceAddresses(groups, known.lookupPending());
    }

    /** Returns the address groups of those given instances that have one. */
    List<EquivalentAddressGroup> groupsOf(List<Instance> instances) {
        return instances.stream()
                .flatMap(instance -> Stream.ofNullable(groups.get(instance)))
                .toList();
    }

    private static Optional<EndpointUri> endpoint(Instance instance, String name) {
        List<Endpoint> all = instance.spec().endpoints();
        Stream<Endpoint> named = all.stream().filter(each -> each.name().equals(name));
        Stream<Endpoint> grpc = all.stream().filter(each -> each.uri().regionMatches(true, 0, "grpc:", 0, 5));
        Optional<Endpoint> chosen =
                Stream.of(named, grpc, all.stream()).flatMap(each -> each).findFirst();
        Optional<EndpointUri> read = chosen.flatMap(each -> EndpointUri.read(each.uri()));
        if (read.isEmpty()) {
            log.debug(
                    "Skipping instance {}: cannot connect to {} (expected: scheme://host:port)",
                    instance.key(),
                    chosen.map(Endpoint::uri).orElse("any endpoint"));
        }
        return read;
    }

    private static List<SocketAddress> at(List<InetAddress> addresses, int port) {
        return addresses.stream()
                .<SocketAddress>map(address -> new InetSocketAddress(address, port))
                .toList();
    }

    private static Attributes attributes(Instance instance) {
        Attributes.Builder attributes = Attributes.newBuilder()
                .set(RegistryAttributes.INSTANCE, instance.key())
                .set(RegistryAttributes.WEIGHT, instance.spec().weight());
        if (!instance.spec().zone().isEmpty()) {
            attributes.set(RegistryAttributes.ZONE, instance.spec().zone());
        }
        return attributes.build();
    }
}

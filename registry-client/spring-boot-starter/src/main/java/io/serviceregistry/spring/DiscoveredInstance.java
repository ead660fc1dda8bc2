package io.serviceregistry.spring;

import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.grpc.EndpointUri;
import io.serviceregistry.internal.EndpointMetadata;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Adapts a registered instance to Spring Cloud's {@link ServiceInstance}. The zone and weight are added to the metadata, where Spring Cloud
 * LoadBalancer expects them.
 */
record DiscoveredInstance(String serviceId, String instanceId, EndpointUri address, Map<String, String> metadata)
        implements ServiceInstance {

    /** The metadata key of the cluster in which the instance is registered. It replaces an entry of the instance itself. */
    private static final String CLUSTER = "serviceregistry.cluster";

    /** Adapts an instance at its first HTTP endpoint, or else its first endpoint, ignoring "management". Returns empty if it has none. */
    static Optional<ServiceInstance> of(String service, Instance instance, String cluster) {
        List<EndpointUri> addresses = instance.spec().endpoints().stream()
                .filter(endpoint -> !endpoint.name().equals("management"))
                .map(Endpoint::uri)
                .flatMap(uri -> EndpointUri.read(uri).stream())
                .toList();
        return addresses.stream()
                .filter(address -> address.scheme().startsWith("http"))
                .findFirst()
                .or(() -> addresses.stream().findFirst())
                .map(address -> new DiscoveredInstance(
                        service, instance.key().instanceId(), address, metadata(instance, cluster)));
    }

    private static Map<String, String> metadata(Instance instance, String cluster) {
        Map<String, String> metadata = new LinkedHashMap<>(instance.spec().metadata());
        if (!cluster.isEmpty()) {
            metadata.put(CLUSTER, cluster);
        }
        // Replaces an entry from a Eureka or Consul client, which has another unit and ignores overrides.
        metadata.put("weight", String.valueOf(instance.spec().weight()));
        if (!instance.spec().zone().isEmpty()) {
            metadata.putIfAbsent("zone", instance.spec().zone());
        }
        for (Endpoint endpoint : instance.spec().endpoints()) {
            EndpointUri.read(endpoint.uri())
                    .ifPresent(address -> EndpointMetadata.derive(
                            endpoint.name(),
                            endpoint.uri(),
                            address.scheme(),
                            address.host(),
                            address.port(),
                            metadata::putIfAbsent));
        }
        return metadata;
    }

    static boolean isSecure(String scheme) {
        return scheme.equals("https") || scheme.equals("grpcs");
    }

    @Override
    public String getServiceId() {
        return serviceId;
    }

    @Override
    public String getInstanceId() {
        return instanceId;
    }

    /** Returns the host, with brackets if it is an IPv6 address, because Spring inserts it into URIs unchanged. */
    @Override
    public String getHost() {
        return LocalInstanceDescriptor.bracketed(address.host());
    }

    @Override
    public int getPort() {
        return address.port();
    }

    @Override
    public boolean isSecure() {
        return isSecure(address.scheme());
    }

    /**
     * Returns the scheme, or null if it is the plaintext form of a web protocol. Spring replaces the scheme of a request with any other
     * result, which would send a call to {@code https://service} in plaintext.
     */
    @Override
    public @Nullable String getScheme() {
        return address.scheme().equals("http") || address.scheme().equals("ws") ? null : address.scheme();
    }

    @Override
    public URI getUri() {
        return URI.create(address.scheme() + "://" + getHost() + ':' + getPort());
    }

    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }
}

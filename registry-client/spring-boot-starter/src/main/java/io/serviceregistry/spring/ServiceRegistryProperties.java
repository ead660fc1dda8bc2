package io.serviceregistry.spring;

import io.serviceregistry.client.InstanceSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;

/**
 * The {@code serviceregistry} configuration properties. IDEs and the reference show the parameter descriptions, so they must be plain text.
 *
 * @param enabled Whether to enable the service registry integration.
 * @param addresses The gRPC addresses (host:port) of the registry nodes. One is enough, because the other nodes are discovered from the
 *     cluster. If not set, the variables 'REGISTRY_ADDRESSES', 'REGISTRY_CA', 'REGISTRY_CERT', 'REGISTRY_KEY' and 'REGISTRY_TOKEN_FILE' or
 *     'REGISTRY_TOKEN' provide the addresses and the missing credentials, or else the local cluster is used.
 * @param ca PEM file with the CA certificates that verify the registry nodes. Setting it enables TLS.
 * @param cert PEM file with the client certificate for mutual TLS. Requires 'serviceregistry.ca'.
 * @param key PEM file with the private key of the client certificate. Defaults to the file in 'serviceregistry.cert'.
 * @param token Registry token or JWT to authenticate with. Without TLS, it is sent only to loopback addresses.
 * @param tokenFile File that contains the token. Changes apply without a restart. Do not set it together with 'serviceregistry.token'.
 * @param namespace Namespace in which the application registers and discovers other services. Defaults to the variable
 *     'REGISTRY_NAMESPACE', then 'default'.
 * @param reportedService Name under which the application is listed as a consumer of the services that it discovers. Defaults to
 *     the variable 'REGISTRY_REPORTED_SERVICE', then 'spring.application.name'. An empty value reports none.
 * @param registration Settings for registering the application.
 * @param instance Description of this instance, as other services discover it.
 * @param discovery Settings for discovering other services.
 * @param clusters Credentials for the home clusters of namespaces, by cluster name. By default, those of this cluster are used.
 */
@ConfigurationProperties("serviceregistry")
record ServiceRegistryProperties(
        @DefaultValue("true") boolean enabled,

        @Nullable List<String> addresses,

        @Nullable Path ca,
        @Nullable Path cert,
        @Nullable Path key,
        @Nullable String token,
        @Nullable Path tokenFile,

        String namespace,
        @Nullable String reportedService,
        @DefaultValue RegistrationProperties registration,
        @DefaultValue InstanceProperties instance,
        @DefaultValue DiscoveryProperties discovery,
        @DefaultValue Map<String, CredentialProperties> clusters) {

    ServiceRegistryProperties {
        namespace = Objects.requireNonNullElseGet(
                namespace,
                () -> System.getenv()
                        .getOrDefault("REGISTRY_NAMESPACE", "default")
                        .strip());
        reportedService = reportedService != null
                ? reportedService
                : findVariable("REGISTRY_REPORTED_SERVICE").orElse(null);
    }

    /** Returns a description that omits the secret token. */
    @Override
    public String toString() {
        return "serviceregistry at " + nodes();
    }

    /** Returns the addresses of the nodes, from which the route to the registry can be found. */
    List<String> nodes() {
        return addresses != null
                ? addresses
                : List.of(findVariable("REGISTRY_ADDRESSES")
                        .orElse("127.0.0.1:7401")
                        .split("\\s*,\\s*"));
    }

    private static Optional<String> findVariable(String name) {
        return Optional.ofNullable(System.getenv(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    /**
     * The {@code serviceregistry.registration} properties, which control how the application registers.
     *
     * @param enabled Whether to register the application with the registry.
     * @param requiredWithin Maximum time to wait for the registration before startup fails. If not set, the application starts anyway and
     *     registers as soon as the registry is reachable.
     * @param drain Time for which the application keeps serving requests on shutdown after reporting DRAINING, so that callers can stop
     *     sending them.
     * @param healthCheck Whether to report the instance as DOWN or OUT_OF_SERVICE while Actuator health has that status.
     * @param healthGroup Actuator health group to check, such as 'readiness'. If not set, all health indicators are checked.
     * @param healthInterval Interval between Actuator health checks.
     * @param healthTimeout Time after which an unfinished health check counts as DOWN.
     */
    record RegistrationProperties(
            @DefaultValue("true") boolean enabled,
            @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration requiredWithin,

            @DefaultValue("2s") @DurationUnit(ChronoUnit.SECONDS)
            Duration drain,

            @DefaultValue("true") boolean healthCheck,
            @Nullable String healthGroup,

            @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
            Duration healthInterval,

            @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
            Duration healthTimeout) {}

    /**
     * The {@code serviceregistry.instance} properties, which describe this instance to other services.
     *
     * @param id Id of the instance, unique within its service. Defaults to host:port. An unresolved '${...}' placeholder is an error.
     * @param host Host name or IP address to register, without a scheme or a port. Defaults to the address that the server is bound to, or
     *     else the address from which this machine reaches the registry.
     * @param port Port to register (1 to 65535). Defaults to the port of the web server or gRPC server.
     * @param scheme URI scheme to register. Defaults to 'https' if the web server uses SSL, 'http' if it does not, and 'grpc' if there is
     *     only a gRPC server.
     * @param managementUrl Base URL of the Actuator endpoints, registered as the endpoint 'management'. Detected if not set.
     * @param zone Availability zone: up to 64 characters from 'A-Z a-z 0-9 . _ -'. Also the default of 'spring.cloud.loadbalancer.zone'.
     * @param weight Weight of the instance relative to others of the service (1 to 1000000).
     * @param warmup Time over which callers raise the share of the instance to its full weight after it becomes healthy (0s to 1h).
     * @param tags List of tags to register with the instance.
     * @param exclusiveTags List of tags to claim. One instance of the service holds each at a time, for as long as it is UP.
     * @param metadata Key-value pairs to register with the instance, each written as 'metadata.KEY'.
     * @param ttl Time to live of the lease (1s to 24h). If the registry receives no heartbeat for this long, callers stop using the
     *     instance.
     */
    record InstanceProperties(
            @Nullable String id,
            @Nullable String host,
            @Nullable Integer port,
            @Nullable String scheme,
            @Nullable String managementUrl,
            @DefaultValue("") String zone,
            @DefaultValue("" + InstanceSpec.DEFAULT_WEIGHT) int weight,

            @DefaultValue("0s") @DurationUnit(ChronoUnit.SECONDS)
            Duration warmup,

            @DefaultValue Set<String> tags,
            @DefaultValue Set<String> exclusiveTags,
            @DefaultValue Map<String, String> metadata,

            @DefaultValue("15s") @DurationUnit(ChronoUnit.SECONDS)
            Duration ttl) {}

    /**
     * The {@code serviceregistry.discovery} properties, which control how other services are discovered.
     *
     * @param enabled Whether to discover other services through the registry.
     * @param loadBalancing Whether calls follow weights, avoid failing instances, and go to another instance if they cannot connect. If
     *     false, Spring Cloud LoadBalancer chooses instances by its own round robin.
     * @param lookupTimeout Maximum time for which the first lookup of a service waits for the registry. Later lookups do not wait.
     * @param cacheDirectory Directory in which to cache discovered instances, so that they are available if the application starts while
     *     the registry is unreachable. If not set, nothing is cached on disk.
     * @param heartbeatInterval Interval between Spring Cloud 'HeartbeatEvent' events, which make gateways check for new services. Set to
     *     0 to disable them.
     * @param cluster Remote cluster in which to discover services. If not set, the local cluster is used.
     * @param failover Whether to use the instances of a remote cluster while a service has too few healthy local ones. Do not set it
     *     together with 'serviceregistry.discovery.cluster'.
     * @param minHealthy Number of healthy instances that a cluster needs in order to be chosen by failover (1 to 100000).
     * @param services Settings for individual services, by service name. Defaults to the general settings. Setting 'cluster' or
     *     'failover' replaces both general values. Write a name that contains a dot as 'services[a.b]'.
     */
    record DiscoveryProperties(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("true") boolean loadBalancing,

            @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
            Duration lookupTimeout,

            @Nullable Path cacheDirectory,

            @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
            Duration heartbeatInterval,

            @Nullable String cluster,
            @DefaultValue("false") boolean failover,
            @DefaultValue("1") int minHealthy,
            @DefaultValue Map<String, ServiceProperties> services) {}

    /**
     * The {@code serviceregistry.discovery.services.NAME} properties.
     *
     * @param namespace Namespace in which to discover this service. Defaults to 'serviceregistry.namespace'.
     * @param selector Selector on the tags, zone and metadata of the instances to call, such as 'version=2,!canary'.
     * @param passingOnly Whether to call only instances with the status UP: none with a warning, and none that self-preservation retains.
     * @param cluster Remote cluster in which to discover this service.
     * @param failover Whether to use the instances of a remote cluster while this service has too few healthy local ones.
     * @param minHealthy Number of healthy instances that a cluster needs in order to be chosen by failover (1 to 100000).
     */
    record ServiceProperties(
            @Nullable String namespace,
            @Nullable String selector,
            @DefaultValue("false") boolean passingOnly,
            @Nullable String cluster,
            @Nullable Boolean failover,
            @Nullable Integer minHealthy) {}

    /**
     * The TLS settings and the token for one cluster, such as the {@code serviceregistry.clusters.NAME} properties.
     *
     * @param ca PEM file with the CA certificates that verify the nodes of the cluster. Setting it also replaces 'cert' and 'key'.
     * @param cert PEM file with the client certificate for mutual TLS. Requires 'ca'.
     * @param key PEM file with the private key of the client certificate. Defaults to the file in 'cert'.
     * @param token Registry token or JWT to authenticate with.
     * @param tokenFile File that contains the token, as an alternative to 'token'.
     */
    record CredentialProperties(
            @Nullable Path ca,
            @Nullable Path cert,
            @Nullable Path key,
            @Nullable String token,
            @Nullable Path tokenFile) {
        /** Returns a description that omits the secret token. */
        @Override
        public String toString() {
            return "credentials trusting " + ca;
        }
    }
}

package io.serviceregistry.spring;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.grpc.EndpointUri;
import io.serviceregistry.spring.ApplicationServers.ListenAddress;
import io.serviceregistry.spring.ServiceRegistryProperties.InstanceProperties;
import java.net.InetAddress;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.web.server.Ssl;
import org.springframework.core.env.Environment;

/** Builds the description of the application's own instance. Configured properties take precedence over the addresses of its servers. */
final class LocalInstanceDescriptor {
    private static final Logger LOG = LoggerFactory.getLogger(LocalInstanceDescriptor.class);
    private static final int DEFAULT_SERVER_PORT = 8080;

    private final String namespace;
    private final InstanceProperties instance;
    private final Environment environment;
    private final ApplicationServers servers;
    private final MachineAddress machine;
    private final Map<String, String> metadata;

    /** The latest properties, for the weight, warm-up and metadata. The others keep their values from startup. */
    private volatile InstanceProperties refreshed;

    LocalInstanceDescriptor(
            ServiceRegistryProperties properties,
            Environment environment,
            ApplicationServers servers,
            MachineAddress machine) {
        this.namespace = properties.namespace();
        this.instance = properties.instance();
        this.refreshed = instance;
        this.environment = environment;
        this.servers = servers;
        this.machine = machine;
        this.metadata = Collections.synchronizedMap(new LinkedHashMap<>(instance.metadata()));
        if (metadata.containsKey("weight")) {
            LOG.warn("Callers ignore the metadata entry 'weight'; set serviceregistry.instance.weight instead");
        }
        String configPath = environment.getProperty("spring.cloud.config.server.prefix", "");
        if (!configPath.isBlank()) {
            metadata.putIfAbsent("configPath", configPath); // Config clients append it to the address
        }
    }

    ApplicationServers servers() {
        return servers;
    }

    MachineAddress machine() {
        return machine;
    }

    /** Applies a changed weight, warm-up and metadata. Keeps the metadata entries that the application has set itself. */
    void refresh(InstanceProperties changed) {
        Map<String, String> before = refreshed.metadata();
        synchronized (metadata) {
            metadata.keySet()
                    .removeIf(key ->
                            before.containsKey(key) && !changed.metadata().containsKey(key));
            changed.metadata().forEach((key, value) -> {
                if (!value.equals(before.get(key))) {
                    metadata.put(key, value);
                }
            });
        }
        refreshed = changed;
    }

    /** Returns the mutable metadata of the instance. */
    Map<String, String> metadata() {
        return metadata;
    }

    boolean hasPort() {
        return instance.port() != null || findPrimary().isPresent();
    }

    /** Returns the primary address of the instance. Until a server has started, the port is the configured one. */
    EndpointUri address() {
        ListenAddress primary = findPrimary()
                .orElseGet(() -> new ListenAddress(
                        environment.getProperty("server.port", Integer.class, DEFAULT_SERVER_PORT), null, null));
        String scheme = Objects.requireNonNullElseGet(
                instance.scheme(), () -> Objects.requireNonNullElseGet(primary.scheme(), () -> scheme("server.ssl")));
        return new EndpointUri(
                scheme,
                host(primary.address(), "server.address"),
                Objects.requireNonNullElse(instance.port(), primary.port()));
    }

    String service() {
        return environment.getProperty("spring.application.name", "").strip();
    }

    String instanceId() {
        return Objects.requireNonNullElseGet(instance.id(), () -> authority(address()));
    }

    /** Returns the spec of the instance to register, or throws an exception that names the invalid property. */
    InstanceSpec spec() {
        if (service().isEmpty()) {
            throw new InvalidConfigurationPropertyValueException(
                    "spring.application.name",
                    "",
                    "required as the service name in the registry; to skip the registration, set"
                            + " serviceregistry.registration.enabled=false");
        }
        InstancePropertiesValidator.check(instance);
        EndpointUri address = address();
        String url = address.scheme() + "://" + authority(address);
        InstanceSpec spec = InstanceSpec.of(new InstanceKey(namespace, service(), instanceId()))
                // The client's gRPC name resolver expects the endpoint name "grpc", with or without TLS.
                .withEndpoint(address.scheme().equals("grpcs") ? "grpc" : address.scheme(), url)
                .withZone(instance.zone())
                .withWeight(refreshed.weight())
                .withTags(instance.tags())
                .withExclusiveTags(instance.exclusiveTags())
                .withLease(LeasePolicy.ofTtl(instance.ttl()));
        synchronized (metadata) {
            spec = spec.withMetadata(metadata);
        }
        if (!refreshed.warmup().isZero()) {
            spec = spec.withWarmup(refreshed.warmup());
        }
        Optional<ListenAddress> grpc = servers.findGrpc();
        if (grpc.isPresent()
                && servers.findWeb().isPresent()
                && !address.scheme().startsWith("grpc")) {
            spec = spec.withEndpoint(
                    "grpc",
                    "grpc://" + host(grpc.get().address()) + ':' + grpc.get().port());
        }
        String management = instance.managementUrl() != null
                ? instance.managementUrl()
                : findManagementUrl(url).orElse(null);
        return management == null ? spec : spec.withEndpoint("management", management);
    }

    private Optional<ListenAddress> findPrimary() {
        // An application may serve gRPC, and run a web server only for its actuator.
        boolean prefersGrpc = instance.scheme() != null && instance.scheme().startsWith("grpc");
        return prefersGrpc
                ? servers.findGrpc().or(servers::findWeb)
                : servers.findWeb().or(servers::findGrpc);
    }

    /** Returns the configured host, or else the first address that a server is bound to, or else the machine's address. */
    private String host(@Nullable InetAddress listening, String... addressProperties) {
        Stream<InetAddress> bound = listening != null
                ? Stream.of(listening)
                : Stream.of(addressProperties).map(each -> environment.getProperty(each, InetAddress.class));
        return bracketed(Objects.requireNonNullElseGet(
                instance.host(),
                () -> bound.filter(each -> each != null && !each.isAnyLocalAddress())
                        .findFirst()
                        .orElseGet(machine::get)
                        .getHostAddress()));
    }

    /** Returns "https" or "http" based on the first of the given SSL property groups that is set, as Spring Boot does. */
    private String scheme(String... groups) {
        for (String group : groups) {
            BindResult<Ssl> ssl = Binder.get(environment).bind(group, Ssl.class);
            if (ssl.isBound()) {
                return ssl.get().isEnabled() ? "https" : "http";
            }
        }
        return "http";
    }

    /** Returns the actuator's URL, on the web server's port or on its own. In a servlet container, Spring Boot reports neither port. */
    private Optional<String> findManagementUrl(String primaryUrl) {
        Integer port = environment.getProperty("local.management.port", Integer.class);
        Optional<String> warPath = servers.findWarPath();
        boolean shared = port == null
                ? warPath.isPresent() && servers.hasWebActuator()
                : port.equals(environment.getProperty("local.server.port", Integer.class));
        String root;
        if (shared) {
            String webUrl = primaryUrl.startsWith("grpc") && port != null
                    ? scheme("server.ssl") + "://" + host(null, "server.address") + ':' + port
                    : primaryUrl;
            root = webUrl
                    + warPath.orElseGet(() -> path("server.servlet.context-path", ""))
                    + path("spring.mvc.servlet.path", "")
                    + path("spring.webflux.base-path", "");
        } else if (port != null) {
            root = scheme("management.server.ssl", "server.ssl") + "://"
                    + host(null, "management.server.address", "server.address") + ':' + port
                    + path("management.server.base-path", "");
        } else {
            return Optional.empty();
        }
        return Optional.of(root + path("management.endpoints.web.base-path", "/actuator"));
    }

    /** Returns a path property with a leading and no trailing slash, or an empty string. Spring Boot accepts paths with or without them. */
    private String path(String property, String byDefault) {
        String bare = environment.getProperty(property, byDefault).strip().replaceAll("^/|/$", "");
        return bare.isEmpty() ? "" : '/' + bare;
    }

    private static String authority(EndpointUri address) {
        return address.host() + ':' + address.port();
    }

    static String bracketed(String host) {
        return host.indexOf(':') < 0 || host.startsWith("[") ? host : '[' + host + ']';
    }
}

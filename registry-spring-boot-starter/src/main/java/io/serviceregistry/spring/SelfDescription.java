package io.serviceregistry.spring;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.spring.ServiceRegistryProperties.Self;
import java.net.InetAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.web.server.Ssl;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.core.env.Environment;

/** What the application says of itself: as its properties have it, and else as its web server does. */
record SelfDescription(ServiceRegistryProperties properties, Environment environment, InetUtils inet) {

    /** With the web server at this port. */
    InstanceSpec at(int serverPort) {
        Self self = properties.instance();
        String host = host("server.address");
        String address = host + ':' + Objects.requireNonNullElse(self.port(), serverPort);
        String scheme = Objects.requireNonNullElseGet(self.scheme(), () -> scheme("server.ssl"));
        String id = Objects.requireNonNullElse(self.id(), address);
        InstanceSpec spec = InstanceSpec.of(new InstanceKey(properties.namespace(), service(), id))
                .withEndpoint(scheme, scheme + "://" + address)
                .withZone(self.zone())
                .withWeight(self.weight())
                .withTags(self.tags())
                .withMetadata(self.metadata())
                .withLease(LeasePolicy.ofTtl(self.ttl()));
        return Optional.ofNullable(self.managementUrl())
                .or(() -> managementUrl(scheme + "://" + address, serverPort))
                .map(url -> spec.withEndpoint("management", url))
                .orElse(spec);
    }

    private String service() {
        String name = environment.getProperty("spring.application.name", "");
        if (name.isBlank()) {
            throw new InvalidConfigurationPropertyValueException(
                    "spring.application.name",
                    name,
                    "others find the application by this name in the registry; to leave it unregistered, set"
                            + " serviceregistry.registration.enabled=false");
        }
        return name;
    }

    /** Unless the application names its host: the first of these properties that binds a server to one address. */
    private String host(String... addressProperties) {
        return bracketed(Objects.requireNonNullElseGet(
                properties.instance().host(),
                () -> Stream.of(addressProperties)
                        .map(each -> environment.getProperty(each, InetAddress.class))
                        .filter(bound -> bound != null && !bound.isAnyLocalAddress())
                        .findFirst()
                        .or(() -> Optional.ofNullable(inet.findFirstNonLoopbackAddress()))
                        .orElseGet(InetAddress::getLoopbackAddress)
                        .getHostAddress()));
    }

    /** As Spring Boot decides: by the first of these groups of properties that has any. */
    private String scheme(String... groups) {
        for (String group : groups) {
            BindResult<Ssl> ssl = Binder.get(environment).bind(group, Ssl.class);
            if (ssl.isBound()) {
                return ssl.get().isEnabled() ? "https" : "http";
            }
        }
        return "http";
    }

    /** The actuator, if there is one: Spring Boot then says at which port, be it the web server's or one of its own. */
    private Optional<String> managementUrl(String serverUrl, int serverPort) {
        Integer port = environment.getProperty("local.management.port", Integer.class);
        if (port == null) {
            return Optional.empty();
        }
        String root = port == serverPort
                ? serverUrl
                        + path("server.servlet.context-path", "")
                        + path("spring.mvc.servlet.path", "")
                        + path("spring.webflux.base-path", "")
                : scheme("management.server.ssl", "server.ssl") + "://"
                        + host("management.server.address", "server.address") + ':' + port
                        + path("management.server.base-path", "");
        return Optional.of(root + path("management.endpoints.web.base-path", "/actuator"));
    }

    /** Empty, or with a slash before it and none behind it: Spring Boot takes paths either way. */
    private String path(String property, String byDefault) {
        String bare = environment.getProperty(property, byDefault).strip().replaceAll("^/|/$", "");
        return bare.isEmpty() ? "" : '/' + bare;
    }

    private static String bracketed(String host) {
        return host.indexOf(':') < 0 || host.startsWith("[") ? host : '[' + host + ']';
    }
}

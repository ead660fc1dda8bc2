package io.serviceregistry.spring;

import io.serviceregistry.client.RegistryClient;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.util.ClassUtils;

/**
 * Finds the Config Server in the registry for the Spring Cloud Config client ({@code spring.cloud.config.discovery.enabled}).
 *
 * <p>Lookups before the application context exists each use a temporary registry client. Later lookups, which follow every heartbeat event,
 * use the application's service views.
 */
final class ConfigServerLookup implements ApplicationListener<ContextRefreshedEvent>, InvocationHandler {

    /** The Config client's extension point. It is implemented by a proxy, so the starter does not depend on the Config client. */
    static final String FUNCTION = "org.springframework.cloud.config.client.ConfigServerInstanceProvider$Function";

    private volatile ServiceRegistryProperties properties;
    private final String applicationName;
    private volatile @Nullable DiscoveryViewCache applicationViews;

    ConfigServerLookup(Binder binder, BindHandler decryption) {
        this.properties = bind(binder, decryption);
        this.applicationName =
                binder.bind("spring.application.name", String.class).orElse("");
    }

    static boolean isEnabled(Binder binder) {
        return binder.bind("spring.cloud.config.discovery.enabled", Boolean.class)
                        .orElse(false)
                && SpringCloudDefaults.ENABLE_PROPERTIES.stream()
                        .allMatch(each -> binder.bind(each, Boolean.class).orElse(true));
    }

    static Class<?> functionType() {
        return ClassUtils.resolveClassName(FUNCTION, null);
    }

    /** Binds the properties again. Spring Boot loads configuration in phases, and a later phase adds those of the active profiles. */
    void rebind(Binder binder, BindHandler decryption) {
        properties = bind(binder, decryption);
    }

    Object asFunction() {
        return Proxy.newProxyInstance(functionType().getClassLoader(), new Class<?>[] {functionType()}, this);
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "apply" -> instances((String) arguments[0]);
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> "Config Server lookup in the service registry";
            default -> throw new UnsupportedOperationException(method.toString());
        };
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        // Share the application's views only within the same namespace: the remote configuration may have changed the
        // namespace.
        event.getApplicationContext().getBeanProvider(DiscoveryViewCache.class).stream()
                .filter(services -> services.namespace().equals(properties.namespace()))
                .forEach(services -> applicationViews = services);
    }

    private List<ServiceInstance> instances(String service) {
        DiscoveryViewCache shared = applicationViews;
        if (shared != null) {
            return new RegistryDiscoveryClient(shared).getInstances(service);
        }
        try (RegistryClient client = RegistryClientFactory.create(properties, applicationName)) {
            return new RegistryDiscoveryClient(new DiscoveryViewCache(client, properties)).getInstances(service);
        }
    }

    /** Binds only the properties that a lookup needs. The others may have placeholders for values from the Config Server. */
    private static ServiceRegistryProperties bind(Binder binder, BindHandler decryption) {
        BindHandler lookupOnly = new AbstractBindHandler(new PropertyBindHandler(decryption)) {
            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                return name.toString()
                                .matches(
                                        "serviceregistry\\.(instance|registration|reported-service|discovery\\.heartbeat-interval)")
                        ? null
                        : super.onStart(name, target, context);
            }
        };
        return binder.bindOrCreate("serviceregistry", Bindable.of(ServiceRegistryProperties.class), lookupOnly);
    }
}

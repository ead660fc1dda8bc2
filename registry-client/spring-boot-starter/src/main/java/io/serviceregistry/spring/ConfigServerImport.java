package io.serviceregistry.spring;

import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Provides the {@link ConfigServerLookup} for {@code spring.config.import=configserver:}. It resolves no location itself: it runs
 * before the Config client's resolver and puts the lookup into the bootstrap context.
 *
 * <p>A {@code BootstrapRegistryInitializer} is the usual way, but its package differs between Spring Boot 3 and 4. The bootstrap
 * context has moved too, so it is called by reflection.
 */
final class ConfigServerImport implements ConfigDataLocationResolver<ConfigDataResource>, Ordered {

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        if (location.hasPrefix("configserver:")
                && ClassUtils.isPresent(ConfigServerLookup.FUNCTION, null)
                && ConfigServerLookup.isEnabled(context.getBinder())) {
            provideLookup(context);
        }
        return false;
    }

    @Override
    public List<ConfigDataResource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    private static void provideLookup(ConfigDataLocationResolverContext context) {
        Object bootstrap = ReflectiveCalls.get(context, "getBootstrapContext");
        BindHandler decryption = (BindHandler) Objects.requireNonNullElse(
                ReflectiveCalls.call(bootstrap, "getOrElse", BindHandler.class, null), BindHandler.DEFAULT);
        if (ReflectiveCalls.call(bootstrap, "getOrElse", ConfigServerLookup.class, null)
                instanceof ConfigServerLookup known) {
            known.rebind(context.getBinder(), decryption);
            return;
        }
        ConfigServerLookup lookup = new ConfigServerLookup(context.getBinder(), decryption);
        registerIfAbsent(bootstrap, ConfigServerLookup.class, lookup);
        registerIfAbsent(bootstrap, ConfigServerLookup.functionType(), lookup.asFunction());
        ApplicationListener<ApplicationEvent> onClose =
                event -> ((ConfigurableApplicationContext) ReflectiveCalls.get(event, "getApplicationContext"))
                        .addApplicationListener(lookup);
        ReflectiveCalls.call(bootstrap, "addCloseListener", onClose);
    }

    private static void registerIfAbsent(Object bootstrap, Class<?> type, Object instance) {
        Class<?> supplierType = ReflectiveCalls.method(bootstrap.getClass(), "registerIfAbsent", 2)
                .getParameterTypes()[1];
        Object supplier = ReflectionUtils.invokeMethod(ReflectiveCalls.method(supplierType, "of", 1), null, instance);
        ReflectiveCalls.call(bootstrap, "registerIfAbsent", type, supplier);
    }
}

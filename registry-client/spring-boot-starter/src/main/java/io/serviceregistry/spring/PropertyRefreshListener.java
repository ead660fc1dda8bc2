package io.serviceregistry.spring;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;

/** Applies changed properties when Spring Cloud refreshes the environment. Invalid values are logged, and change nothing. */
final class PropertyRefreshListener {
    private static final Logger LOG = LoggerFactory.getLogger(PropertyRefreshListener.class);

    private static final String REFRESHABLE = "serviceregistry\\.(instance\\.(weight|warmup|metadata.*)"
            + "|discovery\\.(services.*|cluster|failover|min-?[hH]ealthy))";

    private final ApplicationContext context;

    PropertyRefreshListener(ApplicationContext context) {
        this.context = context;
    }

    /** Rebinds the properties whichever keys have changed, because their values may have placeholders. */
    @EventListener
    synchronized void refresh(EnvironmentChangeEvent event) {
        List<String> fixed = event.getKeys().stream()
                .filter(key -> key.startsWith("serviceregistry.") && !key.matches(REFRESHABLE))
                .toList();
        if (!fixed.isEmpty()) {
            LOG.warn("Changes to {} take effect only after a restart", fixed);
        }
        try {
            apply(Binder.get(context.getEnvironment())
                    .bindOrCreate(
                            "serviceregistry",
                            Bindable.of(ServiceRegistryProperties.class),
                            new PropertyBindHandler(BindHandler.DEFAULT)));
        } catch (RuntimeException e) {
            LOG.warn("Failed to apply the refreshed serviceregistry properties: {}", e.getMessage());
        }
    }

    private void apply(ServiceRegistryProperties properties) {
        InstancePropertiesValidator.check(properties.instance());
        context.getBeanProvider(DiscoveryViewCache.class).ifAvailable(views -> views.refresh(properties.discovery()));
        context.getBeanProvider(LocalInstanceDescriptor.class).ifAvailable(description -> {
            description.refresh(properties.instance());
            LocalRegistrations registrations = context.getBean(LocalRegistrations.class);
            if (!registrations.all().isEmpty()) {
                registrations.update(description.spec());
            }
        });
    }
}

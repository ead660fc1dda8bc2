package io.serviceregistry.spring;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Provides the {@link ConfigServerLookup} in Spring Cloud's legacy bootstrap context ({@code bootstrap.yml}). It defines no client
 * bean there, so the application creates its own from the complete configuration.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = ConfigServerLookup.FUNCTION)
class ConfigServerBootstrapConfiguration {

    private ConfigServerBootstrapConfiguration() {}

    @Bean
    static BeanFactoryPostProcessor registryConfigServerLookup(ConfigurableApplicationContext context) {
        return beans -> {
            Binder binder = Binder.get(context.getEnvironment());
            if (ConfigServerLookup.isEnabled(binder)) {
                ConfigServerLookup lookup = new ConfigServerLookup(binder, BindHandler.DEFAULT);
                beans.registerSingleton("registryConfigServerFunction", lookup.asFunction());
                context.addApplicationListener(lookup);
            }
        };
    }
}

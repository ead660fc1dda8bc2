package io.serviceregistry.test;

import java.util.List;
import java.util.Map;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/** Sets the address of the test class's registry in the Spring application under test. */
final class RegistryContextCustomizerFactory implements ContextCustomizerFactory {

    @Override
    public ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        return new Customizer(RegistryExtension.outermost(testClass));
    }

    /** Equal only for the same test class, so that Spring never reuses a cached context that points to another class's registry. */
    private record Customizer(Class<?> testClass) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            MutablePropertySources sources = context.getEnvironment().getPropertySources();
            String address = RegistryExtension.registryOf(testClass).address();
            sources.addFirst(
                    new MapPropertySource("registry of the test", Map.of("serviceregistry.addresses", address)));
            // Skips the drain delay at shutdown, which tests do not need. Has the lowest priority, so that a test can
            // override it.
            sources.addLast(
                    new MapPropertySource("end of the test", Map.of("serviceregistry.registration.drain", "0s")));
        }
    }
}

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

/** Tells an application under test where the registry of the test class is. */
final class SpringAddress implements ContextCustomizerFactory {

    @Override
    public ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        return new OfClass(RegistryExtension.outermost(testClass));
    }

    /** Equal for one class only, so that Spring gives no test an application that knows another's registry. */
    private record OfClass(Class<?> testClass) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            MutablePropertySources sources = context.getEnvironment().getPropertySources();
            String address = RegistryExtension.registryOf(testClass).address();
            sources.addFirst(
                    new MapPropertySource("registry of the test", Map.of("serviceregistry.addresses", address)));
            // Last, so that a test may say otherwise: nobody has to hear that the application ends.
            sources.addLast(
                    new MapPropertySource("end of the test", Map.of("serviceregistry.registration.drain", "0s")));
        }
    }
}

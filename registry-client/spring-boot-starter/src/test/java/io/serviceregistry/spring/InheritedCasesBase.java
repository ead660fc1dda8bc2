package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.test.ServiceRegistryTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** A base class with nested tests, to verify that {@code @ServiceRegistryTest} works for inherited contract tests. */
@SpringJUnitConfig(Object.class)
@ServiceRegistryTest
abstract class InheritedCasesBase {
    private final EmbeddedRegistry outerRegistry;

    InheritedCasesBase(EmbeddedRegistry outerRegistry) {
        this.outerRegistry = outerRegistry;
    }

    @Nested
    class Inherited {
        @Test
        void hasTheRegistryOfTheClassThatItRunsIn(
                EmbeddedRegistry registry, @Value("${serviceregistry.addresses}") String ofApplication) {
            assertThat(registry).isSameAs(outerRegistry);
            assertThat(ofApplication).isEqualTo(outerRegistry.address());
        }
    }
}

package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.test.ServiceRegistryTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Nested tests that a test class inherits, as users share the tests of a contract. */
@SpringJUnitConfig(Object.class)
@ServiceRegistryTest
abstract class SharedCases {
    private final EmbeddedRegistry around;

    SharedCases(EmbeddedRegistry around) {
        this.around = around;
    }

    @Nested
    class Inherited {
        @Test
        void hasTheRegistryOfTheClassThatItRunsIn(
                EmbeddedRegistry registry, @Value("${serviceregistry.addresses}") String ofApplication) {
            assertThat(registry).isSameAs(around);
            assertThat(ofApplication).isEqualTo(around.address());
        }
    }
}

package io.serviceregistry.spring;

import io.serviceregistry.node.boot.EmbeddedRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

@Tag("long-form")
@EnabledIfSystemProperty(named = "long.form", matches = "true", disabledReason = "long: see docs/testing.md")
class InheritedCasesTest extends SharedCases {
    InheritedCasesTest(EmbeddedRegistry registry) {
        super(registry);
    }
}

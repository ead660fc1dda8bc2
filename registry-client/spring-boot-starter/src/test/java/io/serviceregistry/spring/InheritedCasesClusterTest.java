package io.serviceregistry.spring;

import io.serviceregistry.node.boot.EmbeddedRegistry;

class InheritedCasesClusterTest extends InheritedCasesBase {
    InheritedCasesClusterTest(EmbeddedRegistry registry) {
        super(registry);
    }
}

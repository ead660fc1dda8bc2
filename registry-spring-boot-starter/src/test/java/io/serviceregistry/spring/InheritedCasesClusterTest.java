package io.serviceregistry.spring;

import io.serviceregistry.node.boot.EmbeddedRegistry;

class InheritedCasesClusterTest extends SharedCases {
    InheritedCasesClusterTest(EmbeddedRegistry registry) {
        super(registry);
    }
}

package io.serviceregistry.bench.benchmark.fleet;

import java.util.Locale;

/** The API that the clients of a fleet use. {@link #ETCD} runs against etcd, and the others against the registry. */
enum FleetKind {
    GRPC,
    ETCD,
    REST,
    EUREKA,
    CONSUL;

    /** Returns the YAML that enables this API in a node. */
    String settings() {
        return this == EUREKA || this == CONSUL ? "\n" + this + ": {enabled: true}\n" : "";
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

package io.serviceregistry.bench.benchmark.compat;

import io.serviceregistry.bench.load.LoadPhases;

/** The numbers of instances and clients, the change rate and the duration of a Eureka or Consul API benchmark. */
record SimulatedFleetSettings(int instances, int clients, double changesPerSecond, LoadPhases phases) {
    private static final int INSTANCES_PER_SERVICE = 100;

    SimulatedFleetSettings {
        if (instances < 1 || clients < 1 || !(changesPerSecond > 0)) {
            throw new IllegalArgumentException("instances, clients, changes: %d, %d, %s (expected: each > 0)"
                    .formatted(instances, clients, changesPerSecond));
        }
    }

    int services() {
        return Math.max(1, instances / INSTANCES_PER_SERVICE);
    }

    String service(int instance) {
        return "service-" + (instance % services());
    }
}

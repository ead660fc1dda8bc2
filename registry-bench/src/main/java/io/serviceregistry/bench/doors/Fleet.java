package io.serviceregistry.bench.doors;

import io.serviceregistry.bench.load.Phases;

/** Who is registered, how many ask for them, how often an instance changes, and for how long. */
record Fleet(int instances, int clients, double changesPerSecond, Phases phases) {
    private static final int INSTANCES_PER_SERVICE = 100;

    Fleet {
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

    /** Nobody calls it. */
    static String host(int instance) {
        return "10." + ((instance >> 16) & 255) + '.' + ((instance >> 8) & 255) + '.' + (instance & 255);
    }
}

package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.bench.load.InstanceNameGenerator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;

/** Assigns the instances and watches to the clients of a fleet. A service has ten instances, so a client's work is the same at any size. */
record FleetLayout(int clients) {
    private static final int WATCHES = 3;

    InstanceNameGenerator.Name instanceOf(int client) {
        return new InstanceNameGenerator.Name(serviceName(client % services()), "pod-" + client, client);
    }

    /** Returns the services that a client watches, each with its number of instances. The first choice covers every service. */
    Map<String, Integer> watchedBy(int client) {
        Map<String, Integer> watched = new LinkedHashMap<>();
        SplittableRandom random = new SplittableRandom(client);
        int service = (client + 1) % services();
        while (watched.size() < WATCHES) {
            watched.put(serviceName(service), clients / services() + (service < clients % services() ? 1 : 0));
            service = random.nextInt(services());
        }
        return watched;
    }

    private int services() {
        return Math.max(WATCHES, clients / InstanceNameGenerator.PER_SERVICE);
    }

    private static String serviceName(int number) {
        return "service-" + number;
    }
}

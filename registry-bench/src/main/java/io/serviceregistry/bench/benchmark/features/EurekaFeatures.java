package io.serviceregistry.bench.benchmark.features;

import static io.serviceregistry.bench.benchmark.features.Feature.only;
import static io.serviceregistry.bench.benchmark.features.Feature.row;
import static io.serviceregistry.bench.benchmark.features.HostFleet.COMMIT;
import static io.serviceregistry.bench.benchmark.features.HostFleet.PER_SERVICE;

import java.util.List;

/** The rows of the Eureka API. */
final class EurekaFeatures {
    static final List<Feature> ALL = List.of(
            row("Eureka: register", EurekaFeatures::register, ConsulFeatures::register),
            only("Eureka: heartbeat", c -> c.send("PUT", "/eureka/apps/APP-1/APP-1", "")),
            row(
                    "Eureka: application",
                    c -> c.afterChange().get("/eureka/apps/SERVICE-1").has(PER_SERVICE, COMMIT),
                    ConsulFeatures::lookUp),
            only(
                    "Eureka: VIP",
                    c -> c.afterChange().get("/eureka/vips/vip-APP-1").has(1, "\"instanceId\"")),
            only(
                    "Eureka: instance by id",
                    c -> c.afterChange().get("/eureka/instances/APP-1").has(1, "\"instanceId\"")),
            only(
                    "Eureka: all applications",
                    c -> c.afterChange().get("/eureka/apps").has(c.size(), COMMIT)),
            only("Eureka: delta", c -> {
                String host = c.untimed(() -> register(c));
                c.get("/eureka/apps/delta").has(host);
            }));

    private EurekaFeatures() {}

    /** Returns the registration of an application's only instance, whose id is the name of the application. */
    static String registration(String application, String host) {
        return """
                {'instance': {'instanceId': '%1$s', 'app': '%1$s', 'hostName': '%2$s.example', 'ipAddr': '192.0.2.1', 'status': 'UP',
                 'port': {'$': 8080, '@enabled': 'true'}, 'vipAddress': 'vip-%1$s', 'leaseInfo': {'durationInSecs': 3600},
                 'dataCenterInfo': {'@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo', 'name': 'MyOwn'}}}""".formatted(application, host);
    }

    private static String register(Caller c) {
        String host = c.unique();
        c.send("POST", "/eureka/apps/MOVING", registration("MOVING", host));
        c.untimed(() -> c.get("/eureka/apps/MOVING").has(host));
        return host;
    }
}

package io.serviceregistry.bench.benchmark.compat;

import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.HttpClientConnection.Response;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.LoadResult;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/**
 * Simulates Eureka clients with default settings: each instance sends a heartbeat, and each client fetches the registry, every 30 seconds.
 * Heartbeats use as many connections as fetches, because each real instance has its own connection.
 */
record EurekaFleetLoad(SimulatedFleetSettings fleet, BenchmarkedHttpServers servers) {
    private static final double INTERVAL_SECONDS = 30;
    private static final Request FULL_FETCH = new Request("GET", "/eureka/apps/", "");
    private static final Request DELTA = new Request("GET", "/eureka/apps/delta", "");
    private static final Pattern INSTANCE = Pattern.compile("\"instanceId\"");

    /** A registration body as Spring Cloud sends it, except for a longer lease that does not expire while the other instances register. */
    private static final String REGISTRATION = """
            {"instance": {"instanceId": "%1$s:%2$s:8080", "app": "%3$s", "hostName": "%1$s", "ipAddr": "%1$s",
            "vipAddress": "%2$s", "secureVipAddress": "%2$s", "status": "UP", "overriddenStatus": "UNKNOWN",
            "port": {"$": 8080, "@enabled": "true"}, "securePort": {"$": 443, "@enabled": "false"}, "countryId": 1,
            "homePageUrl": "http://%1$s:8080/", "statusPageUrl": "http://%1$s:8080/actuator/info",
            "healthCheckUrl": "http://%1$s:8080/actuator/health",
            "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
            "leaseInfo": {"renewalIntervalInSecs": 30, "durationInSecs": 600}, "lastDirtyTimestamp": %4$s,
            "metadata": {"management.port": "8080", "started": "%4$s"}}}""";

    /**
     * Registers all instances, then fetches the full registry once from each server, because the first encoding takes longer than a short
     * warm-up.
     */
    void populate() {
        servers.populate(fleet.instances(), this::registration);
        servers.sendToEach(FULL_FETCH);
    }

    SimulatedFleetResults measure(boolean deltas) {
        Request fetch = deltas ? DELTA : FULL_FETCH;
        var fetches = start(fleet.clients(), fleet.clients() / INTERVAL_SECONDS, i -> fetch);
        var heartbeats = start(fleet.clients(), fleet.instances() / INTERVAL_SECONDS, this::heartbeat);
        var changes = start(BenchmarkedHttpServers.WRITERS, fleet.changesPerSecond(), this::change);
        SimulatedFleetResults results = new SimulatedFleetResults();
        var phases = fleet.phases();
        results.addCpu(servers.cpuPercent(phases.warmUp(), phases.measure()));
        results.add("fetch", fetches.join());
        results.add("heartbeat", heartbeats.join());
        results.add("registration", changes.join());
        Response list = servers.connect(0).send(FULL_FETCH).join();
        results.add("the whole list as sent, KB", list.body().length / 1e3);
        long listed = INSTANCE.matcher(list.text()).results().count();
        if (listed != fleet.instances()) {
            results.addFailure("the list has " + listed + " instances of " + fleet.instances());
        }
        return results;
    }

    private CompletableFuture<LoadResult> start(int clients, double perSecond, IntFunction<Request> ofInstance) {
        return LoadDriver.start(
                servers.callers(clients, i -> ofInstance.apply(i % fleet.instances())), perSecond, fleet.phases());
    }

    /** Returns a re-registration. Starts from the last instance, so that the first change does not race with that instance's heartbeat. */
    private Request change(int number) {
        return registration(fleet.instances() - 1 - number);
    }

    private Request registration(int instance) {
        String host = BenchmarkInstanceData.address(instance);
        String body = REGISTRATION.formatted(host, fleet.service(instance), app(instance), System.currentTimeMillis());
        return new Request("POST", "/eureka/apps/" + app(instance), body);
    }

    private Request heartbeat(int instance) {
        String id = BenchmarkInstanceData.address(instance) + ':' + fleet.service(instance) + ":8080";
        return new Request("PUT", "/eureka/apps/" + app(instance) + '/' + id + "?status=UP", "");
    }

    private String app(int instance) {
        return fleet.service(instance).toUpperCase(Locale.ROOT);
    }
}

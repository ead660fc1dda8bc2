package io.serviceregistry.bench.benchmark.scaling;

import io.grpc.Channel;
import io.serviceregistry.bench.benchmark.scaling.ScalingOperation.Sample;
import io.serviceregistry.bench.benchmark.watch.WatchFanOutLoad;
import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.proto.v1.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Measures what one watcher receives late in a rollout: 80 % of a service have the new version, and another 8 % are replaced in steps.
 *
 * @param pause the time after each step
 */
record RolloutTraffic(RegistryClient client, HttpClientConnection http, Channel channel, Duration pause) {
    private static final int STEPS = 40;
    private static final int WRITERS = 100;

    /** The number of pauses after the last step, in which the leader corrects the weights. */
    private static final int FINAL_PAUSES = 10;

    /** Returns the traffic under a share of 50 % as the cost, and that of the same rollout without a share as the result. */
    Sample measure(int size) {
        int upgraded = size * 80 / 100;
        int replaced = Math.max(1, size * 8 / 100);
        List<String> services = List.of("plain-" + size, "shared-" + size);
        for (String service : services) {
            LoadDriver.preload(
                    SimulatedLoadClient.copies(
                            WRITERS, call -> register(service, call.number(), call.number() < upgraded ? "2" : "1")),
                    size);
        }
        http.send(new Request(
                        "POST",
                        path(services.get(1)) + "/traffic",
                        "{\"selector\": \"version=2\", \"share_percent\": 50}"))
                .join();
        try (WatchFanOutLoad plain = watch(services.get(0));
                WatchFanOutLoad shared = watch(services.get(1))) {
            for (int step = 0; step < STEPS; step++) {
                for (int i = replaced * step / STEPS; i < replaced * (step + 1) / STEPS; i++) {
                    for (String service : services) {
                        register(service, size + i, "2").join();
                        http.send(new Request("DELETE", path(service) + "/instances/i-" + (upgraded + i), ""))
                                .join();
                    }
                }
                DailyOperations.sleep(pause.toMillis());
            }
            DailyOperations.sleep(FINAL_PAUSES * pause.toMillis());
            return new Sample(shared.arrivals().bytes() / 1e3, plain.arrivals().bytes());
        }
    }

    private WatchFanOutLoad watch(String service) {
        return new WatchFanOutLoad(
                List.of(channel), WatchRequest.newBuilder().addServices(service).build(), 1);
    }

    private CompletableFuture<?> register(String service, long number, String version) {
        return client.async()
                .register(InstanceSpec.of(
                                service, "i-" + number, "http://" + BenchmarkInstanceData.address(number) + ":9000")
                        .withMetadata(
                                Map.of("version", version, "team", "payments", "metrics_path", "/actuator/prometheus"))
                        .withLease(LeasePolicy.ofTtl(Duration.ofHours(1))));
    }

    private static String path(String service) {
        return "/v1/namespaces/default/services/" + service;
    }
}

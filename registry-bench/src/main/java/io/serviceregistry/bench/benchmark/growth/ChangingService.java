package io.serviceregistry.bench.benchmark.growth;

import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** A service of constant size, whose instances move to new addresses one after another. Thread-safe. */
final class ChangingService {
    private static final int WRITERS = 100;

    private final RegistryClient client;
    private final String name;
    private final int size;
    private final AtomicLong changes = new AtomicLong();

    /** Registers the instances, and blocks until all are registered. */
    ChangingService(RegistryClient client, String name, int size) {
        this.client = client;
        this.name = name;
        this.size = size;
        LoadDriver.preload(writers(), size);
    }

    String name() {
        return name;
    }

    int size() {
        return size;
    }

    /** Changes one instance, and blocks until the change is applied. */
    void change() {
        registerNext().join();
    }

    /** Returns callers that change one instance with each call. */
    List<SimulatedLoadClient> writers() {
        return SimulatedLoadClient.copies(WRITERS, call -> registerNext());
    }

    private CompletableFuture<?> registerNext() {
        long number = changes.getAndIncrement();
        return client.async()
                .register(InstanceSpec.of(
                                name, "i-" + number % size, "http://" + BenchmarkInstanceData.address(number) + ":8080")
                        .withMetadata(Map.of("version", "1.27.3", "shard", "s" + number % size))
                        .withLease(LeasePolicy.ofTtl(Duration.ofHours(1))));
    }
}

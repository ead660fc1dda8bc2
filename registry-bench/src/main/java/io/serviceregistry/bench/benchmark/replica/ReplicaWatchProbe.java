package io.serviceregistry.bench.benchmark.replica;

import io.serviceregistry.bench.benchmark.watch.WatchFanOutLoad;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Changes one instance through a real replica, on which many watches follow its service. Not thread-safe. */
final class ReplicaWatchProbe implements AutoCloseable {
    private static final InstanceKey KEY = InstanceKey.of("watched", "i-0");
    private static final int WATCHES_PER_CONNECTION = 10;

    /** No multiple of the renewal tick, so that the changes fall into every part of it. */
    private static final Duration CHANGE_INTERVAL = Duration.ofMillis(247);

    /** The times from sending a change until its response, and until the last watch has it. */
    record Delays(LatencyHistogram acknowledged, LatencyHistogram lastWatch) {}

    private final RegistryClient client;
    private final GrpcChannels channels;
    private final WatchFanOutLoad watches;
    private int version;

    ReplicaWatchProbe(String address, int count) {
        client = ClientCredentials.NONE
                .clientBuilder()
                .addresses(List.of(address))
                .callDeadline(Duration.ofSeconds(60))
                .build();
        var unused = client.register(InstanceSpec.of(KEY.service(), KEY.instanceId(), "http://10.0.0.1:8080")
                .withLease(LeasePolicy.withoutTtl()));
        int connections = (count + WATCHES_PER_CONNECTION - 1) / WATCHES_PER_CONNECTION;
        channels = new GrpcChannels(List.of(address), connections);
        watches = new WatchFanOutLoad(
                IntStream.range(0, connections).mapToObj(channels::forIndex).toList(),
                WatchRequest.newBuilder().addServices(KEY.service()).build(),
                count);
    }

    /** Makes one change at a time until the duration has elapsed. */
    Delays run(Duration duration) {
        Delays delays =
                new Delays(new LatencyHistogram("change acknowledged"), new LatencyHistogram("last watcher notified"));
        long endNanos = System.nanoTime() + duration.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            InstanceUpdate update = InstanceUpdate.of(KEY).withMetadata(Map.of("version", "2." + version++));
            long sentNanos = System.nanoTime();
            long[] arrivals = watches.arrivals().change(() -> {
                var unused = client.update(update);
                delays.acknowledged().record(System.nanoTime() - sentNanos);
            });
            delays.lastWatch().record(arrivals[arrivals.length - 1] - sentNanos);
            Polling.sleepUntil(sentNanos + CHANGE_INTERVAL.toNanos());
        }
        return delays;
    }

    @Override
    public void close() {
        watches.close();
        channels.close();
        client.close();
    }
}

package io.serviceregistry.bench.benchmark.federation;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the delay until a registration in west reaches a watch of the mirror on each node of east.
 *
 * <p>The moment of the commit cannot be observed from outside. It lies between the sending of the write and its acknowledgement, so the delay
 * is reported from both. The target applies to the delay from the sending, which is the upper bound. Single-use.
 */
final class RemoteChangeBenchmark {
    private static final String SERVICE = "changing";
    private static final int CHANGES_PER_SECOND = 50;
    private static final int WRITERS = 64;
    private static final Duration TARGET_ABOVE_ROUND_TRIP = Duration.ofMillis(100);

    private record Write(long sentNanos, long acknowledgedNanos) {}

    private final HomeCluster east;
    private final HomeCluster west;
    private final Map<String, Write> writes = new ConcurrentHashMap<>();

    RemoteChangeBenchmark(HomeCluster east, HomeCluster west) {
        this.east = east;
        this.west = west;
    }

    /** Registers {@code changes} instances, after a quarter as many for the warm-up. West's namespace must be mirrored already. */
    String run(int changes, Duration roundTrip) {
        int warmUp = changes / 4;
        List<ArrivalRecorder> watches =
                IntStream.range(0, east.nodes()).mapToObj(this::watch).toList();
        Polling.await("the watches of the mirror", () -> watches.stream().allMatch(watch -> watch.has(0)));
        LoadDriver.runCalls(
                SimulatedLoadClient.copies(WRITERS, call -> write(call.number())),
                CHANGES_PER_SECOND,
                warmUp + changes);
        if (writes.size() < warmUp + changes) {
            throw new IllegalStateException(
                    "only " + writes.size() + " of " + (warmUp + changes) + " writes succeeded");
        }
        Polling.await("the changes", () -> watches.stream().allMatch(watch -> watch.has(writes.size())));

        LatencyHistogram fromSending = new LatencyHistogram("remote change visible, from the sending of the write");
        LatencyHistogram fromAcknowledgement = new LatencyHistogram("remote change visible, from its acknowledgement");
        for (int number = warmUp; number < warmUp + changes; number++) {
            Write write = Objects.requireNonNull(writes.get(id(number)));
            for (ArrivalRecorder watch : watches) {
                long arrivedNanos = Objects.requireNonNull(watch.arrivals.get(id(number)));
                fromSending.record(arrivedNanos - write.sentNanos());
                fromAcknowledgement.record(arrivedNanos - write.acknowledgedNanos());
            }
        }
        ResultTable table = ResultTable.ofMeasurements();
        fromSending.addTo(table);
        fromAcknowledgement.addTo(table);
        long targetMillis = roundTrip.plus(TARGET_ABOVE_ROUND_TRIP).toMillis();
        return table
                + "target: p99 within one round trip plus 100 ms, which is %d ms: %s"
                        .formatted(targetMillis, fromSending.summary().p99Millis() <= targetMillis ? "met" : "MISSED");
    }

    private CompletableFuture<?> write(long number) {
        long sentNanos = System.nanoTime();
        return west.register(new InstanceNameGenerator.Name(SERVICE, id(number), number))
                .thenAccept(response -> writes.put(id(number), new Write(sentNanos, System.nanoTime())));
    }

    private static String id(long number) {
        return "i-" + number;
    }

    /** Opens a watch, which ends when the channels are closed. */
    private ArrivalRecorder watch(int node) {
        ArrivalRecorder recorder = new ArrivalRecorder();
        FederationServiceGrpc.newStub(east.channel(node))
                .watchInCluster(
                        WatchRequest.newBuilder()
                                .setCluster(west.name())
                                .setNamespace(west.name())
                                .addServices(SERVICE)
                                .build(),
                        recorder);
        return recorder;
    }

    /** Records when one watch first receives each instance. */
    private static final class ArrivalRecorder implements StreamObserver<WatchResponse> {
        private final Map<String, Long> arrivals = new ConcurrentHashMap<>();
        private volatile boolean synced;
        private volatile @Nullable Throwable failure;

        /** Returns true if the watch has its snapshot and that many instances. Throws if it has closed. */
        boolean has(int instances) {
            if (failure != null) {
                throw new IllegalStateException("a watch of the mirror closed", failure);
            }
            return synced && arrivals.size() >= instances;
        }

        @Override
        public void onNext(WatchResponse response) {
            long nowNanos = System.nanoTime();
            response.getChanges()
                    .getEventsList()
                    .forEach(event -> arrivals.putIfAbsent(event.getKey().getInstanceId(), nowNanos));
            response.getSnapshot()
                    .getInstancesList()
                    .forEach(instance ->
                            arrivals.putIfAbsent(instance.getSpec().getKey().getInstanceId(), nowNanos));
            if (response.hasSynced()) {
                synced = true;
            }
        }

        @Override
        public void onError(Throwable cause) {
            failure = cause;
        }

        @Override
        public void onCompleted() {
            failure = new IllegalStateException("the node completed the stream");
        }
    }
}

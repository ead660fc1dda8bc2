package io.serviceregistry.bench.robustness.workload;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.serviceregistry.bench.history.proto.Operation;
import io.serviceregistry.bench.history.proto.Outcome;
import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.ReportedStatus;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The recorded workload of a federation test: writers on the remote cluster, and readers and watches of its mirror on every local node. All
 * instances are in the default namespace. Driven by one thread.
 */
public final class MirrorWorkload implements AutoCloseable {
    /** The prefix of the services that the remote exports if it has access control. */
    public static final String EXPORTED_PREFIX = "shared-";

    /** A service that is read in every round, and that only {@link #registerRetained} writes. */
    private static final String RETAINED = EXPORTED_PREFIX + "retained";

    private static final String MARKER = EXPORTED_PREFIX + "marker";
    private static final String BALLAST = EXPORTED_PREFIX + "ballast";
    private static final List<String> SERVICES = Stream.concat(
                    Stream.of("private"), IntStream.range(0, 19).mapToObj(number -> EXPORTED_PREFIX + number))
            .toList();
    private static final List<InstanceFilter> FILTERS = List.of(
            InstanceFilter.INSTANCE_FILTER_ALL,
            InstanceFilter.INSTANCE_FILTER_ALIVE,
            InstanceFilter.INSTANCE_FILTER_HEALTHY);
    private static final List<ReportedStatus> STATUSES = List.of(
            ReportedStatus.REPORTED_STATUS_UP,
            ReportedStatus.REPORTED_STATUS_UP,
            ReportedStatus.REPORTED_STATUS_DOWN,
            ReportedStatus.REPORTED_STATUS_DRAINING);
    private static final LeasePolicy NO_TTL =
            LeasePolicy.newBuilder().setNoTtl(true).build();
    private static final LeasePolicy SHORT_LEASE = LeasePolicy.newBuilder()
            .setTtlMillis(1_000)
            .setRemoveAfterMillis(1_000)
            .build();
    private static final int INSTANCES = 10;
    private static final int WRITERS = 256;
    private static final int BALLAST_INSTANCES = 300;
    private static final int BALLAST_BYTES = 7_000; // metadata is limited to 8 KiB
    private static final int READS_PER_SECOND = 12; // on each node
    private static final long MOVE_MILLIS = 700; // between two watches that resume on a random node
    private static final Duration DEADLINE = Duration.ofSeconds(15);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    private final String remoteName;
    private final List<SingleNodeClient> local;
    private final List<SingleNodeClient> remote;
    private final HistoryRecorder history;
    private final SplittableRandom random; // guarded by itself
    private final ScheduledExecutorService timer = DaemonThreadFactories.timer("mirror-watch");
    private final List<ResumingWatcher> watchers = new ArrayList<>();
    private final List<LoadDriver> readers = new ArrayList<>();
    private final Map<String, DiscoverResponse> latestRetained = new ConcurrentHashMap<>();

    /** Creates the workload without starting it. */
    public MirrorWorkload(
            String remoteName,
            List<SingleNodeClient> local,
            List<SingleNodeClient> remote,
            HistoryRecorder history,
            SplittableRandom random) {
        this.remoteName = remoteName;
        this.local = local;
        this.remote = remote;
        this.history = history;
        this.random = random;
    }

    /** Registers large instances that never change, so that a snapshot is much larger than the changes. Returns its minimum size. */
    public long registerBallast() {
        LoadDriver.preload(
                SimulatedLoadClient.copies(16, call -> {
                    byte[] content = new byte[BALLAST_BYTES / 2];
                    new SplittableRandom(call.number()).nextBytes(content);
                    return register(spec(BALLAST, call.number())
                            .putMetadata("ballast", HexFormat.of().formatHex(content)));
                }),
                BALLAST_INSTANCES);
        return (long) BALLAST_INSTANCES * BALLAST_BYTES;
    }

    /** Starts the readers, one watch of the whole namespace, and two watches of a few services for each filter. The watches keep moving between the nodes. */
    public void startReading() {
        for (SingleNodeClient node : local) {
            readers.add(LoadDriver.startUntilClosed(
                    SimulatedLoadClient.copies(2, call -> read(node, call.number() % 3 == 0)), READS_PER_SECOND));
        }
        watch(WatchRequest.newBuilder().setFilter(InstanceFilter.INSTANCE_FILTER_ALL));
        for (int i = 0; i < 2 * FILTERS.size(); i++) {
            watch(WatchRequest.newBuilder()
                    .setFilter(FILTERS.get(i % FILTERS.size()))
                    .addServices(MARKER)
                    .addAllServices(SERVICES.subList(3 * i, 3 * i + 3)));
        }
        List<ResumingWatcher> all = List.copyOf(watchers);
        var unused = timer.scheduleWithFixedDelay(
                () -> any(all).closeStream(), MOVE_MILLIS, MOVE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Makes a fixed number of writes at a fixed rate, and waits for them. Their instances never expire. */
    public void write(int count, double perSecond) {
        LoadDriver.runCalls(SimulatedLoadClient.copies(WRITERS, call -> change(NO_TTL)), perSecond, count);
    }

    /** Starts writing until the returned driver is closed. One in ten leases is left to expire. */
    public LoadDriver startWriting(double perSecond) {
        return LoadDriver.startUntilClosed(
                SimulatedLoadClient.copies(WRITERS, call -> change(call.number() % 10 == 0 ? SHORT_LEASE : NO_TTL)),
                perSecond);
    }

    /** Changes an instance that every watch matches, and returns the response header. Retries until the write is acknowledged. */
    public ResponseHeader writeMarker() {
        return registerWithRetries(spec(MARKER, 0));
    }

    /** Registers instances with a TTL, which a mirror must retain if the remote loses its data. They are never renewed. */
    public void registerRetained(Duration ttl) {
        for (int i = 0; i < 3; i++) {
            registerWithRetries(spec(RETAINED, i)
                    .setLease(LeasePolicy.newBuilder()
                            .setTtlMillis(ttl.toMillis())
                            .setNeverRemove(true)));
        }
    }

    /** Returns true if the condition holds for every local node's latest response about the instances of {@link #registerRetained}. */
    public boolean allMirrors(Predicate<DiscoverResponse> condition) {
        return local.stream().allMatch(node -> mirror(node.node(), condition));
    }

    /** Like {@link #allMirrors}, for one node. Returns false if the node's latest read failed. */
    public boolean mirror(String node, Predicate<DiscoverResponse> condition) {
        DiscoverResponse latest = latestRetained.get(node);
        return latest != null && condition.test(latest);
    }

    public boolean allWatchesReached(long revision) {
        return watchers.stream().allMatch(watcher -> watcher.position() >= revision);
    }

    public void stopWatches() {
        watchers.forEach(ResumingWatcher::stop);
    }

    /** Stops the readers and watches, and waits for the reads in flight. Idempotent. */
    @Override
    public void close() {
        stopWatches();
        readers.forEach(LoadDriver::close);
        timer.shutdownNow();
    }

    private void watch(WatchRequest.Builder query) {
        ResumingWatcher watcher = new ResumingWatcher(
                FederationServiceGrpc.getWatchInClusterMethod(),
                query.setCluster(remoteName).build(),
                () -> any(local),
                timer,
                new SplittableRandom(nextInt(Integer.MAX_VALUE)),
                history.watch(watchers.size() + 1));
        watchers.add(watcher);
        watcher.open();
    }

    private CompletableFuture<?> read(SingleNodeClient node, boolean retained) {
        DiscoverRequest request = DiscoverRequest.newBuilder()
                .setCluster(remoteName)
                .setService(retained ? RETAINED : any(SERVICES))
                .setFilter(retained ? InstanceFilter.INSTANCE_FILTER_ALL : any(FILTERS))
                .build();
        return record(node, FederationServiceGrpc.getDiscoverInClusterMethod(), request, DiscoverResponse::getHeader)
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        latestRetained.remove(node.node());
                    } else if (retained) {
                        latestRetained.put(node.node(), response);
                    }
                });
    }

    private CompletableFuture<?> change(LeasePolicy lease) {
        InstanceSpec.Builder spec = spec(any(SERVICES), nextInt(INSTANCES));
        if (nextInt(10) == 0) {
            DeregisterRequest request =
                    DeregisterRequest.newBuilder().setKey(spec.getKey()).build();
            return record(
                    any(remote), RegistrationServiceGrpc.getDeregisterMethod(), request, DeregisterResponse::getHeader);
        }
        return register(spec.setStatus(any(STATUSES))
                .setLease(lease)
                .putMetadata("number", Integer.toString(nextInt(1_000_000))));
    }

    private ResponseHeader registerWithRetries(InstanceSpec.Builder spec) {
        ResponseHeader[] header = new ResponseHeader[1];
        Polling.retry(
                "register in the remote cluster",
                Polling.TIMEOUT,
                RETRY_INTERVAL,
                CompletionException.class,
                () -> header[0] = register(spec).join().getHeader());
        return header[0];
    }

    private CompletableFuture<RegisterResponse> register(InstanceSpec.Builder spec) {
        RegisterRequest request = RegisterRequest.newBuilder().setInstance(spec).build();
        return record(any(remote), RegistrationServiceGrpc.getRegisterMethod(), request, RegisterResponse::getHeader);
    }

    /** Makes one call and records it. Any failure is recorded as indeterminate, because the checker takes writes from the log. */
    private <Q extends Message, R extends Message> CompletableFuture<R> record(
            SingleNodeClient node, MethodDescriptor<Q, R> method, Q request, Function<R, ResponseHeader> header) {
        Operation.Builder operation = HistoryOp.Kind.of(request)
                .newOperation(request)
                .setNode(node.node())
                .setAttempts(1)
                .setCallNanos(history.nanos());
        return node.call(method, request, DEADLINE).whenComplete((response, failure) -> {
            if (failure == null) {
                history.succeeded(operation, header.apply(response), response);
            } else {
                history.completed(operation
                        .setOutcome(Outcome.OUTCOME_INDETERMINATE)
                        .setReason(GrpcErrorDetailsReader.reason(failure)));
            }
        });
    }

    private static InstanceSpec.Builder spec(String service, long number) {
        return BenchmarkInstanceData.of(new InstanceNameGenerator.Name(service, "i-" + number, number))
                .setLease(NO_TTL);
    }

    private <T> T any(List<T> choices) {
        return choices.get(nextInt(choices.size()));
    }

    private int nextInt(int bound) {
        synchronized (random) {
            return random.nextInt(bound);
        }
    }
}

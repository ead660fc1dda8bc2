package io.serviceregistry.bench.benchmark.replica;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.Status;
import io.serviceregistry.proto.peer.v1.ExchangeResponse;
import io.serviceregistry.proto.peer.v1.ForwardedOutcome;
import io.serviceregistry.proto.peer.v1.Lane;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Runs simulated replicas on one event loop. They renew each registered lease every 5 s. Used by the thread that drives the benchmark. */
final class SimulatedReplicaLoad implements AutoCloseable {
    private static final int TICK_MILLIS = 50;
    private static final int TTL_MILLIS = 15_000;
    private static final int REMOVE_AFTER_MILLIS = 60_000;
    private static final int TICKS_PER_RENEWAL = TTL_MILLIS / 3 / TICK_MILLIS;
    private static final int REPORT_INTERVAL_MILLIS = 500;
    private static final int READ_INTERVAL_MILLIS = 1_000;
    private static final int REGISTRATIONS_PER_BATCH = 1_000;

    private final EventLoopGroup loops = DaemonThreadFactories.eventLoops(1);
    private final EventLoop loop = loops.next();
    private final List<SimulatedReplica> replicas;
    private final List<Future<?>> timers = new ArrayList<>();

    /** The lease ids in random order, because the ids of a real batch are unrelated. 0 until an instance is registered. */
    private final AtomicLongArray leaseIds;

    private int tick;

    SimulatedReplicaLoad(
            LaunchedRegistryCluster cluster,
            StatusResponse leader,
            int count,
            int leases,
            ReplicaLoadStatistics statistics) {
        leaseIds = new AtomicLongArray(leases);
        replicas = IntStream.range(0, count)
                .mapToObj(number -> new SimulatedReplica(number, cluster, leader, loop, statistics))
                .toList();
        // Real replicas align only their renewals. Spreading the other calls keeps the voters from serving them in
        // batches.
        for (int i = 0; i < count; i++) {
            repeat(replicas.get(i)::report, REPORT_INTERVAL_MILLIS * i / count, REPORT_INTERVAL_MILLIS);
        }
        Polling.await(
                "the voters to accept the simulated replicas",
                () -> onLoop(() -> replicas.stream()
                        .noneMatch(replica -> replica.origin().getIdentity().isEmpty())));
        for (int i = 0; i < count; i++) {
            repeat(replicas.get(i)::confirmReads, READ_INTERVAL_MILLIS * i / count, READ_INTERVAL_MILLIS);
        }
        repeat(this::renewDueLeases, TICK_MILLIS - Math.floorMod(System.currentTimeMillis(), TICK_MILLIS), TICK_MILLIS);
    }

    /** Registers all instances with the default lease policy. */
    void register() {
        List<Integer> slots =
                new ArrayList<>(IntStream.range(0, leaseIds.length()).boxed().toList());
        Collections.shuffle(slots, new Random(1));
        InstanceNameGenerator names = new InstanceNameGenerator("service");
        for (int from = 0; from < slots.size(); from += REGISTRATIONS_PER_BATCH) {
            List<Integer> batch = slots.subList(from, Math.min(slots.size(), from + REGISTRATIONS_PER_BATCH));
            List<LoggedCommand> commands =
                    batch.stream().map(slot -> registration(names.next())).toList();
            Polling.retry(
                    "register instances",
                    Polling.TIMEOUT,
                    Duration.ofMillis(200),
                    IllegalStateException.class,
                    () -> registerBatch(commands, batch));
        }
    }

    /** Makes all replicas request their state image at once, and waits until each has it. They then follow the log. */
    void loadImages() {
        onLoop(() -> replicas.stream().map(SimulatedReplica::follow).toList()).forEach(SimulatedReplicaLoad::join);
    }

    /** Returns an origin that the voters accept. */
    Origin origin() {
        return onLoop(replicas.get(0)::origin);
    }

    @Override
    public void close() {
        timers.forEach(timer -> timer.cancel(false));
        join(CompletableFuture.runAsync(() -> replicas.forEach(SimulatedReplica::close), loop));
        var unused = loops.shutdownGracefully();
    }

    private void registerBatch(List<LoggedCommand> commands, List<Integer> slots) {
        ExchangeResponse response = join(onLoop(() -> replicas.get(0).forward(Lane.LANE_REGISTRATION, commands)));
        if (response.hasError()) {
            throw new IllegalStateException(response.getError().getDescription());
        }
        for (int i = 0; i < slots.size(); i++) {
            ForwardedOutcome result = response.getForward().getOutcomes(i);
            if (!result.getApplied().getOutcome().hasRegisteredLeaseId()) {
                throw new IllegalStateException(result.toString());
            }
            leaseIds.set(slots.get(i), result.getApplied().getOutcome().getRegisteredLeaseId());
        }
    }

    private void renewDueLeases() {
        tick = (tick + 1) % TICKS_PER_RENEWAL;
        int batches = TICKS_PER_RENEWAL * replicas.size();
        for (int i = 0; i < replicas.size(); i++) {
            long[] due = IntStream.iterate(
                            i * TICKS_PER_RENEWAL + tick, slot -> slot < leaseIds.length(), slot -> slot + batches)
                    .mapToLong(leaseIds::get)
                    .filter(id -> id != 0)
                    .sorted()
                    .toArray();
            if (due.length > 0) {
                replicas.get(i).renew(due);
            }
        }
    }

    private static LoggedCommand registration(InstanceNameGenerator.Name name) {
        var data = BenchmarkInstanceData.of(name);
        LoggedCommand.Builder command = LoggedCommand.newBuilder();
        var spec = command.getRegisterBuilder()
                .getSpecBuilder()
                .setZone(data.getZone())
                .setWeight(data.getWeight())
                .setStatus(Status.STATUS_UP)
                .setTtlMillis(TTL_MILLIS)
                .setRemoveAfterMillis(REMOVE_AFTER_MILLIS);
        spec.getKeyBuilder().setNamespace("default").setService(name.service()).setInstanceId(name.id());
        data.getEndpointsList()
                .forEach(endpoint ->
                        spec.addEndpointsBuilder().setName(endpoint.getName()).setUri(endpoint.getUri()));
        new TreeMap<>(data.getMetadataMap())
                .forEach((key, value) -> spec.addMetadataBuilder().setKey(key).setValue(value));
        return command.build();
    }

    private void repeat(Runnable task, int delayMillis, int periodMillis) {
        timers.add(loop.scheduleAtFixedRate(task, delayMillis, periodMillis, TimeUnit.MILLISECONDS));
    }

    private <T> T onLoop(Supplier<T> task) {
        return join(CompletableFuture.supplyAsync(task, loop));
    }

    private static <T> T join(CompletableFuture<T> future) {
        return future.orTimeout(Polling.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }
}

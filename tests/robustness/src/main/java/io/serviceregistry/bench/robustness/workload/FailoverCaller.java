package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.robustness.checker.DeliveredWatchUpdate;
import io.serviceregistry.bench.robustness.checker.WatchUpdateAssembler;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.testkit.Polling;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client that follows one service with {@code WatchWithFailover}, and calls its {@link ServiceBackend}s round-robin at a fixed rate. It
 * does not retry, so every wrong or empty list of instances shows as a failed call. Thread-safe.
 */
public final class FailoverCaller implements ResumingWatcher.Listener, AutoCloseable {
    private static final int CALLS_PER_SECOND = 200;
    private static final int CALLERS = 4;

    private final ScheduledExecutorService timer = DaemonThreadFactories.timer("failover-watch");
    private final ExecutorService threads =
            Executors.newFixedThreadPool(CALLERS, DaemonThreadFactories.named("failover-call"));
    private final WatchUpdateAssembler assembler = new WatchUpdateAssembler();
    private final Map<InstanceKey, Instance> instances = new HashMap<>();
    private final Map<String, Long> responses = new HashMap<>();
    private final Set<Long> inFlight = new HashSet<>();
    private final ResumingWatcher watcher;
    private @Nullable LoadDriver driver;
    private long calls;
    private long failures;
    private long emptyLists;
    private String cluster = "";

    /** Creates a caller that watches on the given node, without starting it. */
    public FailoverCaller(SingleNodeClient node, String service, RandomGenerator random) {
        watcher = new ResumingWatcher(
                FederationServiceGrpc.getWatchWithFailoverMethod(),
                WatchRequest.newBuilder().addServices(service).build(),
                () -> node,
                timer,
                random,
                this);
    }

    /** Opens the watch, waits for its first snapshot, and starts calling. */
    public void start() {
        watcher.open();
        Polling.await(
                "the first snapshot of the watch with failover",
                () -> !cluster().isEmpty());
        LoadDriver started = LoadDriver.startUntilClosed(
                SimulatedLoadClient.copies(CALLERS, call -> CompletableFuture.runAsync(this::call, threads)),
                CALLS_PER_SECOND);
        synchronized (this) {
            driver = started;
        }
    }

    /**
     * Waits until the watch follows a cluster, all earlier calls have completed, and that cluster's backends have served {@code count} more
     * calls. Returns false on timeout.
     */
    public boolean awaitCallsTo(String name, int count) {
        if (!Polling.until(() -> cluster().equals(name))) {
            return false;
        }
        long earlier = calls();
        long goal = responses(name) + count;
        return Polling.until(() -> responses(name) >= goal && completedUpTo(earlier));
    }

    public synchronized long calls() {
        return calls;
    }

    public synchronized long failures() {
        return failures;
    }

    /** Returns the number of watch updates after which the caller had no instance. */
    public synchronized long emptyLists() {
        return emptyLists;
    }

    @Override
    public synchronized void onOpen(String node, WatchRequest request) {
        var unused = assembler.open(request);
    }

    @Override
    public synchronized void onResponse(String node, WatchResponse response) {
        if (response.hasSynced()) {
            cluster = response.getSynced().getHeader().getCluster();
        }
        assembler.accept(response).ifPresent(this::apply);
    }

    @Override
    public void completed(String node, String reason) {}

    @Override
    public void close() {
        watcher.stop();
        LoadDriver started;
        synchronized (this) {
            started = driver;
        }
        if (started != null) {
            started.close();
        }
        threads.shutdownNow();
        timer.shutdownNow();
    }

    private void apply(DeliveredWatchUpdate update) {
        if (update instanceof DeliveredWatchUpdate.Synced synced) {
            instances.clear();
            instances.putAll(synced.instances());
        } else if (update instanceof DeliveredWatchUpdate.Changed changed) {
            for (WatchEvent event : changed.events()) {
                instances.compute(event.getKey(), (key, old) -> event.hasInstance() ? event.getInstance() : null);
            }
        }
        emptyLists += instances.isEmpty() ? 1 : 0;
    }

    private void call() {
        long number;
        List<Instance> choices;
        synchronized (this) {
            number = ++calls;
            inFlight.add(number);
            choices = List.copyOf(instances.values());
        }
        Optional<String> datacenter = choices.isEmpty()
                ? Optional.empty()
                : ServiceBackend.call(choices.get((int) (number % choices.size())));
        synchronized (this) {
            inFlight.remove(number);
            datacenter.ifPresent(name -> responses.merge(name, 1L, Long::sum));
            failures += datacenter.isEmpty() ? 1 : 0;
        }
    }

    private synchronized String cluster() {
        return cluster;
    }

    private synchronized long responses(String datacenter) {
        return responses.getOrDefault(datacenter, 0L);
    }

    private synchronized boolean completedUpTo(long number) {
        return inFlight.stream().allMatch(call -> call > number);
    }
}

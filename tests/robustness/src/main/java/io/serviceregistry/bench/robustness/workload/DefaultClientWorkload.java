package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.client.GrantedLease;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An open-loop workload of clients with default settings. It registers instances at a fixed rate, renews and linearizably reads one in ten,
 * and deregisters most of them a few seconds later. Any failed request is a violation.
 */
public final class DefaultClientWorkload implements AutoCloseable {
    private static final int CLIENTS = 4;
    private static final int MAX_IN_FLIGHT = 10_000; // twice the backlog of a 10 s stall
    private static final int MAX_VIOLATIONS = 20;
    private static final int KEEP_ONE_IN = 20; // one in this many is never deregistered
    private static final int READ_ONE_IN = 10;
    private static final int MIN_LIFETIME_MILLIS = 2_000;
    private static final int MAX_LIFETIME_MILLIS = 8_000;

    private static final List<String> SERVICES =
            IntStream.range(0, 100).mapToObj("load-%02d"::formatted).toList();

    private final List<RegistryClient> clients = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private final long seed;
    private final int rate;
    private final Map<InstanceKey, Long> present = new ConcurrentHashMap<>(); // registered, and no deregistration sent
    private final Set<InstanceKey> deregistered = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> succeeded = new ConcurrentHashMap<>();
    private final Map<String, Long> failed = new ConcurrentHashMap<>();
    private final List<GuaranteeViolation> violations = new ArrayList<>(); // guarded by this
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong longestNanos = new AtomicLong();
    private volatile @Nullable LoadDriver driver; // null unless the workload is running

    public DefaultClientWorkload(List<String> addresses, int rate, long seed) {
        this.rate = rate;
        this.seed = seed;
        for (int i = 0; i < CLIENTS; i++) {
            var builder = RegistryClient.builder().name("load-" + i);
            clients.add(builder.addresses(addresses).build());
        }
    }

    public void start() {
        driver = LoadDriver.startUntilClosed(
                SimulatedLoadClient.copies(MAX_IN_FLIGHT, call -> register(call.number() + 1)), rate);
    }

    private CompletableFuture<?> register(long number) {
        int lifetimeMillis = new SplittableRandom(seed + number).nextInt(MIN_LIFETIME_MILLIS, MAX_LIFETIME_MILLIS);
        RegistryClient client = clients.get((int) (number % CLIENTS));
        InstanceKey key = InstanceKey.of(SERVICES.get((int) (number % SERVICES.size())), "i-" + number);
        InstanceSpec spec = InstanceSpec.of(key).withLease(LeasePolicy.ofTtl(Duration.ofHours(1)));
        return counted("register", client.async().register(spec)).thenAccept(granted -> {
            present.put(key, granted.leaseId());
            if (number % READ_ONE_IN == 1) {
                renewAndRead(client, key, granted);
            }
            if (number % KEEP_ONE_IN != 0) {
                var later = timer.schedule(
                        () -> deregister(client, key, granted.leaseId()), lifetimeMillis, TimeUnit.MILLISECONDS);
            }
        });
    }

    private void renewAndRead(RegistryClient client, InstanceKey key, GrantedLease granted) {
        var renewed = counted("renew", client.async().renew(List.of(granted.leaseId())));
        var found = counted("discover", client.async().discover(ServiceQuery.of(key.service())))
                .thenAccept(response -> {
                    if (response.header().revision() < granted.revision()) {
                        addViolation(
                                "Linearizable",
                                "a read started after revision " + granted.revision()
                                        + " was acknowledged returned revision "
                                        + response.header().revision());
                    }
                });
    }

    private void deregister(RegistryClient client, InstanceKey key, long leaseId) {
        if (driver != null && present.remove(key) != null) {
            var unused = counted("deregister", client.async().deregister(key, leaseId))
                    .thenRun(() -> deregistered.add(key));
        }
    }

    private <T> CompletableFuture<T> counted(String method, CompletableFuture<T> call) {
        long calledNanos = System.nanoTime();
        inFlight.incrementAndGet();
        return call.whenComplete((response, failure) -> {
            inFlight.decrementAndGet();
            longestNanos.accumulateAndGet(System.nanoTime() - calledNanos, Math::max);
            if (failure == null) {
                succeeded.merge(method, 1L, Long::sum);
            } else {
                failed.merge(method, 1L, Long::sum);
                addViolation("Availability", method + " failed: " + reason(failure));
            }
        });
    }

    private static String reason(Throwable failure) {
        Throwable cause = GrpcErrorDetailsReader.cause(failure);
        return cause instanceof RegistryException known
                ? known.reason() + ", " + known.outcome() + ": " + known.getMessage()
                : cause.toString();
    }

    /** Records a violation. Only the first 20 are kept, because one cluster failure fails thousands of requests. */
    private synchronized void addViolation(String guarantee, String description) {
        if (violations.size() < MAX_VIOLATIONS) {
            violations.add(new GuaranteeViolation(guarantee, description));
        }
    }

    public static List<String> services() {
        return SERVICES;
    }

    /** Stops sending new requests, and returns true if none is in flight. */
    public boolean stop() {
        Optional.ofNullable(driver).ifPresent(LoadDriver::stop);
        driver = null;
        return inFlight.get() == 0;
    }

    /** Returns the lease id of each instance that must currently be registered. */
    public Map<InstanceKey, Long> present() {
        return Map.copyOf(present);
    }

    public boolean isDeregistered(InstanceKey key) {
        return deregistered.contains(key);
    }

    public long failures() {
        return failed.values().stream().reduce(0L, Long::sum);
    }

    public String summary() {
        return "%d registered, %d failed, %d in flight"
                .formatted(succeeded.getOrDefault("register", 0L), failures(), inFlight.get());
    }

    /** Adds the violations and the request statistics to a report. */
    public synchronized void addTo(RobustnessReport report) {
        report.addAll(violations);
        for (String method : List.of("register", "renew", "deregister", "discover")) {
            report.count(
                    method + ": succeeded, failed",
                    succeeded.getOrDefault(method, 0L) + ", " + failed.getOrDefault(method, 0L));
        }
        report.count("longest call", longestNanos.get() / 1_000_000 + " ms");
    }

    @Override
    public void close() {
        stop();
        timer.shutdownNow();
        clients.forEach(RegistryClient::close);
    }
}

package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.cluster.Violation;
import io.serviceregistry.client.GrantedLease;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * An open-loop workload of clients with default settings. It registers instances at a fixed rate, renews and linearizably reads one in ten,
 * and deregisters most of them a few seconds later. Any failed request is a violation.
 */
public final class DefaultClientWorkload implements AutoCloseable {
    private static final int SERVICES = 100;
    private static final int CLIENTS = 4;
    private static final int TICK_MILLIS = 10;
    private static final int MAX_IN_FLIGHT = 10_000; // twice the backlog of a 10 s stall
    private static final int MAX_VIOLATIONS = 20;
    private static final int KEEP_ONE_IN = 20; // one in this many is never deregistered
    private static final int READ_ONE_IN = 10;
    private static final int MIN_LIFETIME_MILLIS = 2_000;
    private static final int MAX_LIFETIME_MILLIS = 8_000;

    private final List<RegistryClient> clients = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private final SplittableRandom random; // used only by the pacing task
    private final int rate;
    private final Map<InstanceKey, Long> present = new ConcurrentHashMap<>(); // registered, and no deregistration sent
    private final Set<InstanceKey> deregistered = ConcurrentHashMap.newKeySet();
    private final Map<String, AtomicLong> succeeded = new ConcurrentHashMap<>();
    private final Map<String, AtomicLong> failed = new ConcurrentHashMap<>();
    private final List<Violation> violations = new ArrayList<>(); // guarded by itself
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong longestNanos = new AtomicLong();
    private final AtomicLong skipped = new AtomicLong();
    private volatile boolean running = true;
    private long startNanos;
    private long started;

    public DefaultClientWorkload(List<String> addresses, int rate, long seed) {
        this.rate = rate;
        this.random = new SplittableRandom(seed);
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(RegistryClient.builder()
                    .name("load-" + i)
                    .addresses(addresses)
                    .build());
        }
    }

    public void start() {
        startNanos = System.nanoTime();
        var unused = timer.scheduleAtFixedRate(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Starts all registrations that are due, catching up if the timer ran late. */
    private void tick() {
        long due = (System.nanoTime() - startNanos) * rate / TimeUnit.SECONDS.toNanos(1);
        while (running && started < due) {
            started++;
            if (inFlight.get() >= MAX_IN_FLIGHT) {
                skipped.incrementAndGet();
            } else {
                register(started, random.nextInt(MIN_LIFETIME_MILLIS, MAX_LIFETIME_MILLIS));
            }
        }
    }

    private void register(long number, int lifetimeMillis) {
        RegistryClient client = clients.get((int) (number % CLIENTS));
        InstanceKey key = InstanceKey.of(service((int) (number % SERVICES)), "i-" + number);
        InstanceSpec spec = InstanceSpec.of(key).withLease(LeasePolicy.ofTtl(Duration.ofHours(1)));
        var unused = counted("register", client.async().register(spec)).thenAccept(granted -> {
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
                        addViolation(new Violation(
                                "Linearizable",
                                "a read started after revision " + granted.revision()
                                        + " was acknowledged returned revision "
                                        + response.header().revision()));
                    }
                });
    }

    private void deregister(RegistryClient client, InstanceKey key, long leaseId) {
        if (running && present.remove(key) != null) {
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
                succeeded.computeIfAbsent(method, unused -> new AtomicLong()).incrementAndGet();
            } else {
                failed.computeIfAbsent(method, unused -> new AtomicLong()).incrementAndGet();
                addViolation(new Violation("Availability", method + " failed: " + reason(failure)));
            }
        });
    }

    private static String reason(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof RegistryException known
                ? known.reason() + ", " + known.outcome() + ": " + known.getMessage()
                : cause.toString();
    }

    /** Records a violation. Only the first 20 are kept, because one cluster failure fails thousands of requests. */
    private void addViolation(Violation violation) {
        synchronized (violations) {
            if (violations.size() < MAX_VIOLATIONS) {
                violations.add(violation);
            }
        }
    }

    public static List<String> services() {
        return IntStream.range(0, SERVICES)
                .mapToObj(DefaultClientWorkload::service)
                .toList();
    }

    private static String service(int number) {
        return "load-%02d".formatted(number);
    }

    /** Stops sending new requests, and returns true if none is in flight. */
    public boolean stop() {
        running = false;
        return inFlight.get() == 0;
    }

    /** Returns the lease id of each instance that must currently be registered. */
    public Map<InstanceKey, Long> present() {
        return Map.copyOf(present);
    }

    /** Returns true if the deregistration of an instance was acknowledged. */
    public boolean isDeregistered(InstanceKey key) {
        return deregistered.contains(key);
    }

    public List<Violation> violations() {
        synchronized (violations) {
            return List.copyOf(violations);
        }
    }

    public long failures() {
        return failed.values().stream().mapToLong(AtomicLong::get).sum();
    }

    /** Returns a one-line progress summary. */
    public String summary() {
        return "%d registered, %d failed, %d in flight".formatted(count("register"), failures(), inFlight.get());
    }

    private long count(String method) {
        return succeeded.getOrDefault(method, new AtomicLong()).get();
    }

    /** Returns the request statistics for the report. */
    public Map<String, String> counts() {
        Map<String, String> counts = new LinkedHashMap<>();
        for (String method : List.of("register", "renew", "deregister", "discover")) {
            counts.put(
                    method + ": succeeded, failed",
                    count(method) + ", "
                            + failed.getOrDefault(method, new AtomicLong()).get());
        }
        counts.put("longest call", longestNanos.get() / 1_000_000 + " ms");
        counts.put("registrations skipped, too many in flight", Long.toString(skipped.get()));
        return counts;
    }

    @Override
    public void close() {
        running = false;
        timer.shutdownNow();
        clients.forEach(RegistryClient::close);
    }
}
